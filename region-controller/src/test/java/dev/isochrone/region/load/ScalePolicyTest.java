package dev.isochrone.region.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.cluster.NodeReport.Advice;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plays rounds of ten seconds in a zone. Its region has 16 partitions, unless a test changes that.
 */
class ScalePolicyTest {
  private static final int ROUNDS_OUT = 30;
  private static final int ROUNDS_IN = 180;

  private ScalePolicy policy =
      new ScalePolicy(ScaleConfig.DEFAULT, /* hasAutomaticSplits= */ false);
  private RegionEntry region = region(2, 16);
  private Set<NodeId> leaving = Set.of();
  private Set<NodeId> silent = Set.of();
  private int round;

  @Test
  void advise_busyProcessors_asksForTheTargetUse_afterTheWholeTime() {
    Advice early = play(ROUNDS_OUT, processor(0.95));
    assertThat(early.advised()).isEqualTo(2);
    assertThat(early.reason())
        .isEqualTo("processor 95 %, disk 0 %, 0 queued writes; 4 in 11 s if that lasts");

    assertThat(play(1, processor(0.95)).advised()).isEqualTo(4);
  }

  @Test
  void advise_peaksWithPauses_changesNothing() {
    for (int peak = 0; peak < 20; peak++) {
      assertThat(play(ROUNDS_OUT, processor(1)).advised()).isEqualTo(2);
      assertThat(play(ROUNDS_IN, processor(0)).advised()).isEqualTo(2);
    }
  }

  @Test
  void advise_fillingDisks_asksForMore() {
    assertThat(
            play(ROUNDS_OUT + 1, new NodeUsage(0, 0, 20, Map.of(0, 80L), /* awaitsPeers= */ false))
                .advised())
        .isEqualTo(3);
  }

  @Test
  void advise_longQueues_asksForOneMore_untilItIsThere() {
    assertThat(
            play(10 * ROUNDS_OUT, new NodeUsage(0.1, 5_000, 1, Map.of(), /* awaitsPeers= */ false))
                .advised())
        .isEqualTo(3);
  }

  @Test
  void advise_idleZone_goesDownOneByOneToTheMinimum() {
    region = region(4, 16);
    policy =
        new ScalePolicy(
            new ScaleConfig(2, 9, Duration.ofMinutes(5), Duration.ofMinutes(30)),
            /* hasAutomaticSplits= */ false);

    assertThat(play(ROUNDS_IN + 1, processor(0)).advised()).isEqualTo(3);
    assertThat(play(10 * ROUNDS_IN, processor(0)).advised()).isEqualTo(2);
  }

  /** The deployment follows each advice at once, and the load spreads evenly. */
  @Test
  @Tag("ci")
  void advise_anySteadyLoad_settlesBelowTheLimit_withoutTurningBack() {
    for (double load = 0.05; load < 4.5; load += 0.35) {
      for (int first : List.of(1, 8)) {
        policy.restart();
        List<Integer> counts = new ArrayList<>(List.of(first));
        for (int step = 0; step < 60; step++) {
          int nodes = counts.get(step);
          region = region(nodes, 16);
          counts.add(play(ROUNDS_OUT, processor(Math.min(1, load / nodes))).advised());
        }

        assertThat(counts)
            .as("load %s", load)
            .isSortedAccordingTo(
                first == 1 ? Comparator.naturalOrder() : Comparator.reverseOrder());
        assertThat(load / counts.get(60)).as("load %s", load).isLessThan(0.751);
      }
    }
  }

  @Test
  void advise_tooFewPartitionsOrAtTheMaximum_namesTheLimit() {
    region = region(2, 4);
    assertThat(play(2 * ROUNDS_OUT, processor(1)))
        .satisfies(
            advice -> assertThat(advice.advised()).isEqualTo(2),
            advice ->
                assertThat(advice.reason()).endsWith("first run 'isochrone partition split'"));

    region = region(3, 16);
    policy =
        new ScalePolicy(
            new ScaleConfig(1, 2, Duration.ofMinutes(5), Duration.ofMinutes(30)),
            /* hasAutomaticSplits= */ false);
    assertThat(play(2 * ROUNDS_IN, processor(1)))
        .satisfies(
            advice -> assertThat(advice.advised()).isEqualTo(3),
            advice -> assertThat(advice.reason()).endsWith("scale.max-nodes allows no more"));
  }

  @Test
  void advise_silentNode_isNoReasonForFewer() {
    silent = Set.of(node(1));

    assertThat(play(10 * ROUNDS_IN, processor(0)))
        .isEqualTo(
            new Advice(
                new Zone("a"), List.of(node(0), node(1)), 2, "unchanged while n1 reports nothing"));
  }

  @Test
  void advise_drainedNodeThatHasStopped_doesNotCount() {
    leaving = Set.of(node(1));
    silent = leaving;

    assertThat(play(1, processor(0.1)))
        .isEqualTo(
            new Advice(
                new Zone("a"), List.of(node(0)), 1, "processor 10 %, disk 0 %, 0 queued writes"));
  }

  private Advice play(int rounds, NodeUsage ofEachNode) {
    Map<NodeId, NodeUsage> reports =
        Maps.asMap(Sets.difference(region.nodes().keySet(), silent), node -> ofEachNode);
    List<Advice> advice = List.of();
    for (int i = 0; i < rounds; i++) {
      advice = policy.advise(region, leaving, reports, Duration.ofSeconds(10L * round++).toNanos());
    }
    return advice.get(0);
  }

  private static NodeUsage processor(double fraction) {
    return new NodeUsage(fraction, 0, 1 << 30, Map.of(), /* awaitsPeers= */ false);
  }

  private static NodeId node(int number) {
    return new NodeId("n" + number);
  }

  /** The first node stores all partitions, in one log. */
  @Test
  void advise_whileLogsMove_followsOnlyFullDisks() {
    region =
        region.moving(new TreeMap<>(Map.of(0, new Move(1, List.of(node(0)), List.of(node(0))))));

    assertThat(play(2 * ROUNDS_OUT, processor(0.95)).advised()).isEqualTo(2);
    assertThat(
            play(ROUNDS_OUT + 1, new NodeUsage(0, 0, 20, Map.of(0, 80L), /* awaitsPeers= */ false))
                .advised())
        .isEqualTo(3);
  }

  private static RegionEntry region(int nodes, int partitions) {
    SortedMap<NodeId, NodeEntry> entries = new TreeMap<>();
    for (int number = 0; number < nodes; number++) {
      Endpoint at = new Endpoint(node(number), "localhost", 7400 + number);
      entries.put(at.node(), new NodeEntry(at.node(), new Zone("a"), at, at, Optional.empty()));
    }
    int slots = Slot.COUNT / partitions;
    List<PartitionEntry> sharing =
        IntStream.range(0, partitions)
            .mapToObj(id ->
                new PartitionEntry(
                    id,
                    List.of(new SlotRange(id * slots, (id + 1) * slots - 1)),
                    List.of(node(0)),
                    /* log= */ 0))
            .toList();
    return new RegionEntry(new Region("eu-west"), new Origin(1), new Layout(1, sharing), entries);
  }
}
