package dev.isochrone.wire.traffic;

import java.util.Map;

/**
 * How much of its machine a node uses.
 *
 * @param processor the fraction of its processors, from 0 to 1
 * @param queued the commands that wait for log entries
 * @param roomBytes what its disk takes until it counts as full
 * @param storedBytes by partition
 * @param awaitsPeers whether a split or merge would have to wait for a replica or another region,
 *     or copy many changes that they lack
 */
public record NodeUsage(
    double processor,
    long queued,
    long roomBytes,
    Map<Integer, Long> storedBytes,
    boolean awaitsPeers) {
  public NodeUsage {
    storedBytes = Map.copyOf(storedBytes);
  }

  /**
   * The fraction that the partitions take of the space that they can have. Other files on the disk
   * reduce that space, because no further node would take them over.
   *
   * @param bytesMax what the node should store at most, however large its disk is
   */
  public double disk(long bytesMax) {
    long stored = storedBytes.values().stream().mapToLong(Long::longValue).sum();
    return stored == 0 ? 0 : stored / Math.min((double) stored + roomBytes, (double) bytesMax);
  }
}
