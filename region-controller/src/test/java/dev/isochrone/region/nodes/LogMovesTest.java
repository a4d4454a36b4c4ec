package dev.isochrone.region.nodes;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionBinding;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.nodes.LayoutCommand.DivideLog;
import dev.isochrone.region.nodes.LayoutCommand.EndMove;
import dev.isochrone.region.nodes.LayoutCommand.RemoveNode;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.wire.cluster.ReplicaMove;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Nodes 0, 1 and 2 store two partitions with a common log; node 3 is in the zone of node 0. */
public class LogMovesTest {
  private static final NodeId A = node(0);
  private static final NodeId B = node(1);
  private static final NodeId C = node(2);
  private static final NodeId D = node(3);

  private final RegionDirectoryState placed = placed();

  private static NodeId node(int i) {
    return Places.node(EU, i).entry().id();
  }

  @Test
  void move_untilItsEnd_keepsReplicas() {
    RegionDirectoryState moving = apply(placed, new StartMove(0, List.of(B, C, D)));

    assertThat(replicas(moving)).containsExactly(A, B, C);
    assertThat(moving.entry().orElseThrow().hosts(0)).containsExactly(A, B, C, D);

    RegionDirectoryState moved = apply(moving, new EndMove(0, moving.version()));

    assertThat(replicas(moved)).containsExactly(B, C, D);
    assertThat(moved.moves()).isEmpty();
    assertThat(moved.layout().orElseThrow().version()).isEqualTo(1);
  }

  /** A report of the first move must not end the third, whose target is the same. */
  @Test
  void endMove_ofEarlierMove_isIgnored() {
    RegionDirectoryState first = apply(placed, new StartMove(0, List.of(B, C, D)));
    RegionDirectoryState back = apply(first, new StartMove(0, List.of(A, B, C)));
    RegionDirectoryState third = apply(back, new StartMove(0, List.of(B, C, D)));

    assertThat(apply(third, new EndMove(0, first.version()))).isSameAs(third);
    assertThat(back.entry().orElseThrow().hosts(0)).as("D may be a member").contains(D);
  }

  /** They delete their logs. Expecting these would refuse the node at its next start. */
  @Test
  void endMove_formerNode_isExpectedToHaveNoLog() {
    RegionDirectoryState moving = apply(placed, new StartMove(0, List.of(B, C, D)));
    RegionDirectoryState moved = apply(moving, new EndMove(0, moving.version()));

    assertThat(moved.checkLogs(A, new TreeMap<>())).isEmpty();
    assertThat(moved.checkLogs(B, new TreeMap<>())).isPresent();
  }

  /** Such a node would confirm strong reads without the new member. */
  @Test
  void startMove_nodeOfFirstRelease_isRefused() {
    RegionDirectoryState old =
        new RegionDirectoryState(
            placed.version(),
            placed.binding(),
            placed.nodes(),
            placed.layout(),
            new TreeMap<>(Map.of(B, new TreeMap<>())),
            placed.moves(),
            placed.leaving(),
            placed.former(),
            Optional.empty());

    CommandResult<RegionDirectoryState> result = old.apply(new StartMove(0, List.of(B, C, D)));

    assertThat(result.refusal().orElseThrow().message()).contains(C.name(), "Upgrade");
  }

  @Test
  void startMove_twoNodesOfOneZoneOrUnknownLog_isRefused() {
    for (StartMove invalid :
        List.of(
            new StartMove(0, List.of(A, B, D)),
            new StartMove(0, List.of(B, C)),
            new StartMove(1, List.of(B, C, D)),
            new StartMove(7, List.of(B, C, D)))) {
      assertThat(placed.apply(invalid).refusal()).as("%s", invalid).isPresent();
    }
  }

  /** A log with a single partition would have another format. */
  @Test
  void divide_keepsAtLeastTwoPartitionsPerLog() {
    RegionDirectoryState eight = placed(8);
    for (Set<Integer> invalid : List.of(Set.of(7), Set.of(0, 1), Set.of(1, 2, 3, 4, 5, 6, 7))) {
      assertThat(eight.apply(new DivideLog(0, new TreeSet<>(invalid))).refusal()).isPresent();
    }
    DivideLog divide = new DivideLog(0, new TreeSet<>(Set.of(5, 7)));

    RegionDirectoryState divided = apply(eight, divide);

    assertThat(divided.layout().orElseThrow().sharing(5))
        .extracting(p -> p.id())
        .containsExactly(5, 7);
    assertThat(apply(divided, divide)).isSameAs(divided);
    assertThat(apply(divided, new StartMove(5, List.of(A, B, C)))).isSameAs(divided);
  }

