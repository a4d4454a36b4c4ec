package dev.isochrone.wire.traffic;

import java.util.List;

/**
 * The requests that one node served in the last seconds.
 *
 * @param partitions those that had requests, ascending
 * @param rows the busiest first
 * @param unlistedMax no other row had more requests per second
 */
public record NodeTraffic(
    List<PartitionTraffic> partitions, List<KeyTraffic> rows, double unlistedMax) {
  public NodeTraffic {
    partitions = List.copyOf(partitions);
    rows = List.copyOf(rows);
  }
}
