package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeLoad.PartitionLoad;
import dev.isochrone.wire.traffic.NodeUsage;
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
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Decides how a region evens out its load. Partitions on the same nodes share a Raft log, and so a
 * leader. A <b>step</b> gives a log another leader, divides a log, splits a partition, or merges
 * two. This class finds the steps that load calls for, and adds those of the {@link SizePolicy},
 * which looks at the stored bytes. Not thread-safe.
 *
 * <p>The controller calls {@code decide} once for each <b>round</b> of reports from the nodes. A
 * round yields <b>proposals</b>, the steps that are worthwhile now. The best one becomes the
 * <b>plan</b>. It is taken once it has been the best in every round for its waiting time, ten
 * minutes by default, with the same leaders and layout.
 *
 * <p>No node gets more logs to lead than its even share, so the nodes' own spreading of leaders
 * never undoes a step. If the receiver has its share, it gives a quieter log in exchange.
 *
 * <p>A log is named by the id of its first partition.
 */
public final class BalancePolicy {
  /** A node is busy above this multiple of the average. */
  private static final double BUSY = 1.5;

  /**
   * A transfer or division is worthwhile only if it leaves each side at most this part of the load
   * that the busy side had.
   */
  private static final double RELIEVED = 0.8;

  /**
   * The same transfer is not repeated for this long. That spares a node which gives the log back,
   * as one with a wrong clock does.
   */
  static final Duration RETRY_INTERVAL = Duration.ofHours(6);

  /**
   * Any other step is not repeated for this multiple of {@code BalanceConfig.after}, in case it was
   * refused. That is longer than the waiting time of a merge, so a merge gets its turn.
   */
  private static final int REFUSED_WAITS = 2 * SizePolicy.MERGE_TIME_FACTOR;

  private final BalanceConfig config;

  /** For each recent step, when it may be repeated. A refused one must not hold up the others. */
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

  /**
   * Half of a partition's slots go to a new partition, its child.
   *
   * @param number which split of the region this is, counted from 1
   */
  public record Split(int partition, long number) implements Step {}

  /** Some partitions get a log of their own, which another node can lead. */
  public record Divide(int log, SortedSet<Integer> partitions) implements Step {}

  /** A partition that a split has created returns its slots to an ancestor. */
  public record Merge(int partition) implements Step {}

  /**
   * A step that is worthwhile now.
   *
   * @param after for how long it must stay so
   * @param why for people
   */
  record Proposal(Step step, Duration after, String why) {}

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

  /**
   * Takes the reports of the nodes that answered in this round, and returns the step that is due.
   *
   * @param reports the requests that each node serves. If a report is missing, or a log lacks a
   *     single leader, nothing is decided, and the plan's waiting time starts again
   * @param usages each node's stored bytes and use of processors, without the nodes that are
   *     leaving; empty while partitions must stay as they are
   */
  public Decision decide(
      RegionEntry region,
      Map<NodeId, NodeLoad> reports,
      Map<NodeId, NodeUsage> usages,
      long nanos) {
    Layout layout = region.layout();
    Optional<RegionLoad> complete = RegionLoad.of(layout, reports);
    if (complete.isEmpty() || config.after().isZero()) {
      restart();
      return new Decision(Optional.empty(), List.of());
    }
    RegionLoad load = complete.get();
    taken.values().removeIf(until -> nanos - until >= 0);
    List<String> notes = new ArrayList<>();
    List<Proposal> proposals = proposals(new SizePolicy(config, region, load, usages), notes);
    proposals.removeIf(proposal -> taken.containsKey(proposal.step()));
    // The step with the shortest waiting time comes first. Among equal ones, the present plan does.
    proposals.sort(
        Comparator.comparing(Proposal::after)
            .thenComparing(each -> plan.filter(it -> it.step().equals(each.step())).isEmpty()));
    if (proposals.isEmpty()) {
      restart();
      return new Decision(Optional.empty(), notes);
    }
    Proposal best = proposals.get(0);
    // The plan keeps its start time only if its step, the layout and the leaders are the same as in
    // the last round. Otherwise the waiting time starts again.
    Plan next =
        plan.filter(it ->
                it.step().equals(best.step())
                    && it.layout().equals(layout)
                    && it.leaders().equals(load.leaders()))
            .orElseGet(() -> new Plan(best.step(), layout, load.leaders(), nanos));
    notes.add(describe(best));
    if (nanos - next.sinceNanos() < best.after().toNanos()) {
      plan = Optional.of(next);
      return new Decision(Optional.empty(), notes);
    }
    restart();
    taken.put(
        best.step(),
        nanos
            + (best.step() instanceof Transfer
                    ? RETRY_INTERVAL
                    : config.after().multipliedBy(REFUSED_WAITS))
                .toNanos());
    return new Decision(Optional.of(best.step()), notes);
  }

  /**
   * All steps that are worthwhile now. Splits and merges become mere notes if they are turned off,
   * a size is unknown, or a node would have to wait for a replica or another region.
   */
  private List<Proposal> proposals(SizePolicy sizes, List<String> notes) {
    RegionLoad load = sizes.load();
    List<Proposal> proposals = new ArrayList<>();
    for (Transfer transfer : transfers(load)) {
      proposals.add(
          new Proposal(
              transfer,
              config.after(),
              share("node " + transfer.from(), load.ofNode(transfer.from()), load)));
    }
    for (int log : load.leaders().keySet()) {
      division(sizes, log).ifPresent(proposals::add);
    }
    List<Proposal> changes = new ArrayList<>(splits(sizes, notes));
    changes.addAll(sizes.proposals(notes));
    if (!config.maySplit() || !sizes.knowsAllSizes()) {
      changes.stream()
          .filter(change -> change.step() instanceof Split)
          .forEach(split -> notes.add(split.why() + ". 'isochrone partition split' would help"));
    } else if (sizes.usages().values().stream().anyMatch(NodeUsage::awaitsPeers)) {
      changes.stream()
          .limit(1)
          .forEach(change ->
              notes.add(change.why() + ". That waits for a replica or another region to catch up"));
    } else {
      proposals.addAll(changes);
    }
    return proposals;
  }

