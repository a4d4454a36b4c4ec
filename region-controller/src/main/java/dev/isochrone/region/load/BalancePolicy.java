package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeLoad.PartitionLoad;
import dev.isochrone.wire.traffic.Unevenness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Decides how a region evens out its load: by other leaders, or else by splitting a partition. A
 * step is taken once every report of {@link BalanceConfig#after} has shown it worthwhile, with the
 * same leaders and layout. Not thread-safe.
 *
 * <p>No node gets more logs to lead than its even share, so the nodes' own spreading of leaders
 * never undoes a step. If the receiver has its share, it gives a quieter log in exchange.
 */
public final class BalancePolicy {
  /** A node is busy above this multiple of the average. */
  private static final double BUSY = 1.5;

  /** Afterwards both nodes serve at most this part of what the busy one did. */
  private static final double RELIEVED = 0.8;

  /** A node that gives a log back, as one with a wrong clock does, is spared for this long. */
  static final Duration RETRY_INTERVAL = Duration.ofHours(6);

  private final BalanceConfig config;
  private final Map<Step, Long> taken = new HashMap<>();
  private Optional<Plan> plan = Optional.empty();

  /** What the controller does about uneven load. */
  public sealed interface Step {}

  /**
   * Another node leads a log.
   *
   * @param inExchange a log that goes the other way
   */
  public record Transfer(int log, NodeId from, NodeId to, OptionalInt inExchange) implements Step {}

  /** Half of a partition's slots go to a new one. */
  public record Split(int partition, long number) implements Step {}

  /**
   * The result of a round.
   *
   * @param step what is due now
   * @param notes for people: what is uneven, and what will be done; no keys
   */
  public record Decision(Optional<Step> step, List<String> notes) {}

  private record Plan(Step step, Layout layout, Map<Integer, NodeId> leaders, long sinceNanos) {}

  public BalancePolicy(BalanceConfig config) {
    this.config = config;
  }

  /** Forgets the planned step; called when rounds are skipped. */
  public void restart() {
    plan = Optional.empty();
  }

  /** Takes the reports of the nodes that answered. */
  public Decision decide(Layout layout, Map<NodeId, NodeLoad> reports, long nanos) {
    Optional<RegionLoad> complete = RegionLoad.of(layout, reports);
    if (complete.isEmpty() || config.after().isZero()) {
      restart();
      return new Decision(Optional.empty(), List.of());
    }
    RegionLoad load = complete.get();
    taken.values().removeIf(at -> nanos - at >= RETRY_INTERVAL.toNanos());
    List<String> notes = new ArrayList<>();
    List<Step> steps = new ArrayList<>(transfers(load));
    steps.addAll(splits(load, notes));
    steps.removeIf(taken::containsKey);
    plan =
        plan.filter(it -> it.layout().equals(layout) && it.leaders().equals(load.leaders()))
            .filter(it -> steps.contains(it.step()))
            .or(
                () ->
                    steps.stream()
                        .findFirst()
                        .map(best -> new Plan(best, layout, load.leaders(), nanos)));
    Optional<Step> due =
        plan.filter(it -> nanos - it.sinceNanos() >= config.after().toNanos()).map(Plan::step);
    plan.ifPresent(it -> notes.add(describe(it.step(), load)));
    due.ifPresent(
        step -> {
          taken.put(step, nanos);
          restart();
        });
    return new Decision(due, notes);
  }

  /** The worthwhile transfers, the best first. */
  private List<Transfer> transfers(RegionLoad load) {
    NodeId busiest =
        load.nodes().keySet().stream().max(Comparator.comparingDouble(load::ofNode)).orElseThrow();
    double requests = load.ofNode(busiest);
    if (requests < config.requestsPerSecondMin()
        || requests <= BUSY * load.total() / load.nodes().size()) {
      return List.of();
    }
    Map<Integer, Double> byLog = new HashMap<>();
    load.leaders().keySet().forEach(log -> byLog.put(log, load.ofLeader(log)));
    List<Map.Entry<Transfer, Double>> peaks = new ArrayList<>();
    for (Transfer transfer : possibleTransfers(load, busiest, byLog)) {
      double moved =
          byLog.getOrDefault(transfer.log(), 0.0)
              - byLog.getOrDefault(transfer.inExchange().orElse(-1), 0.0);
      peaks.add(
          Map.entry(transfer, Math.max(requests - moved, load.ofNode(transfer.to()) + moved)));
    }
    return peaks.stream()
        .filter(peak -> peak.getValue() <= RELIEVED * requests)
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Of logs that are about equally quiet, the same one is offered in exchange in every round. */
  private static List<Transfer> possibleTransfers(
      RegionLoad load, NodeId from, Map<Integer, Double> byLog) {
    long grain = Math.max(1, Math.round(load.ofNode(from) / 10));
    List<Transfer> transfers = new ArrayList<>();
    for (int log : load.ledBy(from)) {
      for (NodeId to : load.replicas(log)) {
        if (!to.equals(from) && load.hasRoom(to)) {
          transfers.add(new Transfer(log, from, to, OptionalInt.empty()));
        } else if (!to.equals(from)) {
          load.ledBy(to).stream()
              .filter(back -> load.replicas(back).contains(from))
              .min(
                  Comparator.comparingLong(
                      back -> byLog.getOrDefault(back, 0.0).longValue() / grain))
              .ifPresent(back -> transfers.add(new Transfer(log, from, to, OptionalInt.of(back))));
        }
      }
    }
    return transfers;
  }

  /** The worthwhile splits, the busiest first. Adds a note for each that would not help. */
  private List<Split> splits(RegionLoad load, List<String> notes) {
    List<PartitionEntry> partitions = load.layout().partitions();
    double total = load.total();
    List<Map.Entry<Split, Double>> splits = new ArrayList<>();
    for (PartitionEntry partition : partitions) {
      List<PartitionLoad> parts = load.ofPartition(partition.id());
      double requests = RegionLoad.sum(parts);
      if (requests < config.requestsPerSecondMin()
          || !Unevenness.isUneven(requests, total - requests, partitions.size())) {
        continue;
      }
      double busiestKey = parts.stream().mapToDouble(PartitionLoad::busiestKey).sum();
      String uneven = unevenPartition(partition.id(), load);
      if (Unevenness.isDominant(busiestKey, requests)) {
        notes.add(uneven + ". One key causes that, so it is not split; 'isochrone hot' names it");
      } else if (!isHalved(partition, parts)) {
        notes.add(uneven + ". A few keys cause that, so it is not split; see 'isochrone hot'");
      } else if (config.maySplit()) {
        splits.add(Map.entry(new Split(partition.id(), load.layout().nextSplit()), requests));
      } else {
        notes.add(uneven + ". 'isochrone partition split' would help");
      }
    }
    splits.sort(Map.Entry.<Split, Double>comparingByValue().reversed());
    return splits.stream().map(Map.Entry::getKey).toList();
  }

  /** Whether each half of the slots has a quarter of the load or more. */
  private static boolean isHalved(PartitionEntry partition, List<PartitionLoad> parts) {
    int[] slots =
        partition.slots().stream()
            .flatMapToInt(range -> IntStream.rangeClosed(range.first(), range.last()))
            .toArray();
    PartitionLoad most =
        parts.stream().max(Comparator.comparingDouble(PartitionLoad::requests)).orElseThrow();
    return slots.length > 1
        && most.lowerQuartile().number() < slots[(slots.length + 1) / 2]
        && most.upperQuartile().number() >= slots[(slots.length + 1) / 2];
  }

  private String describe(Step step, RegionLoad load) {
    String condition = ". If that lasts for " + config.after().toSeconds() + " s, ";
    if (step instanceof Transfer transfer) {
      return share("node " + transfer.from(), load.ofNode(transfer.from()), load)
          + condition
          + transfer.to()
          + " becomes the leader of partition "
          + transfer.log();
    }
    return unevenPartition(((Split) step).partition(), load) + condition + "it is split";
  }

  private static String unevenPartition(int id, RegionLoad load) {
    return share("partition " + id, RegionLoad.sum(load.ofPartition(id)), load);
  }

  private static String share(String subject, double requests, RegionLoad load) {
    return String.format(
        Locale.ROOT,
        "%s serves %.0f of the region's %.0f requests per second",
        subject,
        requests,
        load.total());
  }
}
