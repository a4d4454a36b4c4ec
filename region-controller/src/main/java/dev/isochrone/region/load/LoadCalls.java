package dev.isochrone.region.load;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.LeaderOrder;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeUsage;
import dev.isochrone.wire.traffic.NodeWriters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * What a controller asks nodes about their load, meaning how busy they are, and the orders that it
 * gives them as a result. Calls never block, and always complete. Results lack the nodes that did
 * not answer.
 */
public interface LoadCalls {
  CompletableFuture<Map<NodeId, NodeLoad>> partitions(
      ClusterId cluster, Collection<NodeEntry> nodes);

  /**
   * Asks who wrote the rows of tables that follow their users.
   *
   * @param since by node, where its last report ended
   */
  CompletableFuture<Map<NodeId, NodeWriters>> writers(
      ClusterId cluster, Collection<NodeEntry> nodes, Map<NodeId, Long> since);

  /** Asks how much of their machines the nodes have used since the last call. */
  CompletableFuture<Map<NodeId, NodeUsage>> usage(ClusterId cluster, Collection<NodeEntry> nodes);

  /** Asks the nodes in turn to begin the move of a tenant, and returns whether one did. */
  CompletableFuture<Boolean> moveTenant(Collection<NodeEntry> nodes, FollowPolicy.Move move);

  /** Asks a leader to pass its leadership to another replica, and returns whether it did. */
  CompletableFuture<Boolean> transfer(NodeEntry leader, LeaderOrder order);

  /** The nodes that store a partition, or are about to. */
  static List<NodeEntry> serving(RegionEntry region) {
    Set<NodeId> hosts =
        region.layout().partitions().stream()
            .flatMap(partition -> region.hosts(partition.log()).stream())
            .collect(Collectors.toSet());
    return region.nodes().values().stream().filter(node -> hosts.contains(node.id())).toList();
  }
}
