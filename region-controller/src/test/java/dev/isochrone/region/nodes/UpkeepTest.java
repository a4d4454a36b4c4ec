package dev.isochrone.region.nodes;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.nodes.LayoutCommand.EndMove;
import dev.isochrone.region.nodes.LayoutCommand.Register;
import dev.isochrone.region.nodes.LayoutCommand.RemoveNode;
import dev.isochrone.region.nodes.LayoutCommand.SetLeaving;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes a, b and c store two partitions with a common log; d is in the zone of a. */
class UpkeepTest {
  private static final NodeId A = Places.node(EU, 0).entry().id();
  private static final NodeId B = Places.node(EU, 1).entry().id();
  private static final NodeId C = Places.node(EU, 2).entry().id();
  private static final NodeId D = Places.node(EU, 3).entry().id();
  private static final Duration REPLACE_AFTER = Duration.ofMinutes(30);
  private static final StartMove REPLACE_A = new StartMove(0, List.of(B, C, D));

  private final RegionDirectoryState placed = LogMovesTest.placed();

  @Test
  void allNodesAnswer_nothingIsDone() {
    assertThat(upkeep(placed, Map.of())).isEqualTo(new Upkeep(Optional.empty(), List.of()));
  }

  @Test
  void silentNode_isReplacedAfterAWhile() {
    Upkeep waiting = upkeep(placed, Map.of(A, Duration.ofMinutes(5)));

    assertThat(waiting.step()).isEmpty();
    assertThat(waiting.notes())
        .containsExactly(A + " has been silent for 5 min and is replaced in 25 min by " + D.name());
    assertThat(upkeep(placed, Map.of(A, REPLACE_AFTER)).step()).contains(REPLACE_A);
  }

  @Test
  void replaceAfterZero_neverReplaces() {
    Upkeep upkeep =
        Upkeep.of(placed, presence(Map.of(A, Duration.ofDays(3)), placed), Duration.ZERO);

    assertThat(upkeep.step()).isEmpty();
    assertThat(upkeep.notes()).singleElement().asString().contains("isochrone node replace " + A);
  }

  /** One of three may be lost; two are probably only unreachable. */
  @Test
  void moreThanAThirdSilent_nothingIsReplaced() {
    Upkeep upkeep = upkeep(placed, Map.of(A, REPLACE_AFTER, B, REPLACE_AFTER));

    assertThat(upkeep.step()).isEmpty();
    assertThat(upkeep.notes())
        .singleElement()
        .asString()
        .contains("2 of 3 nodes", "none is replaced");
  }

  @Test
  void noNodeCanTakeOver_saysWhy() {
    Upkeep upkeep = upkeep(placed, Map.of(B, REPLACE_AFTER));

    assertThat(upkeep.step()).isEmpty();
    assertThat(upkeep.notes())
        .singleElement()
        .asString()
        .contains("can't be replaced", "Start one");
  }

  /** The new node may be lost as well, before it has the log. */
  @Test
  void silentTarget_getsASuccessorWhileTheLogMoves() {
    RegionDirectoryState moving = apply(apply(placed, new SetLeaving(A, true)), REPLACE_A);
    moving = apply(moving, new Register(Places.node(EU, 6))); // also in the zone of a

    Upkeep upkeep = upkeep(moving, Map.of(D, REPLACE_AFTER));

    assertThat(upkeep.step().orElseThrow()).isInstanceOf(StartMove.class);
    assertThat(((StartMove) upkeep.step().get()).to())
        .containsExactlyInAnyOrder(B, C, Places.node(EU, 6).entry().id());
  }

  @Test
  void replacedDisk_isForgottenOnceItsServerHasAnother() {
    RegionDirectoryState moved = apply(placed, REPLACE_A);
    moved = apply(moved, new EndMove(0, moved.version()));
    Map<NodeId, Duration> silent = Map.of(A, REPLACE_AFTER);
    assertThat(upkeep(moved, silent).step()).isEmpty();
    RegisteredNode second = Places.node(EU, 0, /* instance= */ 2);
    RegionDirectoryState withDisk =
        apply(
            moved,
            new Register(
                new RegisteredNode(
                    second.entry().named(DiskName.first(A).next().id()), second.instance())));

    assertThat(upkeep(withDisk, silent).step()).contains(new RemoveNode(A));
  }

