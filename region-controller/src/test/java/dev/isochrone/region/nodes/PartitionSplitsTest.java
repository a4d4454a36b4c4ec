package dev.isochrone.region.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.ReconcileSteps;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.RegionStateCodec;
import dev.isochrone.region.nodes.LayoutCommand.EndMove;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.traffic.NodeUsage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

public class PartitionSplitsTest {
  private static final SplitPartition FIRST = new SplitPartition(1, 1);

  private final RegionDirectoryState placed = LogMovesTest.placed();

  @Test
  void split_partitionOfSharedLog_givesHalfToAChildWithItsOwnLog() throws Exception {
    RegionDirectoryState state = placed.apply(FIRST).state();

    PartitionEntry child = partitions(state).get(2);
    assertThat(count(child)).isEqualTo(count(partitions(placed).get(1)) / 2);
    assertThat(List.of(child.parent(), child.log())).containsExactly(1, 2);
    assertThat(child.replicas()).isEqualTo(partitions(placed).get(1).replicas());
    assertThat(state.moves()).containsOnlyKeys(0, 2);
    assertThat(new RegionStateCodec().decode(new RegionStateCodec().encode(state)))
        .isEqualTo(state);
  }

  @Test
  void split_repeatedAtAnyTime_changesNothing() {
    RegionDirectoryState begun = placed.apply(FIRST).state();
    RegionDirectoryState later = ended(begun).apply(new SplitPartition(1, 2)).state();

    assertThat(begun.apply(FIRST)).isEqualTo(CommandResult.done(begun));
    assertThat(later.apply(FIRST)).isEqualTo(CommandResult.done(later));
    assertThat(PartitionSplits.find(begun, FIRST).map(PartitionSplit::hasEnded)).contains(false);
    assertThat(PartitionSplits.find(later, FIRST).map(PartitionSplit::hasEnded)).contains(true);
  }

  @Test
  void split_whileAnotherIsUnderWayOrByAnOlderLayout_isRefused() {
    RegionDirectoryState begun = placed.apply(FIRST).state();

    assertThat(refusal(begun, new SplitPartition(0, 2))).contains("splits or merges a partition");
    assertThat(refusal(ended(begun), new SplitPartition(0, 1))).contains("split meanwhile");
  }

  @Test
  void checkPublished_directoryFromBeforeAPublishedSplit_namesTheWayOut() {
    GlobalDirectoryState global = Places.allPlaced();
    RegionDirectoryState older = Places.placed(global, Places.EU);
    RegionDirectoryState split = older.apply(new SplitPartition(0, 1)).state();
    GlobalDirectoryState published =
        global
            .apply(ReconcileSteps.next(Places.EU, global, split).globalCommand().orElseThrow())
            .state();

    assertThat(split.checkPublished(global)).isEmpty();
    assertThat(split.checkPublished(published)).isEmpty();
    assertThat(older.checkPublished(published).orElseThrow().message())
        .contains("region forget eu-west --lost");
  }

  @Test
  void checkRoom_oneNodeHasAllLogsThatItsHeapHolds_refusesOnlyAFurtherSplit() {
    var node = partitions(placed).get(1).replicas().get(2);
    RegionDirectoryState state = ended(placed.apply(FIRST).state());
    SplitPartition second = new SplitPartition(1, 2);

    assertThat(PartitionSplits.checkRoom(state, second, Map.of(node, 2L)).orElseThrow().message())
        .contains(node + " has room for 2, and it has 2");
    assertThat(PartitionSplits.checkRoom(state, second, Map.of(node, 3L))).isEmpty();
    assertThat(PartitionSplits.checkRoom(state, second, Map.of(node, 0L))).isEmpty();
    assertThat(PartitionSplits.checkRoom(state, FIRST, Map.of(node, 2L))).isEmpty();
  }

  @Test
  void checkDisks_oneNodeLacksRoom_refusesOnlyANewSplitOrMerge() {
    var node = partitions(placed).get(1).replicas().get(2);
    Capacity tight =
        new Capacity(
            Map.of(
                node,
                new NodeUsage(
                    0,
                    0,
                    40 << 20,
                    Map.of(0, 70L << 20, 1, 100L << 20, 2, 60L << 20),
                    /* awaitsPeers= */ false)),
            List.of());
    RegionDirectoryState split = ended(placed.apply(FIRST).state());
    var merge = new LayoutCommand.MergePartition(2);

    assertThat(tight.checkDisks(placed, FIRST).orElseThrow().message())
        .contains("needs 51 MiB, but the disk of " + node + " has room for 40 MiB");
    assertThat(tight.checkDisks(placed, new SplitPartition(0, 1))).isEmpty();
    assertThat(tight.checkDisks(split, FIRST)).isEmpty();
    assertThat(tight.checkDisks(split, merge).orElseThrow().message()).contains("needs 61 MiB");
    assertThat(tight.checkDisks(split.apply(merge).state(), merge)).isEmpty();
  }

  @Test
  void split_singleSlot_isRefused() {
    RegionDirectoryState state = placed;
    long version = 1;
    for (; count(partitions(state).get(0)) > 1; version++) {
      state = ended(state.apply(new SplitPartition(0, version)).state());
    }

    assertThat(refusal(state, new SplitPartition(0, version))).contains("single slot");
  }

  public static RegionDirectoryState ended(RegionDirectoryState begun) {
    assertThat(begun.moves()).hasSize(2);
    RegionDirectoryState state = begun;
    for (int log : begun.moves().keySet()) {
      state = state.apply(new EndMove(log, begun.version())).state();
    }
    return state;
  }

  private static String refusal(RegionDirectoryState state, SplitPartition command) {
    return state.apply(command).refusal().map(Refusal::message).orElseThrow();
  }

  private static List<PartitionEntry> partitions(RegionDirectoryState state) {
    return state.layout().orElseThrow().partitions();
  }

  private static int count(PartitionEntry partition) {
    return partition.slots().stream().mapToInt(SlotRange::size).sum();
  }
}
