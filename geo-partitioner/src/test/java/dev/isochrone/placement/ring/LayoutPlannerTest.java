package dev.isochrone.placement.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LayoutPlannerTest {
  @ForSeeds(300)
  void plan_randomNodes_givesFairSharesInDistinctZones(long seed) {
    RandomGenerator random = random(seed);
    List<NodeEntry> nodes = TestNodes.randomNodes(random);
    int partitions = 1 + random.nextInt(64);
    int replicas = 1 + random.nextInt(5);

    Layout layout = LayoutPlanner.plan(nodes, partitions, replicas);

    assertThat(layout.version()).isEqualTo(1);
    assertThat(layout.partitions()).hasSize(partitions);
    assertDistinctZones(layout, nodes, replicas);
    assertFairShares(layout, nodes, replicas, 2);
  }

  @ForSeeds(100)
  void plan_anyNodeOrder_givesSameLayout(long seed) {
    RandomGenerator random = random(seed);
    List<NodeEntry> nodes = TestNodes.randomNodes(random);
    List<NodeEntry> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, new Random(random.nextLong()));

    assertThat(LayoutPlanner.plan(shuffled, 16, 3)).isEqualTo(LayoutPlanner.plan(nodes, 16, 3));
  }

  @Test
  void plan_asManyZonesAsReplicas_differsByAtMostOne() {
    for (int perZone = 1; perZone <= 5; perZone++) {
      for (int partitions : new int[] {1, 3, 7, 64}) {
        List<NodeEntry> nodes = TestNodes.even(3, perZone);
        SortedMap<NodeId, Integer> loads =
            TestNodes.loads(LayoutPlanner.plan(nodes, partitions, 3));

        for (NodeEntry node : nodes) {
          assertThat(loads.getOrDefault(node.id(), 0))
              .isBetween(partitions / perZone, (partitions + perZone - 1) / perZone);
        }
      }
    }
  }

  @Test
  void plan_distributesSlotsEvenly() {
    for (int partitions : new int[] {1, 2, 3, 7, 100, 1_000, LayoutPlanner.PARTITIONS_MAX}) {
      IntSummaryStatistics sizes =
          LayoutPlanner.plan(TestNodes.even(3, 1), partitions, 3).partitions().stream()
              .flatMap(partition -> partition.slots().stream())
              .mapToInt(SlotRange::size)
              .summaryStatistics();

      assertThat(sizes.getCount()).isEqualTo(partitions);
      assertThat(sizes.getSum()).isEqualTo(Slot.COUNT);
      assertThat(sizes.getMax() - sizes.getMin()).isLessThanOrEqualTo(1);
    }
  }

  @ForSeeds(100)
  void shareLogs_partitionsOnSameNodes_haveOneLog(long seed) {
    RandomGenerator random = random(seed);
    Layout layout =
        LayoutPlanner.shareLogs(
            LayoutPlanner.plan(TestNodes.randomNodes(random), 1 + random.nextInt(64), 3));

    Map<List<NodeId>, List<PartitionEntry>> byNodes =
        layout.partitions().stream().collect(Collectors.groupingBy(PartitionEntry::replicas));
    assertThat(byNodes.values())
        .allSatisfy(
            together -> assertThat(layout.sharing(together.get(0).id())).isEqualTo(together));
  }

  @Test
  void plan_invalidArguments_areRejected() {
    List<NodeEntry> nodes = TestNodes.even(3, 1);

    assertThatIllegalArgumentException().isThrownBy(() -> LayoutPlanner.plan(List.of(), 1, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> LayoutPlanner.plan(nodes, 0, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LayoutPlanner.plan(nodes, LayoutPlanner.PARTITIONS_MAX + 1, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> LayoutPlanner.plan(nodes, 1, 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LayoutPlanner.plan(nodes, 1, LayoutPlanner.REPLICAS_MAX + 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LayoutPlanner.plan(List.of(nodes.get(0), nodes.get(0)), 1, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> TestNodes.node("n", "z", 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TestNodes.node("n", "z", NodeEntry.WEIGHT_MAX + 1));
  }

  private static void assertDistinctZones(
      Layout layout, Collection<NodeEntry> nodes, int replicas) {
    Map<NodeId, Zone> zones = new HashMap<>();
    nodes.forEach(node -> zones.put(node.id(), node.zone()));
    int zoneCount = Set.copyOf(zones.values()).size();
    for (PartitionEntry partition : layout.partitions()) {
      assertThat(partition.replicas()).hasSize(Math.min(replicas, zoneCount));
      assertThat(partition.replicas().stream().map(zones::get)).doesNotHaveDuplicates();
    }
  }

  private static void assertFairShares(
      Layout layout, Collection<NodeEntry> nodes, int replicas, double within) {
    SortedMap<NodeId, Integer> loads = TestNodes.loads(layout);
    TestNodes.shares(nodes, layout.partitions().size(), replicas)
        .forEach((node, share) ->
            assertThat(loads.getOrDefault(node, 0) - share)
                .as("%s holds %s of a share of %s", node, loads.get(node), share)
                .isBetween(-within, within));
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
