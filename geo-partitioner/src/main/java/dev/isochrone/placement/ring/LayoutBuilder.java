package dev.isochrone.placement.ring;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The mutable state of one computation of a region's <b>layout</b>, which says which nodes hold the
 * replicas of each partition. Each node has a <b>quota</b>, the number of replicas that it should
 * hold by its zone and weight. A consistent-hash ring gives each partition an order in which it
 * prefers the nodes. Not thread-safe.
 */
final class LayoutBuilder {
  /** Prefix of the partitions' names on the ring. No node name can contain a slash. */
  private static final String PARTITION = "partition/";

  private final SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();

  /** How many replicas each node has got so far. */
  private final Map<NodeId, Integer> loads = new HashMap<>();

  private final List<SortedSet<NodeId>> replicas = new ArrayList<>();

  /** For each partition, all nodes in order of preference. */
  private final List<List<NodeId>> preferred = new ArrayList<>();

  private final int replication;
  private final SortedMap<NodeId, Integer> quotas;

  /**
   * A builder without any replicas.
   *
   * @param replication the number of replicas per partition, at most the number of zones
   */
  LayoutBuilder(Collection<NodeEntry> nodes, int partitions, int replication) {
    SortedMap<NodeId, Integer> weights = new TreeMap<>();
    for (NodeEntry node : nodes) {
      this.nodes.put(node.id(), node);
      weights.put(node.id(), node.weight());
    }
    HashRing ring = HashRing.of(weights);
    for (int i = 0; i < partitions; i++) {
      replicas.add(new TreeSet<>());
      preferred.add(ring.clockwiseFrom(HashRing.pointOf(PARTITION, i)));
    }
    this.replication = replication;
    this.quotas = ReplicaQuotas.compute(this.nodes.values(), partitions, replication);
  }

  List<NodeId> replicas(int partition) {
    return List.copyOf(replicas.get(partition));
  }

  /**
   * Assigns all replicas of a new layout.
   *
   * <p>Each partition first takes a node from every zone that still needs as many replicas as there
   * are partitions left, and then the nodes that the ring prefers. Otherwise a zone could end up
   * with more replicas than remaining partitions. By the Gale-Ryser theorem (1957) this always
   * completes the assignment.
   */
  void assignAll() {
    for (int partition = 0; partition < replicas.size(); partition++) {
      int left = replicas.size() - partition;
      Map<Zone, Integer> open = remainingQuotaByZone();
      for (NodeId node : preferred.get(partition)) {
        if (open.getOrDefault(zone(node), 0) >= left) {
          placeIfAllowed(partition, node);
        }
      }
      for (NodeId node : preferred.get(partition)) {
        placeIfAllowed(partition, node);
      }
    }
  }

  private void placeIfAllowed(int partition, NodeId node) {
    if (remainingQuota(node) > 0 && canHold(partition, node)) {
      replicas.get(partition).add(node);
      loads.merge(node, 1, Integer::sum);
    }
  }

  private boolean canHold(int partition, NodeId node) {
    Set<NodeId> nodeIds = replicas.get(partition);
    return nodeIds.size() < replication
        && nodeIds.stream().noneMatch(other -> zone(other).equals(zone(node)));
  }

  private Map<Zone, Integer> remainingQuotaByZone() {
    Map<Zone, Integer> open = new HashMap<>();
    nodes.keySet().forEach(node -> open.merge(zone(node), remainingQuota(node), Integer::sum));
    return open;
  }

  /** How many more replicas the node may hold; negative if it exceeds its quota. */
  private int remainingQuota(NodeId node) {
    return quotas.getOrDefault(node, 0) - loads.getOrDefault(node, 0);
  }

  private Zone zone(NodeId node) {
    return Objects.requireNonNull(nodes.get(node)).zone();
  }
}