  /**
   * The worthwhile transfers, the best first. Only the busiest node gives a log away, and only if
   * it serves the configured minimum of requests, and more than {@code BUSY} times the average. A
   * transfer's <b>peak</b> is the higher load of the two nodes afterwards. The lower the peak, the
   * better the transfer.
   */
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
      // Without an exchange, the key -1 finds no log, and so a load of 0.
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

  /**
   * All ways in which a node can hand a log to another of its replicas. A receiver has room if one
   * more log keeps it within its even share. A receiver without room gives its quietest log in
   * exchange, of those that the busy node has a replica of. Loads are rounded to a tenth of the
   * busy node's load for that, so that the same log is offered in every round if several are about
   * equally quiet.
   */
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

  /**
   * Whether a log's leader is strained (its processors or its logs are at their limit), while
   * another of its replicas leads no log at all.
   */
  private static boolean lacksLeaders(SizePolicy sizes, int log) {
    RegionLoad load = sizes.load();
    return sizes.isStrained(load.leader(log))
        && load.replicas(log).stream().anyMatch(node -> load.ledBy(node).isEmpty());
  }

  /**
   * Proposes to divide a log whose leader needs relief, so that an idle node can lead the new log.
   * That log gets forked children, the partitions that splits have added to this log, with about
   * half of its load.
   */
  private Optional<Proposal> division(SizePolicy sizes, int log) {
    RegionLoad load = sizes.load();
    double all = load.ofLeader(log);
    if (all < config.requestsPerSecondMin() || !lacksLeaders(sizes, log)) {
      return Optional.empty();
    }
    SortedSet<Integer> leaving = new TreeSet<>();
    double moved = 0;
    for (PartitionEntry partition : load.layout().sharing(log)) {
      double requests = RegionLoad.sum(load.ofPartition(partition.id()));
      // A partition goes to the new log if that brings the moved load closer to half of all, that
      // is, if moved + requests / 2 < all / 2. The partition that names the log stays.
      if (partition.isForked() && partition.id() != log && 2 * moved + requests < all) {
        leaving.add(partition.id());
        moved += requests;
      }
    }
    return Math.max(moved, all - moved) >= RELIEVED * all
        ? Optional.empty()
        : Optional.of(
            new Proposal(new Divide(log, leaving), config.after(), share("log " + log, all, load)));
  }

  /**
   * The worthwhile splits, the busiest first. A partition is a candidate if it serves the
   * configured minimum of requests, and either serves more than twice the average of the others, or
   * its log needs a further leader. Adds a note for each candidate whose split would not help.
   */
  private List<Proposal> splits(SizePolicy sizes, List<String> notes) {
    RegionLoad load = sizes.load();
    List<PartitionEntry> partitions = load.layout().partitions();
    double total = load.total();
    List<Map.Entry<Proposal, Double>> splits = new ArrayList<>();
    for (PartitionEntry partition : partitions) {
      List<PartitionLoad> parts = load.ofPartition(partition.id());
      double requests = RegionLoad.sum(parts);
      // The log needs a further leader, but has no partitions that a division could give away.
      // After the split, a division lets an idle node lead the child.
      boolean lacksLeaders =
          lacksLeaders(sizes, partition.log()) && division(sizes, partition.log()).isEmpty();
      if (requests < config.requestsPerSecondMin()
          || !(lacksLeaders
              || Unevenness.isUneven(requests, total - requests, partitions.size()))) {
        continue;
      }
      double busiestKey = parts.stream().mapToDouble(PartitionLoad::busiestKey).sum();
      String uneven = unevenPartition(partition.id(), load);
      if (Unevenness.isDominant(busiestKey, requests)) {
        notes.add(uneven + ". One key causes that, so it is not split; 'isochrone hot' names it");
      } else if (!isHalved(partition, parts)) {
        notes.add(uneven + ". A few keys cause that, so it is not split; see 'isochrone hot'");
      } else {
        Split split = new Split(partition.id(), load.layout().nextSplit());
        splits.add(Map.entry(new Proposal(split, config.after(), uneven), requests));
      }
    }
    splits.sort(Map.Entry.<Proposal, Double>comparingByValue().reversed());
    return splits.stream().map(Map.Entry::getKey).toList();
  }

  /**
   * Whether a split would leave each half of the slots a quarter of the load or more. It judges by
   * the report of the node that served most of the partition's requests. The report's quartiles are
   * the slots at which the load, summed up in the order of slots, reaches a quarter and three
   * quarters. So the lower one must lie in the first half of the slots, and the upper one in the
   * second.
   *
   * @param parts the partition's load, as each node has reported it
   */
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

  private static String describe(Proposal proposal) {
    String condition =
        proposal.why() + ". If that lasts for " + proposal.after().toSeconds() + " s, ";
    if (proposal.step() instanceof Transfer transfer) {
      return condition + transfer.to() + " becomes the leader of partition " + transfer.log();
    } else if (proposal.step() instanceof Divide) {
      return condition + "it is divided";
    }
    return condition + (proposal.step() instanceof Split ? "it is split" : "they are merged");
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
