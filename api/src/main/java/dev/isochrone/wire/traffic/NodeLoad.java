package dev.isochrone.wire.traffic;

import dev.isochrone.model.key.Slot;
import java.util.List;
import java.util.Set;

/**
 * What a controller learns about the requests that a node served in the last seconds. It contains
 * no keys of rows.
 *
 * @param partitions those that had requests
 * @param ledLogs the logs that the node leads
 */
public record NodeLoad(List<PartitionLoad> partitions, Set<Integer> ledLogs) {
  /**
   * The load of one partition on one node, in requests per second.
   *
   * @param busiestKey the requests per second for its busiest partition key
   * @param lowerQuartile a quarter of the requests are for this slot or a lower one
   * @param upperQuartile three quarters of the requests are for this slot or a lower one
   */
  public record PartitionLoad(
      int partition, double requests, double busiestKey, Slot lowerQuartile, Slot upperQuartile) {}

  public NodeLoad {
    partitions = List.copyOf(partitions);
    ledLogs = Set.copyOf(ledLogs);
  }
}
