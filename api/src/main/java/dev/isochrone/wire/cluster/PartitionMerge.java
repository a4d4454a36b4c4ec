package dev.isochrone.wire.cluster;

/**
 * A merge of a partition into the one that it was split from.
 *
 * @param partition the partition that goes
 * @param into the partition that gets its slots
 */
public record PartitionMerge(int partition, int into, Stage stage) {
  /** How far the merge has come. */
  public enum Stage {
    /** The partition's replicas move to the nodes of the other one. It still serves its rows. */
    MOVING,
    /** The other partition copies the rows, which are unavailable meanwhile. */
    COPYING,
    /** The other partition serves the rows. */
    ENDED
  }
}
