package dev.isochrone.region.directory;

import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.testing.ForSeeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class RegionDirectoryStateTest {
  private static final RegionTopology THREE = new RegionTopology(2, 3, 3);

  @ForSeeds(300)
  void apply_keepsInvariants(long seed) {
    AnyCommands any = new AnyCommands(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
    RegionDirectoryState state = RegionDirectoryState.EMPTY;
    Map<NodeId, RegisteredNode> nodes = new HashMap<>();

    Map<NodeId, InstanceId> disks = new HashMap<>();
    List<PartitionEntry> placed = List.of();

    for (int i = 0; i < 60; i++) {
      RegionDirectoryCommand command = any.region(EU);
      RegionDirectoryState before = state;
      CommandResult<RegionDirectoryState> reply = before.apply(command);
      state = reply.state();

      if (command instanceof LayoutCommand.RecordLogs) {
        assertThat(state.version()).as("clients see no change").isEqualTo(before.version());
        requireNoLogShrinks(before, state);
        continue;
      }
      boolean changed = !state.equals(before);
      assertThat(state.version()).isEqualTo(before.version() + (changed ? 1 : 0));
      assertThat(state.apply(command).state()).as("%s again", command).isSameAs(state);
      assertThat(changed && state.apply(command).refusal().isPresent()).isFalse();
      if (command instanceof LayoutCommand.Register register && before.binding().isPresent()) {
        NodeId id = register.node().entry().id();
        InstanceId first = disks.computeIfAbsent(id, name -> register.node().instance());
        boolean own = first.equals(register.node().instance());
        assertThat(reply.refusal().isEmpty()).as("%s", command).isEqualTo(own);
        if (own) {
          nodes.put(id, register.node());
        }
      }
      if (command instanceof LayoutCommand.RemoveNode remove && changed) {
        nodes.remove(remove.node());
      }
      boolean canMove = placed.isEmpty() || command instanceof LayoutCommand.EndMove;
      placed = canMove ? partitions(state) : placed;
      assertThat(partitions(state)).as("placed once").isEqualTo(placed);
      assertThat(state.nodes()).isEqualTo(nodes);
      requireZonesApart(state);
      assertThat(state.entry().isPresent()).as("valid").isEqualTo(state.layout().isPresent());
    }
  }

  private static void requireNoLogShrinks(RegionDirectoryState before, RegionDirectoryState after) {
    for (var node : before.logs().entrySet()) {
      SortedMap<Integer, LogPosition> logs =
          Objects.requireNonNull(after.logs().get(node.getKey()));
      node.getValue()
          .forEach((partition, position) ->
              assertThat(Objects.requireNonNull(logs.get(partition)).index())
                  .isGreaterThanOrEqualTo(position.index()));
    }
  }

  private static List<PartitionEntry> partitions(RegionDirectoryState state) {
    return state.layout().map(layout -> layout.partitions()).orElse(List.of());
  }

  private static void requireZonesApart(RegionDirectoryState state) {
    for (PartitionEntry partition : partitions(state)) {
      Set<Zone> zones = new HashSet<>();
      partition.replicas().forEach(node -> assertThat(zones.add(zone(state, node))).isTrue());
    }
  }

  private static Zone zone(RegionDirectoryState state, NodeId node) {
    return Objects.requireNonNull(state.nodes().get(node)).entry().zone();
  }

  @Test
  void register_differentDisk_isRefused() {
    RegionDirectoryState state = withThreeNodes();
    RegisteredNode wiped = Places.node(EU, 1, /* instance= */ 2);

    CommandResult<RegionDirectoryState> reply = state.apply(new LayoutCommand.Register(wiped));

    assertThat(reply.state()).isSameAs(state);
    Refusal refusal = reply.refusal().orElseThrow();
    assertThat(refusal.code()).isEqualTo(RefusalCode.WRONG_CLUSTER);
    assertThat(refusal.message())
        .contains(Places.node(EU, 1).instance().hex())
        .contains(wiped.instance().hex());
  }

  @Test
  void checkLogs_diskThatLacksRecordedEntry_isRefused() {
    NodeId node = new NodeId("eu-west-1");
    RegionDirectoryState state =
        place(withThreeNodes())
            .apply(recordLogs(node, Map.of(0, new LogPosition(3, 70), 1, new LogPosition(2, 9))))
            .state();

    for (Map<Integer, LogPosition> older :
        List.of(
            Map.of(0, new LogPosition(3, 69), 1, new LogPosition(2, 9)),
            Map.of(0, new LogPosition(2, 80), 1, new LogPosition(2, 9)), // 70 to 80 were replaced
            Map.of(0, new LogPosition(3, 70)),
            Map.<Integer, LogPosition>of())) {
      Refusal refusal = state.checkLogs(node, new TreeMap<>(older)).orElseThrow();
      assertThat(refusal.code()).isEqualTo(RefusalCode.WRONG_CLUSTER);
      assertThat(refusal.message()).contains("eu-west-1", "older copy", "had reached");
    }
    Map<Integer, LogPosition> newer = Map.of(0, new LogPosition(4, 71), 1, new LogPosition(2, 9));
    assertThat(state.checkLogs(node, new TreeMap<>(newer))).isEmpty();
    assertThat(state.checkLogs(new NodeId("eu-west-0"), new TreeMap<>())).isEmpty();
  }

  @Test
  void recordLogs_unknownNodeOrPartition_isIgnored() {
    RegionDirectoryState state = place(withThreeNodes());

    for (LayoutCommand.RecordLogs command :
        List.of(
            recordLogs(new NodeId("nobody"), Map.of(0, new LogPosition(1, 5))),
            recordLogs(new NodeId("eu-west-0"), Map.of(2, new LogPosition(1, 5))))) {
      assertThat(state.apply(command).state()).isSameAs(state);
    }
  }

  private static LayoutCommand.RecordLogs recordLogs(NodeId node, Map<Integer, LogPosition> logs) {
    return new LayoutCommand.RecordLogs(new TreeMap<>(Map.of(node, new TreeMap<>(logs))));
  }

  @Test
  void register_zoneChange_isRefusedOnceReplicasArePlaced() {
    RegionDirectoryState state = withThreeNodes();
    RegisteredNode old = Places.node(EU, 1);
    NodeEntry entry = old.entry();
    RegisteredNode elsewhere =
        new RegisteredNode(
            new NodeEntry(
                entry.id(), new Zone("z"), entry.client(), entry.internal(), entry.raft()),
            old.instance());

    assertThat(state.apply(new LayoutCommand.Register(elsewhere)).refusal()).isEmpty();
    assertThat(place(state).apply(new LayoutCommand.Register(elsewhere)).refusal()).isPresent();
    RegisteredNode heavier = new RegisteredNode(entry.weighing(2), old.instance());
    assertThat(place(state).apply(new LayoutCommand.Register(heavier)).refusal()).isEmpty();
  }

  @Test
  void place_sharedZoneOrUnknownNode_isRefused() {
    RegionDirectoryState state = withThreeNodes();
    state = state.apply(new LayoutCommand.Register(Places.node(EU, 3))).state();
    List<NodeId> sameZone =
        List.of(new NodeId("eu-west-0"), new NodeId("eu-west-1"), new NodeId("eu-west-3"));
    List<NodeId> unknownNode =
        List.of(new NodeId("eu-west-0"), new NodeId("eu-west-1"), new NodeId("nobody"));

    for (List<NodeId> replicas : List.of(sameZone, unknownNode)) {
      RegionDirectoryCommand regionDirectoryCommand =
          new RegionDirectoryCommand.Place(
              List.of(
                  new PartitionEntry(0, List.of(new SlotRange(0, 99)), replicas),
                  new PartitionEntry(1, List.of(new SlotRange(100, 16_383)), replicas)));
      assertThat(state.apply(regionDirectoryCommand).refusal()).isPresent();
    }
  }

  @Test
  void place_missingSlots_isRefused() {
    RegionDirectoryState state = withThreeNodes();
    List<NodeId> replicas = List.copyOf(state.nodes().keySet());

    RegionDirectoryCommand regionDirectoryCommand =
        new RegionDirectoryCommand.Place(
            List.of(
                new PartitionEntry(0, List.of(new SlotRange(0, 99)), replicas),
                new PartitionEntry(1, List.of(new SlotRange(101, 16_383)), replicas)));

    assertThat(state.apply(regionDirectoryCommand).refusal().orElseThrow().message())
        .contains("100");
  }

  @Test
  void bind_anotherClusterOrRegion_isRefused() {
    RegionDirectoryState state = withThreeNodes();

    for (RegionBinding other :
        List.of(binding(US, 1, RegionRole.DATA), binding(EU, 2, RegionRole.DATA))) {
      Refusal refusal = state.apply(new RegionDirectoryCommand.Bind(other)).refusal().orElseThrow();
      assertThat(refusal.code()).isEqualTo(RefusalCode.WRONG_CLUSTER);
    }
  }

  @Test
  void register_witnessRegion_isRefused() {
    RegionDirectoryState state =
        RegionDirectoryState.EMPTY
            .apply(new RegionDirectoryCommand.Bind(binding(EU, 1, RegionRole.WITNESS)))
            .state();

    assertThat(state.apply(new LayoutCommand.Register(Places.node(EU, 0))).refusal()).isPresent();
  }

  @Test
  void published_omitsRaftEndpoints() {
    RegionDirectoryState state = place(withThreeNodes());

    assertThat(state.published().orElseThrow().nodes().values())
        .hasSize(3)
        .allSatisfy(node -> assertThat(node.raft()).isEmpty());
    assertThat(state.entry().orElseThrow().nodes().values())
        .allSatisfy(node -> assertThat(node.raft()).isPresent());
  }

  private static RegionDirectoryState withThreeNodes() {
    RegionDirectoryState state =
        RegionDirectoryState.EMPTY
            .apply(new RegionDirectoryCommand.Bind(binding(EU, 1, RegionRole.DATA)))
            .state();
    for (int i = 0; i < 3; i++) {
      state = state.apply(new LayoutCommand.Register(Places.node(EU, i))).state();
    }
    return state;
  }

  private static RegionDirectoryState place(RegionDirectoryState state) {
    List<PartitionEntry> plan = LayoutPlanner.plan(Places.nodes(EU, 3), 2, 3).partitions();
    CommandResult<RegionDirectoryState> reply = state.apply(new RegionDirectoryCommand.Place(plan));
    assertThat(reply.refusal()).isEmpty();
    return reply.state();
  }

  private static RegionBinding binding(Region region, int origin, RegionRole role) {
    return new RegionBinding(Places.CLUSTER.id(), region, new Origin(origin), role, THREE);
  }
}