  @Test
  void replace_lostNode_movesItsLogsToNodeOfItsZone() {
    Outcome<List<StartMove>> plan = NodeReplacement.plan(placed, A, Optional.empty(), Set.of());

    assertThat(plan).isEqualTo(Outcome.done(List.of(new StartMove(0, List.of(B, C, D)))));
    RegionDirectoryState moving = apply(placed, new StartMove(0, List.of(B, C, D)));
    assertThat(NodeReplacement.plan(moving, A, Optional.empty(), Set.of()))
        .isEqualTo(Outcome.done(List.of()));
    assertThat(NodeReplacement.remaining(moving, A))
        .extracting(ReplicaMove::partitions)
        .containsExactly(new TreeSet<>(List.of(0, 1)));
    RegionDirectoryState moved = apply(moving, new EndMove(0, moving.version()));
    assertThat(NodeReplacement.remaining(moved, A)).isEmpty();
  }

  @Test
  void replace_noNodeInFreeZone_saysWhatToStart() {
    Outcome<List<StartMove>> plan = NodeReplacement.plan(placed, B, Optional.empty(), Set.of());

    assertThat(plan.<String>fold(moves -> "", Refusal::message))
        .contains("partition 0", "[a, c]", "Start one there")
        .as("exit code 2 means that a repetition does not help")
        .doesNotContain("try again");
  }

  @Test
  void removeNode_onlyOnceItStoresNothing() {
    assertThat(placed.apply(new RemoveNode(A)).refusal().orElseThrow().message())
        .contains("isochrone node drain " + A);
    RegionDirectoryState moving = apply(placed, new StartMove(0, List.of(B, C, D)));
    assertThat(moving.apply(new RemoveNode(A)).refusal()).isPresent();
    assertThat(moving.apply(new RemoveNode(D)).refusal()).isPresent();

    RegionDirectoryState moved = apply(moving, new EndMove(0, moving.version()));

    RegionDirectoryState removed = apply(moved, new RemoveNode(A));
    assertThat(removed.nodes()).containsOnlyKeys(B, C, D);
    assertThat(apply(removed, new LayoutCommand.Register(Places.node(EU, 0))).nodes())
        .as("with its own disk it may return")
        .containsKey(A);
    assertThat(
            removed
                .apply(new LayoutCommand.Register(Places.node(EU, 0, /* instance= */ 2)))
                .refusal())
        .as("another disk must not get its name")
        .isPresent();
  }

  private static RegionDirectoryState apply(
      RegionDirectoryState state, RegionDirectoryCommand command) {
    CommandResult<RegionDirectoryState> result = state.apply(command);
    assertThat(result.refusal()).as("%s", command).isEmpty();
    return result.state();
  }

  private static List<NodeId> replicas(RegionDirectoryState state) {
    List<PartitionEntry> partitions = state.layout().orElseThrow().partitions();
    assertThat(partitions.get(1).replicas()).isEqualTo(partitions.get(0).replicas());
    return partitions.get(0).replicas();
  }

  /** Nodes 0, 1 and 2 store two partitions with a common log; node 3 is in the zone of node 0. */
  public static RegionDirectoryState placed() {
    return apply(placed(2), new LayoutCommand.Register(Places.node(EU, 3)));
  }

  /** Nodes 0, 1 and 2 store so many partitions with a common log. */
  public static RegionDirectoryState placed(int partitions) {
    RegionDirectoryState state =
        apply(
            RegionDirectoryState.EMPTY,
            new RegionDirectoryCommand.Bind(
                new RegionBinding(
                    Places.CLUSTER.id(),
                    EU,
                    new Origin(1),
                    RegionRole.DATA,
                    new RegionTopology(partitions, 3, 3))));
    for (int i = 0; i < 3; i++) {
      state = apply(state, new LayoutCommand.Register(Places.node(EU, i)));
    }
    state =
        apply(
            state,
            new RegionDirectoryCommand.Place(
                LayoutPlanner.shareLogs(LayoutPlanner.plan(Places.nodes(EU, 3), partitions, 3))
                    .partitions()));
    return apply(state, recorded(state));
  }

  /** The reports of all nodes with partitions. */
  public static RegionDirectoryCommand recorded(RegionDirectoryState state) {
    TreeMap<NodeId, SortedMap<Integer, LogPosition>> logs = new TreeMap<>();
    for (PartitionEntry partition : state.layout().orElseThrow().partitions()) {
      partition
          .replicas()
          .forEach(node ->
              logs.computeIfAbsent(node, any -> new TreeMap<>())
                  .put(partition.id(), new LogPosition(1, 9)));
    }
    return new LayoutCommand.RecordLogs(logs);
  }
}
