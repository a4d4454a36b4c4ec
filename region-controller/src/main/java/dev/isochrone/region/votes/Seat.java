package dev.isochrone.region.votes;

import dev.isochrone.model.NodeId;
import dev.isochrone.region.directory.Generation;
import java.util.List;

/**
 * A controller's place in the Raft group of a directory, as that controller sees it. The members of
 * the group are named after the controllers' disks.
 *
 * @param disk the name of its disk; while it waits, the name that it asks for
 * @param generation which group it is. Each restore after a lost majority founds a new one
 * @param members the members according to the latest configuration in its log
 */
public record Seat(NodeId disk, Role role, Generation generation, long term, List<NodeId> members) {
  /** What the controller does in the group. */
  public enum Role {
    /** Its disk is new, and has not been accepted. */
    WAITING,
    /** It is no member. */
    OUTSIDE,
    /** It is a member. A leader has this role too while the members are changing. */
    VOTER,
    /** It leads, and the members are not changing. */
    LEADER,
    /** It leads, but refuses changes, because the directory went back in time. */
    REVERTED,
    /** It leads, but the group has no directory: the cluster is new, or all disks are. */
    EMPTY
  }

  public Seat {
    members = List.copyOf(members);
  }

  /** The seat of a controller that has joined no group yet. */
  public static Seat waiting(NodeId disk) {
    return new Seat(disk, Role.WAITING, Generation.FIRST, 0, List.of());
  }

  boolean isMember() {
    return role != Role.WAITING && role != Role.OUTSIDE;
  }
}
