package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.nodes.LogSpreading;
import dev.isochrone.wire.cluster.NodeReport.Advice;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Advises how many nodes each zone of a region needs. The advice begins at the number that a zone
 * has. It rises once every report during {@link ScaleConfig#outAfter} has asked for more nodes, and
 * falls once every report during {@link ScaleConfig#inAfter} has asked for fewer. It stays as it is
 * while a node is silent or being drained. While rows are copied, only full disks change it. Not
 * thread-safe.
 */
final class ScalePolicy {
  private final ScaleConfig config;
  private final boolean hasAutomaticSplits;
  private final Map<Zone, Trend> trends = new HashMap<>();

  /**
   * The advice for a zone, and the change that is pending.
   *
   * @param advised the number of nodes
   * @param direction 1 if all reports since {@code sinceNanos} have asked for more nodes, -1 for
   *     fewer, else 0
   */
  private record Trend(int advised, int direction, long sinceNanos, String reason) {}

  ScalePolicy(ScaleConfig config, boolean hasAutomaticSplits) {
    this.config = config;
    this.hasAutomaticSplits = hasAutomaticSplits;
  }

  /** Forgets the advice; called while this controller does not lead. */
  void restart() {
    trends.clear();
  }

  /**
   * Takes the reports of the nodes that answered.
   *
   * @param leaving the nodes that are drained
   */
  List<Advice> advise(
      RegionEntry region, Set<NodeId> leaving, Map<NodeId, NodeUsage> reports, long nanos) {
    SortedMap<Zone, List<NodeId>> zones = new TreeMap<>();
    region.nodes().values().stream()
        .filter(node -> !leaving.contains(node.id()))
        .forEach(
            node -> zones.computeIfAbsent(node.zone(), zone -> new ArrayList<>()).add(node.id()));
    trends.keySet().retainAll(zones.keySet());

    Optional<String> unrest = findUnrest(region, leaving, reports);
    int usable = hasAutomaticSplits ? Integer.MAX_VALUE : LogSpreading.usableNodes(region.layout());
    List<Advice> advice = new ArrayList<>();
    zones.forEach((zone, nodes) -> {
      Trend trend = trends.getOrDefault(zone, new Trend(nodes.size(), 0, nanos, ""));
      Trend next =
          unrest.isPresent()
              ? new Trend(trend.advised(), 0, nanos, "unchanged while " + unrest.get())
              : follow(
                  trend,
                  ZoneDemand.of(nodes.stream().map(reports::get).toList(), config.nodeBytesMax()),
                  usable,
                  /* isCopying= */ !region.moves().isEmpty(),
                  nanos);
      trends.put(zone, next);
      advice.add(new Advice(zone, nodes, next.advised(), next.reason()));
    });
    return advice;
  }

  /**
   * Updates a zone's trend with its present demand.
   *
   * @param usable how many nodes of a zone can get rows. Without automatic splits, the existing
   *     partitions limit that
   * @param isCopying whether replicas of the region are being moved
   */
  private Trend follow(Trend trend, ZoneDemand demand, int usable, boolean isCopying, long nanos) {
    // A copy adds load that will end, so only the disks count meanwhile. They must count, because a
    // region whose data grows may copy all the time.
    int wanted =
        isCopying ? demand.wantedForDisks(trend.advised()) : demand.wanted(trend.advised());
    // The upper limits end growth, but take no node away that is needed.
    int ceiling = Math.max(trend.advised(), Math.min(usable, config.nodesMax()));
    int next = Math.max(config.nodesMin(), Math.min(wanted, ceiling));
    int direction = Integer.compare(next, trend.advised());
    long since = direction == trend.direction() ? trend.sinceNanos() : nanos;
    Duration left =
        (direction > 0 ? config.outAfter() : config.inAfter()).minusNanos(nanos - since);

    boolean isPending = direction != 0 && left.toNanos() > 0;
    String reason = demand.describe();
    if (isPending) {
      reason += "; %s in %s s if that lasts".formatted(next, left.toSeconds() + 1);
    }
    if (next < wanted && next >= config.nodesMax()) {
      reason += "; scale.max-nodes allows no more";
    } else if (next < wanted) {
      reason += "; more nodes would get no rows, so first run 'isochrone partition split'";
    }
    return isPending
        ? new Trend(trend.advised(), direction, since, reason)
        : new Trend(next, 0, nanos, reason);
  }

  /**
   * Why the reports can't be trusted now; empty if they can. They would lack the load of a node
   * that is silent or being drained.
   */
  private static Optional<String> findUnrest(
      RegionEntry region, Set<NodeId> leaving, Map<NodeId, NodeUsage> reports) {
    boolean isDraining =
        LoadCalls.serving(region).stream().anyMatch(node -> leaving.contains(node.id()));
    return isDraining
        ? Optional.of("replicas move")
        : region.nodes().keySet().stream()
            .filter(node -> !leaving.contains(node) && !reports.containsKey(node))
            .findFirst()
            .map(node -> node + " reports nothing");
  }
}