  @Test
  void leavingNode_isEmptiedAndGetsNothing() {
    assertThat(upkeep(apply(placed, new SetLeaving(A, true)), Map.of()).step()).contains(REPLACE_A);
    RegionDirectoryState without = apply(placed, new SetLeaving(D, true));
    assertThat(upkeep(without, Map.of(A, REPLACE_AFTER)).step()).isEmpty();
  }

  private static Upkeep upkeep(RegionDirectoryState state, Map<NodeId, Duration> silent) {
    return Upkeep.of(state, presence(silent, state), REPLACE_AFTER);
  }

  private static Upkeep.Presence presence(
      Map<NodeId, Duration> silent, RegionDirectoryState state) {
    SortedMap<NodeId, Duration> silence = new TreeMap<>();
    state.nodes().keySet().forEach(node -> silence.put(node, Duration.ofSeconds(20)));
    silence.putAll(silent);
    return new Upkeep.Presence(silence, Duration.ofDays(1));
  }

  private static RegionDirectoryState apply(
      RegionDirectoryState state, RegionDirectoryCommand command) {
    CommandResult<RegionDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).as("%s", command).isEmpty();
    return result.state();
  }

  @Test
  void nineNodes_afterSevenSplits_haveOneLogEach() {
    RegionDirectoryState state = LogMovesTest.placed(1);
    int number = 0;
    for (int parent : List.of(0, 0, 1, 0, 1, 2, 3)) {
      state =
          apply(state, new LayoutCommand.Fork(new LayoutCommand.SplitPartition(parent, ++number)));
      state = apply(state, new EndMove(0, state.version()));
      state = apply(state, new EndMove(0, state.version()));
    }
    assertThat(state.layout().orElseThrow().sharing(0)).hasSize(8);

    assertThat(sizesOfLogsOnNineNodes(state)).containsExactlyInAnyOrder(3, 3, 2);
    assertThat(sizesOfLogsOnNineNodes(LogMovesTest.placed(6))).containsExactly(2, 2, 2);
  }

  private static List<Integer> sizesOfLogsOnNineNodes(RegionDirectoryState onThree) {
    RegionDirectoryState state = onThree;
    for (int i = 3; i < 9; i++) {
      state = apply(state, new Register(Places.node(EU, i)));
    }
    Layout layout = spread(state, new ArrayList<>()).layout().orElseThrow();
    List<PartitionEntry> logs =
        layout.partitions().stream().filter(each -> each.id() == each.log()).toList();
    assertThat(logs).flatMap(PartitionEntry::replicas).doesNotHaveDuplicates();
    return logs.stream().map(log -> layout.sharing(log.id()).size()).toList();
  }

  private static RegionDirectoryState spread(
      RegionDirectoryState before, List<RegionDirectoryCommand> steps) {
    RegionDirectoryState state = before;
    for (Upkeep next = upkeep(state, Map.of());
        next.step().isPresent();
        next = upkeep(state, Map.of())) {
      steps.add(next.step().get());
      state = apply(state, next.step().get());
      if (next.step().get() instanceof StartMove move) {
        state = apply(state, new EndMove(move.log(), state.version()));
        state = apply(state, LogMovesTest.recorded(state));
      }
    }
    return state;
  }

  /** Eight partitions share a log. It is divided, and each new node gets half of the partitions. */
  @Test
  void newNodes_getTheirShareWithFewMoves() {
    RegionDirectoryState state = LogMovesTest.placed(8);
    for (int i = 3; i < 6; i++) {
      state = apply(state, new Register(Places.node(EU, i)));
    }
    List<RegionDirectoryCommand> steps = new ArrayList<>();
    state = spread(state, steps);

    assertThat(steps).hasSize(4);
    assertThat(steps.get(0)).isInstanceOf(LayoutCommand.DivideLog.class);
    Map<NodeId, Integer> partitions = new TreeMap<>();
    state.layout().orElseThrow().partitions().stream()
        .flatMap(partition -> partition.replicas().stream())
        .forEach(node -> partitions.merge(node, 1, Integer::sum));
    assertThat(partitions).hasSize(6).values().containsOnly(4);
  }
}
