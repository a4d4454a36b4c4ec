package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.RegionEntry;

/** Which nodes a load balancer sends connections to. Nodes and its configuration must agree. */
public final class BalancerTargets {
  private BalancerTargets() {}

  /** Whether the node stores a partition once all moves have ended. A drained one does not. */
  public static boolean contains(RegionEntry region, NodeId node) {
    return region.layout().partitions().stream()
        .anyMatch(partition -> region.target(partition.log()).contains(node));
  }
}
