package dev.isochrone.wire.traffic;

import java.util.Map;

/**
 * How much of its machine a node uses.
 *
 * @param processor the fraction of its processors, from 0 to 1
 * @param queued the number of commands that wait to be put into log entries
 * @param roomBytes how much more its disk can take until it counts as full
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
   * The fraction that the partitions take of the space that they can have, which is what they store
   * plus {@code roomBytes}. Other files on the disk count as less space rather than as usage,
   * because adding a node would not take these files off the disk.
   *
   * @param bytesMax what the node should store at most, however large its disk is
   */
  public double disk(long bytesMax) {
    long stored = storedBytes.values().stream().mapToLong(Long::longValue).sum();
    return stored == 0 ? 0 : stored / Math.min((double) stored + roomBytes, (double) bytesMax);
  }
}
