package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.List;
import java.util.Optional;

/**
 * The voters of one of the controllers' Raft groups, as a controller sees them. Each region has
 * such a group for its own directory, and the cluster has one for the global directory.
 *
 * @param region whose directory it is; empty for the global directory
 * @param voters empty if none answers the controller
 * @param isMajorityLost whether no majority has answered for longer than an election takes
 */
public record DirectoryVotes(Optional<Region> region, List<Voter> voters, boolean isMajorityLost) {
  public DirectoryVotes {
    voters = List.copyOf(voters);
  }

  /**
   * A controller with a vote.
   *
   * @param disk the controller's name as a voter. It has a suffix such as {@code -disk2} if the
   *     controller had earlier disks
   */
  public record Voter(NodeId disk, Region region, boolean answers) {}
}
