package dev.isochrone.placement.ring;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes how many replicas each node should hold, by zone and weight.
 *
 * <p>A zone's share is proportional to the total weight of its nodes. It is limited to the number
 * of partitions, because a zone never holds two replicas of the same partition; the excess goes to
 * the other zones. Within a zone, the share is divided by weight again.
 *
 * <p>Shares are rounded by the largest-remainder method.
 */
final class ReplicaQuotas {
  private ReplicaQuotas() {}

  /**
   * The quota of each node. The sum is {@code partitions * replicas}.
   *
   * @param replicas the number of replicas per partition, at most the number of zones
   */
  static SortedMap<NodeId, Integer> compute(
      Collection<NodeEntry> nodes, int partitions, int replicas) {
    SortedMap<Zone, Integer> weights = new TreeMap<>();
    for (NodeEntry node : nodes) {
      weights.merge(node.zone(), node.weight(), Integer::sum);
    }
    SortedMap<Zone, Double> zoneShares = shares(weights, partitions, replicas);
    SortedMap<Zone, Integer> zoneQuotas =
        roundShares(zoneShares, partitions * replicas, partitions);

    SortedMap<NodeId, Integer> quotas = new TreeMap<>();
    zoneQuotas.forEach((zone, quota) -> {
      SortedMap<NodeId, Double> shares = new TreeMap<>();
      for (NodeEntry node : nodes) {
        if (node.zone().equals(zone)) {
          shares.put(node.id(), quota * (double) node.weight() / weights.getOrDefault(zone, 0));
        }
      }
      quotas.putAll(roundShares(shares, quota, quota));
    });
    return quotas;
  }

  /**
   * The share of each zone by weight, limited to one replica of each partition. Each round fixes
   * the zones that reach this limit, and divides the remaining replicas among the other zones
   * again, until no further zone reaches it.
   */
  static SortedMap<Zone, Double> shares(
      SortedMap<Zone, Integer> weights, int partitions, int replicas) {
    SortedMap<Zone, Double> shares = new TreeMap<>();
    Set<Zone> open = new TreeSet<>(weights.keySet());
    while (!open.isEmpty()) {
      double left = partitions * (double) (replicas - shares.size());
      double weight = open.stream().mapToInt(zone -> weights.getOrDefault(zone, 0)).sum();
      List<Zone> full =
          open.stream()
              .filter(zone -> left * weights.getOrDefault(zone, 0) / weight >= partitions)
              .toList();
      List<Zone> settled = full.isEmpty() ? List.copyOf(open) : full;
      for (Zone zone : settled) {
        shares.put(
            zone, full.isEmpty() ? left * weights.getOrDefault(zone, 0) / weight : partitions);
      }
      settled.forEach(open::remove);
    }
    return shares;
  }

  /**
   * Rounds shares to whole numbers with the given sum. Each is the floor or ceiling of its share,
   * and none exceeds {@code most}.
   */
  private static <T extends Comparable<T>> SortedMap<T, Integer> roundShares(
      SortedMap<T, Double> shares, int total, int most) {
    SortedMap<T, Integer> quotas = new TreeMap<>();
    List<RoundingOrder<T>> upwards = new ArrayList<>();
    int remaining = total;
    for (Map.Entry<T, Double> share : shares.entrySet()) {
      int floor = (int) Math.floor(share.getValue());
      quotas.put(share.getKey(), floor);
      remaining -= floor;
      if (floor < most) {
        upwards.add(new RoundingOrder<>(share.getKey(), share.getValue() - floor));
      }
    }
    if (remaining < 0 || remaining > upwards.size()) {
      throw new AssertionError(
          "can't round " + shares + " to a total of " + total + " with a maximum of " + most);
    }
    upwards.sort(RoundingOrder.order());
    upwards
        .subList(0, remaining)
        .forEach(candidate -> quotas.merge(candidate.owner(), 1, Integer::sum));
    return quotas;
  }

  /** A node or zone whose share may be rounded up. The greatest remainder comes first. */
  private record RoundingOrder<T extends Comparable<T>>(T owner, double remainder) {
    static <T extends Comparable<T>> Comparator<RoundingOrder<T>> order() {
      return Comparator.comparingDouble((RoundingOrder<T> candidate) -> -candidate.remainder())
          .thenComparing(RoundingOrder::owner);
    }
  }
}
