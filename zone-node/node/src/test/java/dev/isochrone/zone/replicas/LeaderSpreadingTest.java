package dev.isochrone.zone.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.replicas.LeaderSpreading.Transfer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class LeaderSpreadingTest {
  private static final List<NodeId> NODES =
      List.of("a", "b", "c", "d", "e").stream().map(NodeId::new).toList();

  private final AtomicLong nanos = new AtomicLong();

  /** Wherever the leaders are at first, the nodes reach and keep a spread without talking. */
  @ForSeeds(100)
  void next_anyLeaders_areSpread(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Layout layout = layout(random, random.nextInt(1, 12));
    Map<Integer, NodeId> leaders = new HashMap<>();
    layout.partitions().forEach(log -> leaders.put(log.id(), pick(random, log.replicas())));
    Map<NodeId, LeaderSpreading> nodes = new HashMap<>();
    NODES.forEach(node -> nodes.put(node, new LeaderSpreading(node, nanos::get)));

    for (int round = 0; round < 3 * layout.partitions().size(); round++) {
      nodes.forEach((node, spreading) ->
          spreading
              .next(layout, led(layout, leaders, node))
              .ifPresent(transfer -> leaders.put(transfer.log(), transfer.to())));
      nanos.addAndGet(LeaderSpreading.CALM.toNanos());
    }

    Map<Integer, NodeId> plan = LeaderSpreading.plan(layout);
    assertThat(largestShare(leaders)).isLessThanOrEqualTo(largestShare(plan));
    nodes.forEach((node, spreading) ->
        assertThat(spreading.next(layout, led(layout, leaders, node))).isEmpty());
  }

  @Test
  void next_waitsForCalmAndForTheOtherNode() {
    PartitionEntry first = partition(0, new SlotRange(0, 8_191), NODES.subList(0, 3));
    PartitionEntry second = partition(1, new SlotRange(8_192, 16_383), NODES.subList(0, 3));
    Layout layout = new Layout(1, List.of(first, second));
    LeaderSpreading spreading = new LeaderSpreading(NODES.get(0), nanos::get);
    Set<NodeId> others = Set.of(NODES.get(1), NODES.get(2));
    SortedMap<Integer, Set<NodeId>> both = new TreeMap<>(Map.of(0, others, 1, others));
    SortedMap<Integer, Set<NodeId>> alone =
        new TreeMap<>(Map.of(0, others, 1, Set.of(NODES.get(2))));

    assertThat(spreading.next(layout, both)).isEmpty();
    nanos.addAndGet(LeaderSpreading.CALM.toNanos());
    assertThat(spreading.next(layout, alone)).as("the other node is away").isEmpty();
    assertThat(spreading.next(layout, both)).isEqualTo(Optional.of(new Transfer(1, NODES.get(1))));
    nanos.addAndGet(LeaderSpreading.CALM.toNanos());
    assertThat(spreading.next(layout, both)).as("it came back").isEmpty();
  }

  private static int largestShare(Map<Integer, NodeId> leaders) {
    return NODES.stream()
        .mapToInt(node -> Collections.frequency(leaders.values(), node))
        .max()
        .orElseThrow();
  }

  private static SortedMap<Integer, Set<NodeId>> led(
      Layout layout, Map<Integer, NodeId> leaders, NodeId node) {
    SortedMap<Integer, Set<NodeId>> led = new TreeMap<>();
    for (PartitionEntry log : layout.partitions()) {
      if (node.equals(leaders.get(log.id()))) {
        Set<NodeId> others = new TreeSet<>(log.replicas());
        others.remove(node);
        led.put(log.id(), others);
      }
    }
    return led;
  }

  private static Layout layout(RandomGenerator random, int logs) {
    List<PartitionEntry> partitions = new ArrayList<>();
    for (int i = 0; i < logs; i++) {
      List<NodeId> replicas = new ArrayList<>(NODES);
      while (replicas.size() > 3) {
        replicas.remove(random.nextInt(replicas.size()));
      }
      int last = i == logs - 1 ? 16_383 : 100 * i + 99;
      partitions.add(partition(i, new SlotRange(100 * i, last), replicas));
    }
    return new Layout(1, partitions);
  }

  private static PartitionEntry partition(int id, SlotRange slots, List<NodeId> replicas) {
    return new PartitionEntry(id, List.of(slots), replicas);
  }

  private static NodeId pick(RandomGenerator random, List<NodeId> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
