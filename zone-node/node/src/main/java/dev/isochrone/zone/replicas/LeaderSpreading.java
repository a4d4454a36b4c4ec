package dev.isochrone.zone.replicas;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Spreads the leaders of a region's logs over its nodes. Every node computes the same plan from the
 * layout, with one leader for each log. A node acts only if it leads more logs than the plan gives
 * to any node. It then hands over, one at a time, logs that the plan gives to other nodes. So
 * leaders that are spread evenly, but differently from the plan, stay where they are. Not
 * thread-safe.
 */
final class LeaderSpreading {
  /**
   * How long the set of logs that this node leads must be unchanged before it hands one over. By
   * then, restarts and an operator's maintenance should be over.
   */
  static final Duration CALM = Duration.ofMinutes(10);

  /**
   * The minimum time between two transfers of the same log to the same node. That node may give the
   * log back, as a node with a wrong clock does.
   */
  static final Duration RETRY_INTERVAL = Duration.ofHours(6);

  private final NodeId self;
  private final Ticker ticker;

  /** The logs that this node led last time, and since when it has led exactly these. */
  private Set<Integer> lastLed = Set.of();

  private long sinceNanos;

  /** The time of each transfer. */
  private final Map<Transfer, Long> transfers = new HashMap<>();

  /** A log that another node should lead. */
  record Transfer(int log, NodeId to) {}

  LeaderSpreading(NodeId self, Ticker ticker) {
    this.self = self;
    this.ticker = ticker;
    this.sinceNanos = ticker.nanos();
  }

  /**
   * Returns what this node should hand over now.
   *
   * @param led the logs that this node leads, with the other members that answer
   */
  Optional<Transfer> next(Layout layout, SortedMap<Integer, Set<NodeId>> led) {
    long now = ticker.nanos();
    if (!led.keySet().equals(lastLed)) {
      lastLed = Set.copyOf(led.keySet());
      sinceNanos = now;
    }
    SortedMap<Integer, NodeId> plan = plan(layout);
    int logsMax =
        plan.values().stream()
            .mapToInt(node -> Collections.frequency(plan.values(), node))
            .max()
            .orElse(0);
    if (led.size() <= logsMax || now - sinceNanos < CALM.toNanos()) {
      return Optional.empty();
    }
    // A log can go only to its planned leader, and only if that node is among the other members
    // that answer. That also rules out the logs that the plan gives to this node.
    Optional<Transfer> next =
        led.entrySet().stream()
            .map(log -> new Transfer(log.getKey(), plan.getOrDefault(log.getKey(), self)))
            .filter(transfer -> led.getOrDefault(transfer.log(), Set.of()).contains(transfer.to()))
            .filter(transfer -> {
              Long last = transfers.get(transfer);
              return last == null || now - last >= RETRY_INTERVAL.toNanos();
            })
            .findFirst();
    next.ifPresent(transfer -> {
      transfers.put(transfer, now);
      sinceNanos = now;
    });
    return next;
  }

  /**
   * The node that should lead each log. Goes through the logs in order, and gives each to the
   * replica with the fewest logs so far. A log has the number of its first partition.
   */
  static SortedMap<Integer, NodeId> plan(Layout layout) {
    SortedMap<Integer, NodeId> plan = new TreeMap<>();
    Map<NodeId, Integer> counts = new HashMap<>();
    for (PartitionEntry partition : layout.partitions()) {
      if (partition.id() == partition.log()) {
        NodeId leader =
            partition.replicas().stream()
                .min(
                    Comparator.comparing((NodeId node) -> counts.getOrDefault(node, 0))
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
        counts.merge(leader, 1, Integer::sum);
        plan.put(partition.log(), leader);
      }
    }
    return plan;
  }
}
