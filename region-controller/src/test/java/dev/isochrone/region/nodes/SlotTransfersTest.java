package dev.isochrone.region.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.RegionStateCodec;
import dev.isochrone.region.nodes.LayoutCommand.CopyFirst;
import dev.isochrone.region.nodes.LayoutCommand.EndMove;
import dev.isochrone.region.nodes.LayoutCommand.MergePartition;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.PartitionMerge;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Splits and merges that copy first. Partition 1 shares log 0, and gets the child 2. */
class SlotTransfersTest {
  private static final SplitPartition SPLIT = new SplitPartition(1, 1);
  private static final MergePartition MERGE = new MergePartition(2);
  private static final List<NodeId> ELSEWHERE =
      Places.nodes(Places.EU, 4).stream().skip(1).map(NodeEntry::id).toList();

  private final RegionDirectoryState placed = LogMovesTest.placed();
  private final RegionDirectoryState copying = apply(placed, SPLIT);

  @Test
  void split_untilItsCopyEnds_keepsTheLayout_andThenEqualsOneWithoutACopy() throws FormatException {
    assertThat(copying.layout()).isEqualTo(placed.layout());
    assertThat(SlotChanges.findCopy(copying.moves())).contains(new Move.Transfer(1, 2));
    assertThat(apply(copying, SPLIT)).isEqualTo(copying);
    assertThat(new RegionStateCodec().decode(new RegionStateCodec().encode(copying)))
        .isEqualTo(copying);
    RegionDirectoryState direct = placed.apply(SPLIT).state();
    assertThat(PartitionSplits.find(copying, SPLIT))
        .isPresent()
        .isEqualTo(PartitionSplits.find(direct, SPLIT));

    RegionDirectoryState handingOver = end(copying, 0);

    assertThat(handingOver.layout()).isEqualTo(direct.layout());
    assertThat(handingOver.moves()).containsOnlyKeys(0, 2);
    assertThat(apply(handingOver, new EndMove(0, copying.version())))
        .as("a repeated report")
        .isEqualTo(handingOver);
  }

  @Test
  void merge_firstOfTwoForksInALog_leavesTheOtherALog() throws FormatException {
    RegionDirectoryState state = placed;
    for (int number = 1; number <= 2; number++) {
      state =
          end(
              end(state.apply(new LayoutCommand.Fork(new SplitPartition(1, number))).state(), 0),
              0);
    }
    assertThat(state.layout().orElseThrow().sharing(0)).hasSize(4);
    assertThat(new RegionStateCodec().decode(new RegionStateCodec().encode(state)))
        .isEqualTo(state);
    state = state.apply(new LayoutCommand.DivideLog(0, new TreeSet<>(List.of(2, 3)))).state();

    state = end(end(end(apply(state, MERGE), 2), 0), 0);

    assertThat(state.moves()).isEmpty();
    assertThat(state.layout().orElseThrow().partitions())
        .map(PartitionEntry::log)
        .containsExactly(0, 0, 3);
  }

  /** Nothing would remove the rows of a copy that was given up. */
  @Test
  void split_nodeIsReplacedDuringTheCopy_goesOn_andTheLogMovesAfterwards() {
    RegionDirectoryState replacing = copying.apply(new StartMove(0, ELSEWHERE)).state();

    RegionDirectoryState handingOver = end(replacing, 0);

    assertThat(handingOver.layout().orElseThrow().partitions()).hasSize(3);
    assertThat(handingOver.entry().orElseThrow().target(0)).isEqualTo(ELSEWHERE);
  }

  @Test
  void merge_childIsOnOtherNodes_copiesAfterItsMove() {
    RegionDirectoryState split = end(end(end(copying, 0), 0), 2);
    RegionDirectoryState apart = end(split.apply(new StartMove(2, ELSEWHERE)).state(), 2);

    RegionDirectoryState merging = end(apply(apart, MERGE), 2);

    assertThat(merging.layout()).isEqualTo(split.layout());
    assertThat(PartitionMerges.find(merging, MERGE).map(PartitionMerge::stage))
        .contains(PartitionMerge.Stage.COPYING);
    assertThat(end(merging, 0).layout().orElseThrow().partition(2).isMerging()).isTrue();
  }

  private static RegionDirectoryState end(RegionDirectoryState state, int log) {
    return apply(state, new EndMove(log, Objects.requireNonNull(state.moves().get(log)).version()));
  }

  private static RegionDirectoryState apply(RegionDirectoryState state, LayoutCommand command) {
    CommandResult<RegionDirectoryState> result = state.apply(new CopyFirst(command));
    assertThat(result.refusal()).isEmpty();
    return result.state();
  }
}
