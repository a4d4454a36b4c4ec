package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeLoad.PartitionLoad;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The requests per second that the nodes of a region serve, as input for balancing leaders among
 * them. Several partitions can share a Raft log, and then have the same leader. A log has the id of
 * its first partition.
 *
 * @param nodes the report of each node that stores a partition
 * @param leaders the leader of each log, by the log's id
 */
record RegionLoad(
    Layout layout, SortedMap<NodeId, NodeLoad> nodes, SortedMap<Integer, NodeId> leaders) {

  /** Combines the reports; empty if one is missing, or a log has not exactly one leader. */
  static Optional<RegionLoad> of(Layout layout, Map<NodeId, NodeLoad> reports) {
    SortedMap<NodeId, NodeLoad> nodes = new TreeMap<>();
    SortedMap<Integer, NodeId> leaders = new TreeMap<>();
    for (PartitionEntry partition : layout.partitions()) {
      if (!reports.keySet().containsAll(partition.replicas())) {
        return Optional.empty();
      }
      partition.replicas().forEach(node -> nodes.computeIfAbsent(node, reports::get));
      List<NodeId> leading =
          partition.replicas().stream()
              .filter(node -> report(reports, node).ledLogs().contains(partition.log()))
              .toList();
      if (leading.size() != 1) {
        return Optional.empty();
      }
      leaders.put(partition.log(), leading.get(0));
    }
    return Optional.of(new RegionLoad(layout, nodes, leaders));
  }

  double total() {
    return nodes.keySet().stream().mapToDouble(this::ofNode).sum();
  }

  double ofNode(NodeId node) {
    return sum(report(nodes, node).partitions());
  }

  /** The reports of the nodes that served a partition. */
  List<PartitionLoad> ofPartition(int id) {
    return nodes.values().stream()
        .flatMap(node -> node.partitions().stream())
        .filter(load -> load.partition() == id)
        .toList();
  }

  /**
   * The requests of a log that its leader serves beyond those of an average follower. This part of
   * the load moves with the leadership.
   */
  double ofLeader(int log) {
    NodeId leader = leader(log);
    double follower =
        replicas(log).stream()
            .filter(node -> !node.equals(leader))
            .mapToDouble(node -> ofLog(log, node))
            .average()
            .orElse(0);
    return Math.max(0, ofLog(log, leader) - follower);
  }

  private double ofLog(int log, NodeId node) {
    List<PartitionEntry> all = layout.entries();
    // The entries are indexed by partition id, and include merged partitions. A node may report a
    // partition that this layout does not have yet.
    return sum(
        report(nodes, node).partitions().stream()
            .filter(load -> load.partition() < all.size() && all.get(load.partition()).log() == log)
            .toList());
  }

  NodeId leader(int log) {
    return Optional.ofNullable(leaders.get(log)).orElseThrow();
  }

  List<Integer> ledBy(NodeId node) {
    return leaders.keySet().stream().filter(log -> leader(log).equals(node)).toList();
  }

  /** Whether the node could lead one more log, and stay within an even share of them. */
  boolean hasRoom(NodeId node) {
    return Collections.frequency(leaders.values(), node) * nodes.size() < leaders.size();
  }

  List<NodeId> replicas(int log) {
    return layout.partition(log).replicas();
  }

  static double sum(List<PartitionLoad> loads) {
    return loads.stream().mapToDouble(PartitionLoad::requests).sum();
  }

  private static NodeLoad report(Map<NodeId, NodeLoad> reports, NodeId node) {
    return Optional.ofNullable(reports.get(node)).orElseThrow();
  }
}
