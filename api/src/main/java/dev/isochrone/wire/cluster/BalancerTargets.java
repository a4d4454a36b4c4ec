package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.RegionEntry;

/**
 * Decides which nodes a load balancer should send connections to. The nodes and the balancer's
 * configuration must agree on that.
 */
public final class BalancerTargets {
  private BalancerTargets() {}

  /** Whether the node stores a partition once all moves have ended. A drained one does not. */
  public static boolean contains(RegionEntry region, NodeId node) {
    return region.layout().partitions().stream()
        .anyMatch(partition -> region.target(partition.log()).contains(node));
  }
}
