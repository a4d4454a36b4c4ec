package dev.isochrone.zone.idle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Suppliers;
import dev.isochrone.api.internal.v1.IdleNotices;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.idle.grpc.IdleWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates idle clusters in which each node leads one partition. A message takes 1 ms within a
 * region, and 75 ms between two.
 */
class NoticeRelayTest {
  private static final long START_MILLIS = 1_000_000;
  private static final int INTERVAL_MILLIS = 100;
  private static final int WAY_MILLIS = 75;
  private static final int SECONDS = 3;

  /** What HTTP/2 and gRPC add to a message. */
  private static final int FRAME_BYTES = 14;

  private record Event(long millis, long number, Runnable task) {}

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
  private final List<List<NodeId>> regions = new ArrayList<>();
  private final Map<NodeId, SimulatedNode> nodes = new LinkedHashMap<>();
  private final Set<NodeId> dead = new HashSet<>();
  private long now = START_MILLIS;
  private long eventCount;

  @BeforeEach
  void create300Nodes() {
    for (int i = 0; i < 300; i++) {
      if (i < 8) {
        regions.add(new ArrayList<>());
      }
      SimulatedNode node = new SimulatedNode(i % 8, i / 8);
      regions.get(i % 8).add(node.id);
      nodes.put(node.id, node);
    }
  }

  @Test
  @Tag("ci")
  void staleness_ofEveryPartitionOnEveryNode_staysBelow200MillisPlusTheWay() {
    run(1_000);

    for (int moment = 0; moment < 20; moment++) {
      run(7);
      assertFresh();
    }
  }

  @Test
  @Tag("ci")
  void staleness_rootsAndInnerNodesAreSuspected_isTheSameForTheOthers() {
    dead.addAll(regions.get(0).subList(0, 2));
    dead.add(regions.get(3).get(2));

    run(1_000);

    assertFresh();
  }

  @Test
  @Tag("ci")
  void traffic_ofTheBusiestNode_isAtMostTwiceThatAmong12WhichTellEachOther() {
    long direct = 2 * 11 * SECONDS * 1_000 / INTERVAL_MILLIS;
    int directBytes =
        FRAME_BYTES
            + IdleWire.toProto(nodes.values().iterator().next().notice()).getSerializedSize();

    run(SECONDS * 1_000);

    assertThat(nodes.values().stream().mapToLong(node -> node.messages).max().orElseThrow())
        .isBetween(1L, 2 * direct);
    assertThat(nodes.values().stream().mapToLong(node -> node.bytes).max().orElseThrow())
        .isBetween(1L, 2 * direct * directBytes);
  }

  @Test
  void notice_ofARecentWrite_extendsNoReplicaThatLacksIt() {
    SimulatedNode writer = Objects.requireNonNull(nodes.get(regions.get(1).get(30)));
    writer.lastChange = HlcTimestamp.of(now + 500, 0);
    HlcTimestamp before = HlcTimestamp.of(now + 400, 0);

    run(1_000);

    assertThat(nodes.values())
        .allSatisfy(reader -> {
          assertThat(reader.periods.extend(writer.partition, before)).isEqualTo(before);
          assertThat(reader.periods.extend(writer.partition, writer.lastChange))
              .isGreaterThan(writer.lastChange);
        });
  }

  private void assertFresh() {
    HlcTimestamp closed = HlcTimestamp.of(now - 600, 0);
    List<SimulatedNode> living =
        nodes.values().stream().filter(node -> !dead.contains(node.id)).toList();
    long stalest = 0;
    for (SimulatedNode reader : living) {
      for (SimulatedNode leader : living) {
        long staleness = now - reader.periods.extend(leader.partition, closed).millis();
        stalest = Math.max(stalest, staleness - reader.way(leader));
      }
    }
    assertThat(stalest).isLessThan(200);
  }

  private void run(int millis) {
    for (long end = now + millis; now < end; now++) {
      for (SimulatedNode node : nodes.values()) {
        boolean isTick = (now + 13L * node.partition.origin().number()) % INTERVAL_MILLIS == 0;
        if (isTick && !dead.contains(node.id) && node.tree().isRoot()) {
          node.relay.poll();
          node.after(Duration.ofMillis(INTERVAL_MILLIS / 2), node.relay::flush);
        }
      }
      while (!events.isEmpty() && events.element().millis() <= now) {
        events.remove().task().run();
      }
    }
  }

  private final class SimulatedNode implements NoticeRelay.Node {
    final NodeId id;
    final OriginPartition partition;
    final NoticeRelay relay;
    final IdlePeriods periods = new IdlePeriods();
    final Supplier<NoticeTree> tree;
    HlcTimestamp lastChange = HlcTimestamp.of(1, 0);
    long messages;
    long bytes;

    SimulatedNode(int region, int number) {
      this.id = new NodeId("region-" + region + "-" + (100 + number));
      this.partition = new OriginPartition(new Origin(region + 1), number);
      this.relay = new NoticeRelay(id, this);
      this.tree = Suppliers.memoize(() -> NoticeTree.of(id, regions, dead));
    }

    int way(SimulatedNode other) {
      return partition.origin().equals(other.partition.origin()) ? 1 : WAY_MILLIS;
    }

    IdleNotice notice() {
      return new IdleNotice(
          partition.origin(),
          HlcTimestamp.of(now, 0),
          new TreeMap<>(Map.of(partition.partition(), lastChange)));
    }

    @Override
    public NoticeTree tree() {
      return tree.get();
    }

    @Override
    public void send(NoticeRelay.Message message, List<NodeId> to) {
      IdleNotices encoded = IdleWire.toProto(message);
      for (NodeId each : to) {
        SimulatedNode receiver = Objects.requireNonNull(nodes.get(each));
        assertThat(dead).doesNotContain(each);
        for (SimulatedNode end : List.of(this, receiver)) {
          end.messages++;
          end.bytes += FRAME_BYTES + encoded.getSerializedSize();
        }
        after(
            Duration.ofMillis(way(receiver)),
            () -> receiver.relay.onMessage(IdleWire.message(encoded.getRelayed())));
      }
    }

    @Override
    public void take(IdleNotice notice) {
      periods.add(notice, HlcTimestamp.of(now, 0));
    }

    /** The confirmation of its leadership takes a round trip. */
    @Override
    public void announce() {
      IdleNotice notice = notice();
      after(Duration.ofMillis(2), () -> relay.gather(notice));
    }

    @Override
    public void after(Duration delay, Runnable task) {
      events.add(new Event(now + delay.toMillis(), eventCount++, task));
    }
  }
}
