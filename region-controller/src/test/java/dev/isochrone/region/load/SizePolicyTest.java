package dev.isochrone.region.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.nodes.LogMovesTest;
import dev.isochrone.region.nodes.Upkeep;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets the policy and the upkeep act on a region directory, in rounds of ten seconds. The region
 * begins with one partition on three nodes, and its moves take no time.
 */
class SizePolicyTest {
  private static final long GIB = 1L << 30;
  private static final int ROUNDS_PER_HOUR = 360;

  private BalancePolicy policy = new BalancePolicy(config(/* maySplit= */ true));
  private RegionDirectoryState state = LogMovesTest.placed(1);
  private final List<BalancePolicy.Step> steps = new ArrayList<>();
  private List<String> notes = List.of();

  /** Spread evenly over the slots. */
  private long bytes;

  private long bytesInFirstSlot;
  private boolean awaitsPeers;
  private int round;

  @Test
  void partitions_dataGrowsAndShrinks_followIt() {
    bytes = GIB;
    play(2);
    assertThat(steps).isEmpty();

    bytes = 5 * GIB;
    play(3);
    assertThat(layout().partitions()).hasSize(4);

    bytes = GIB / 2;
    play(4);
    assertThat(layout().partitions()).hasSize(1);
    assertThat(steps).hasSize(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 6, 9, 15, 21})
  @Tag("full")
  void partitions_nodesAreAdded_evenOutTheDisksOfEachZone_andThenStay(int nodes) {
    bytes = 10 * GIB;
    for (int node = 3; node < nodes; node++) {
      apply(new LayoutCommand.Register(Places.node(Places.EU, node)));
    }

    play(3);
    steps.clear();
    play(24);

    assertThat(steps).isEmpty();
    assertThat(layout().partitions()).hasSizeLessThanOrEqualTo(3 * nodes);
    Map<Zone, LongSummaryStatistics> byZone =
        region().nodes().values().stream()
            .collect(
                Collectors.groupingBy(
                    NodeEntry::zone,
                    Collectors.summarizingLong(node ->
                        stored(node.id()).values().stream().mapToLong(Long::longValue).sum())));
    assertThat(byZone.values()).allMatch(disks -> disks.getMax() <= 1.2 * disks.getMin());
  }

  /** The shared log can't be divided, and its partitions are small enough to merge. */
  @Test
  @Tag("full")
  void partitions_smallOneWasSplitForAnEmptyNode_isNotMergedAgain() {
    state = LogMovesTest.placed(3);
    bytes = 150L << 20;
    apply(new LayoutCommand.Register(Places.node(Places.EU, 3)));

    play(24);

    assertThat(steps).isNotEmpty().allMatch(BalancePolicy.Split.class::isInstance);
  }

  @Test
  void partitions_littleDataOnManyNodes_stayOne() {
    bytes = GIB / 100;
    apply(new LayoutCommand.Register(Places.node(Places.EU, 3)));

    play(3);

    assertThat(steps).isEmpty();
  }

  @Test
  @Tag("full")
  void partitions_rowsThatNoSplitDivides_areSplitOnce() {
    bytesInFirstSlot = 10 * GIB;

    play(24);

    assertThat(steps).containsExactly(new BalancePolicy.Split(0, 1));
    assertThat(notes).anyMatch(note -> note.contains("A few partition keys"));
  }

  @Test
  void partitions_anotherRegionLagsOrSplitsAreOff_stayAndSayWhy() {
    bytes = 5 * GIB;
    awaitsPeers = true;
    play(1);
    assertThat(notes)
        .containsExactly(
            "partition 0 has 5120 MiB. That waits for a replica or another region to catch up");

    awaitsPeers = false;
    policy = new BalancePolicy(config(/* maySplit= */ false));
    play(1);

    assertThat(notes)
        .containsExactly("partition 0 has 5120 MiB. 'isochrone partition split' would help");
    assertThat(steps).isEmpty();
  }

  @Test
  void log_leaderIsStrained_isDividedInsteadOfSplitAgain() {
    take(new BalancePolicy.Split(0, 1));
    Set<NodeId> nodes = region().nodes().keySet();
    Map<NodeId, NodeLoad> loads = new HashMap<>(Maps.toMap(nodes, this::load));
    loads.put(
        layout().partition(0).replicas().get(0),
        new NodeLoad(
            List.of(
                new NodeLoad.PartitionLoad(0, 5_000, 1, new Slot(2_000), new Slot(6_000)),
                new NodeLoad.PartitionLoad(1, 5_000, 1, new Slot(10_000), new Slot(14_000))),
            Set.of(0)));
    Map<NodeId, NodeUsage> usages =
        Maps.toMap(nodes, node -> new NodeUsage(0.9, 0, 1L << 40, stored(node), awaitsPeers));

    assertThat(policy.decide(region(), loads, usages, 0).step()).isEmpty();
    assertThat(policy.decide(region(), loads, usages, Duration.ofHours(1).toNanos()).step())
        .contains(new BalancePolicy.Divide(0, new TreeSet<>(Set.of(1))));
  }

  private static BalanceConfig config(boolean maySplit) {
    return new BalanceConfig(Duration.ofMinutes(10), 1_000, maySplit, 2 * GIB);
  }

  private void play(int hours) {
    for (int end = round + hours * ROUNDS_PER_HOUR; round < end; round++) {
      apply(LogMovesTest.recorded(state));
      Upkeep.Presence presence = new Upkeep.Presence(new TreeMap<>(), Duration.ofHours(1));
      Upkeep.of(state, presence, Duration.ZERO).step().ifPresent(this::apply);
      Set<NodeId> nodes = region().nodes().keySet();
      BalancePolicy.Decision decision =
          policy.decide(
              region(),
              Maps.toMap(nodes, this::load),
              Maps.toMap(nodes, node -> new NodeUsage(0.1, 0, 1L << 40, stored(node), awaitsPeers)),
              Duration.ofSeconds(10L * round).toNanos());
      notes = decision.notes();
      decision.step().ifPresent(this::take);
    }
  }

  private void take(BalancePolicy.Step step) {
    steps.add(step);
    apply(
        step instanceof BalancePolicy.Split split
            ? new LayoutCommand.Fork(
                new LayoutCommand.SplitPartition(split.partition(), split.number()))
            : new LayoutCommand.MergePartition(((BalancePolicy.Merge) step).partition()));
  }

  /** Applies the command, and ends the moves that follow from it. */
  private void apply(RegionDirectoryCommand command) {
    CommandResult<RegionDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).as("%s", command).isEmpty();
    state = result.state();
    if (!state.moves().isEmpty()) {
      int log = state.moves().firstKey();
      apply(
          new LayoutCommand.EndMove(log, Objects.requireNonNull(state.moves().get(log)).version()));
    }
  }

  private NodeLoad load(NodeId node) {
    return new NodeLoad(
        List.of(),
        layout().partitions().stream()
            .filter(partition -> partition.replicas().get(0).equals(node))
            .map(PartitionEntry::log)
            .collect(Collectors.toSet()));
  }

  private Map<Integer, Long> stored(NodeId node) {
    return layout().partitions().stream()
        .filter(partition -> partition.replicas().contains(node))
        .collect(
            Collectors.toMap(
                PartitionEntry::id,
                partition ->
                    bytes / Slot.COUNT * SlotChanges.count(partition.slots())
                        + (partition.id() == 0 ? bytesInFirstSlot : 0)));
  }

  private RegionEntry region() {
    return state.entry().orElseThrow();
  }

  private Layout layout() {
    return state.layout().orElseThrow();
  }
}
