package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.List;
import java.util.Optional;

/**
 * Who votes in a directory, as a controller sees it.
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
   * @param disk its name, with a suffix such as {@code -disk2} if it had earlier disks
   */
  public record Voter(NodeId disk, Region region, boolean answers) {}
}
