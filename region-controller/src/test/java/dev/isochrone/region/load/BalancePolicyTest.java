package dev.isochrone.region.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.load.BalancePolicy.Split;
import dev.isochrone.region.load.BalancePolicy.Step;
import dev.isochrone.region.load.BalancePolicy.Transfer;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeLoad.PartitionLoad;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays rounds of ten seconds in a region of three nodes, whose partitions have a log each. */
class BalancePolicyTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final List<NodeId> NODES = List.of(A, B, C);
  private static final int ROUNDS_PER_STEP = 60;

  private final List<Step> steps = new ArrayList<>();
  private final List<Integer> stepRounds = new ArrayList<>();
  private BalancePolicy policy =
      new BalancePolicy(
          new BalanceConfig(
              BalanceConfig.DEFAULT.after(),
              BalanceConfig.DEFAULT.requestsPerSecondMin(),
              /* maySplit= */ true));

  /** By partition. */
  private List<NodeId> leaders = new ArrayList<>(List.of(A, A, B, B, C, C));

  private List<NodeId> answering = NODES;
  private boolean isObeyed = true;
  private double busiestKeyShare = 0.01;

  /** The part of a partition's slots at its beginning that has all its load. */
  private double busySlots = 1;

  private List<String> notes = List.of();
  private double processor = 0.3;
  private int round;

  @Test
  void decide_onlyPartition_isSplitOnlyIfItsLeaderIsStrained() {
    leaders = new ArrayList<>(List.of(A));

    play(2 * ROUNDS_PER_STEP, rates(20_000));
    assertThat(steps).isEmpty();
    processor = 0.9;
    play(ROUNDS_PER_STEP + 1, rates(20_000));

    assertThat(steps).containsExactly(new Split(0, 1));
  }

  @Test
  void decide_nodeLeadsTwoBusyLogs_exchangesOne_afterTheWholeTime() {
    play(ROUNDS_PER_STEP, rates(3_000, 3_000, 900, 100, 1_500, 1_500));
    assertThat(steps).isEmpty();
    assertThat(notes).anyMatch(note -> note.startsWith("node a serves 6000 of the region's 10000"));

    play(1, rates(3_000, 3_000, 900, 100, 1_500, 1_500));

    assertThat(steps).containsExactly(new Transfer(0, A, B, OptionalInt.of(3)));
  }

  @Test
  void decide_receiverLeadsLessThanItsShare_needsNoExchange() {
    leaders = new ArrayList<>(List.of(A, A, B));

    play(10 * ROUNDS_PER_STEP, rates(2_000, 2_000, 2_000));

    assertThat(steps).containsExactly(new Transfer(0, A, C, OptionalInt.empty()));
  }

  @Test
  void decide_logIsGivenBack_isNotRepeatedSoon() {
    leaders = new ArrayList<>(List.of(A, A, B));
    isObeyed = false;

    play(30 * ROUNDS_PER_STEP, rates(2_000, 2_000, 2_000));

    assertThat(steps).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void decide_littleLoadOrMissingReportOrPauseOrSwitchedOff_doesNothing() {
    IntToDoubleFunction uneven = rates(9_000, 3_000, 0, 0, 0, 0);

    play(2 * ROUNDS_PER_STEP, rates(700, 200, 0, 0, 0, 0));
    play(ROUNDS_PER_STEP - 1, uneven);
    answering = List.of(A, B);
    play(2 * ROUNDS_PER_STEP, uneven);
    answering = NODES;
    play(ROUNDS_PER_STEP - 1, uneven);
    play(1, partition -> 2_000);
    play(ROUNDS_PER_STEP - 1, uneven);
    leaders.set(5, B); // An operator is at work.
    play(ROUNDS_PER_STEP - 1, uneven);
    policy = new BalancePolicy(new BalanceConfig(Duration.ZERO, 1, /* maySplit= */ true));
    play(2 * ROUNDS_PER_STEP, uneven);

    assertThat(steps).isEmpty();
  }

  @Test
  void decide_partitionStaysHot_splitsIt() {
    play(ROUNDS_PER_STEP + 1, rates(100, 100, 100, 5_000, 100, 100));

    assertThat(steps).containsExactly(new Split(3, 1));
  }

  @Test
  void decide_splitsAreOff_onlySuggestsOne() {
    policy =
        new BalancePolicy(new BalanceConfig(Duration.ofMinutes(10), 1_000, /* maySplit= */ false));

    play(ROUNDS_PER_STEP + 1, rates(100, 100, 100, 5_000, 100, 100));

    assertThat(steps).isEmpty();
    assertThat(notes).singleElement().asString().contains("'isochrone partition split' would help");
  }

  @Test
  void decide_oneKeyOrOneHalfIsHot_saysSo_andDoesNotSplit() {
    busiestKeyShare = 0.6;
    play(2 * ROUNDS_PER_STEP, rates(100, 100, 100, 5_000, 100, 100));
    assertThat(notes).singleElement().asString().contains("partition 3", "One key");

    busiestKeyShare = 0.3;
    busySlots = 0.4;
    play(2 * ROUNDS_PER_STEP, rates(100, 100, 100, 5_000, 100, 100));
    assertThat(notes).singleElement().asString().contains("partition 3", "A few keys");

    assertThat(steps).isEmpty();
  }

  @ForSeeds(60)
  @Tag("full")
  void decide_steadyLoadWithNoise_comesToRest_andKeepsLeadersSpread(long seed) {
    Random random = new Random(seed);
    int logs = 3 * (1 + random.nextInt(4));
    leaders = new ArrayList<>(IntStream.range(0, logs).mapToObj(i -> NODES.get(i % 3)).toList());
    double[] rates = random.doubles(logs).map(r -> 5_000 * r * r * r).toArray();
    busiestKeyShare = 1;
    double peak = peak(rates);

    for (int i = 0; i < 12; i++) {
      int before = steps.size();
      play(ROUNDS_PER_STEP, partition -> rates[partition] * (0.95 + random.nextDouble() / 10));
      if (steps.size() > before && steps.get(before) instanceof Transfer transfer) {
        assertThat(load(transfer.from(), rates)).isLessThan(0.9 * peak);
        assertThat(load(transfer.to(), rates)).isLessThan(0.9 * peak);
      }
      peak = peak(rates);
      assertThat(NODES).allMatch(node -> Collections.frequency(leaders, node) == logs / 3);
    }

    assertThat(steps).hasSizeLessThanOrEqualTo(4);
    for (int i = 1; i < steps.size(); i++) {
      assertThat(stepRounds.get(i) - stepRounds.get(i - 1)).isGreaterThan(ROUNDS_PER_STEP);
    }
  }

  private double peak(double[] rates) {
    return NODES.stream().mapToDouble(node -> load(node, rates)).max().orElseThrow();
  }

  private double load(NodeId node, double[] rates) {
    return ledBy(node).mapToDouble(partition -> rates[partition]).sum();
  }

  private IntStream ledBy(NodeId node) {
    return IntStream.range(0, leaders.size()).filter(i -> leaders.get(i).equals(node));
  }

  private void play(int rounds, IntToDoubleFunction rates) {
    Layout layout = layout();
    for (int i = 0; i < rounds; i++) {
      Map<NodeId, NodeLoad> reports = new HashMap<>();
      answering.forEach(node -> reports.put(node, report(layout, node, rates)));
      BalancePolicy.Decision decision =
          policy.decide(
              region(layout), reports, usages(), Duration.ofSeconds(10L * round++).toNanos());
      notes = decision.notes();
      decision.step().ifPresent(this::take);
    }
  }

  private static RegionEntry region(Layout layout) {
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (NodeId node : NODES) {
      Endpoint at = new Endpoint(node, "localhost", 7400);
      nodes.put(node, new NodeEntry(node, new Zone(node.name()), at, at, Optional.empty()));
    }
    return new RegionEntry(new Region("eu-west"), new Origin(1), layout, nodes);
  }

  private Map<NodeId, NodeUsage> usages() {
    return Maps.toMap(
        NODES,
        node ->
            new NodeUsage(
                processor,
                0,
                1L << 40,
                Maps.toMap(IntStream.range(0, leaders.size()).iterator(), partition -> 0L),
                /* awaitsPeers= */ false));
  }

  private void take(Step step) {
    steps.add(step);
    stepRounds.add(round);
    if (isObeyed && step instanceof Transfer transfer) {
      leaders.set(transfer.log(), transfer.to());
      transfer.inExchange().ifPresent(log -> leaders.set(log, transfer.from()));
    }
  }

  private NodeLoad report(Layout layout, NodeId node, IntToDoubleFunction rates) {
    return new NodeLoad(
        ledBy(node)
            .mapToObj(id -> {
              SlotRange slots = layout.partitions().get(id).slots().get(0);
              int quarter = (int) ((slots.last() - slots.first()) * busySlots / 4);
              double rate = rates.applyAsDouble(id);
              return new PartitionLoad(
                  id,
                  rate,
                  rate * busiestKeyShare,
                  new Slot(slots.first() + quarter),
                  new Slot(slots.first() + 3 * quarter));
            })
            .toList(),
        ledBy(node).boxed().collect(Collectors.toSet()));
  }

  private Layout layout() {
    int count = leaders.size();
    return new Layout(
        1,
        IntStream.range(0, count)
            .mapToObj(id ->
                new PartitionEntry(
                    id,
                    List.of(
                        new SlotRange(id * Slot.COUNT / count, (id + 1) * Slot.COUNT / count - 1)),
                    NODES))
            .toList());
  }

  private static IntToDoubleFunction rates(double... byPartition) {
    return partition -> byPartition[partition];
  }
}
