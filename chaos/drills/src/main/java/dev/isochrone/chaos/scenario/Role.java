package dev.isochrone.chaos.scenario;

/**
 * A role that selects servers of a region in a drill's scenario, where text such as {@code leader
 * of A} names the target of a fault. The parser tries the roles in this order, so {@code ALL},
 * whose empty prefix matches any text, must stay last.
 */
public enum Role {
  /** The leader of the region's first partition when the fault begins. */
  LEADER("leader of "),
  /** One node that does not lead the first partition. */
  FOLLOWER("follower of "),
  /** Another node that does not lead the first partition. */
  SECOND_FOLLOWER("second follower of "),
  /** All zone nodes. */
  NODES("nodes of "),
  /** All controllers. */
  CONTROLLERS("controllers of "),
  /** All servers. */
  ALL("");

  private final String prefix;

  Role(String words) {
    this.prefix = words;
  }

  /** Returns the text before the region's letter. */
  String prefix() {
    return prefix;
  }
}
