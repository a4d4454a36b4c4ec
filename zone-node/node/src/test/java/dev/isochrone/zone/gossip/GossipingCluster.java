package dev.isochrone.zone.gossip;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.zone.gossip.FailureDetector.Probe;
import dev.isochrone.zone.gossip.grpc.GossipWire;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates the failure detectors of a cluster in eight regions, with a round trip of 150 ms
 * between them. Unlike TCP, its network never repeats a message that it has lost.
 */
final class GossipingCluster {
  private static final ClusterId CLUSTER = new ClusterId("0".repeat(32));
  private static final int REGIONS = 8;
  private static final double LOSS = 0.05;
  private static final long TIMEOUT_MILLIS = 2_000;

  private record Event(long atMillis, long number, Runnable action) {}

  final List<NodeId> nodes;
  private final Map<NodeId, FailureDetector> running = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::number));
  private final Random random;
  private BiPredicate<NodeId, NodeId> isCut = (from, to) -> false;
  private long now;
  private long scheduled;

  /** Of each node, sent and received. */
  final Map<NodeId, Long> messages = new HashMap<>();

  final Map<NodeId, Long> bytes = new HashMap<>();

  GossipingCluster(int size, long seed) {
    random = new Random(seed);
    nodes =
        IntStream.range(0, size)
            .mapToObj(i -> new NodeId(String.format(Locale.ROOT, "r%d-node%03d", i % REGIONS, i)))
            .toList();
    nodes.forEach(this::start);
  }

  /** Starts a node without any memory. */
  void start(NodeId node) {
    FailureDetector detector = new FailureDetector(node);
    detector.setMembers(Set.copyOf(nodes));
    running.put(node, detector);
    after(random.nextInt(500), () -> tick(node, detector));
  }

  void kill(NodeId node) {
    running.remove(node);
  }

  void cut(BiPredicate<NodeId, NodeId> links) {
    isCut = links;
  }

  static boolean isInRegion(NodeId node, int region) {
    return node.name().startsWith("r" + region);
  }

  /** The different lists of suspected nodes that the running nodes have. */
  Set<List<NodeId>> opinions() {
    return running.values().stream().map(FailureDetector::suspected).collect(Collectors.toSet());
  }

  void run(Duration time) {
    long end = now + time.toMillis();
    while (events.element().atMillis() <= end) {
      Event next = events.remove();
      now = next.atMillis();
      next.action().run();
    }
    now = end;
  }

  /**
   * Runs until all running nodes suspect exactly these, for ten minutes at most. Returns the time.
   */
  Duration runUntilSuspected(List<NodeId> expected) {
    long start = now;
    Set<List<NodeId>> agreed = Set.of(expected.stream().sorted().toList());
    while (!opinions().equals(agreed) && now - start < 600_000) {
      run(Duration.ofMillis(100));
    }
    return Duration.ofMillis(now - start);
  }

  private void tick(NodeId node, FailureDetector detector) {
    if (detector.equals(running.get(node))) {
      detector.tick().forEach(probe -> send(node, detector, probe, () -> {}));
      after(FailureDetector.TICK.toMillis(), () -> tick(node, detector));
    }
  }

  private void send(NodeId from, FailureDetector prober, Probe probe, Runnable onAlive) {
    long deadline = now + TIMEOUT_MILLIS;
    deliver(
        from,
        probe.to(),
        GossipWire.toProto(CLUSTER, from, probe).getSerializedSize(),
        receiver -> {
          Runnable answer =
              () -> {
                List<Rumour> rumours = receiver.answerTo(from);
                deliver(
                    probe.to(),
                    from,
                    GossipWire.toProto(rumours).getSerializedSize(),
                    current -> {
                      if (current.equals(prober) && now <= deadline) {
                        prober.onAnswer(probe, rumours);
                        onAlive.run();
                      }
                    });
              };
          receiver
              .onProbe(probe)
              .ifPresentOrElse(relayed -> send(probe.to(), receiver, relayed, answer), answer);
        });
  }

  private void deliver(NodeId from, NodeId to, int size, Consumer<FailureDetector> arrival) {
    for (NodeId end : List.of(from, to)) {
      messages.merge(end, 1L, Long::sum);
      bytes.merge(end, (long) size, Long::sum);
    }
    if (random.nextDouble() >= LOSS && !isCut.test(from, to)) {
      boolean isNear = from.name().regionMatches(0, to.name(), 0, 2);
      after(
          isNear ? 1 : 70 + random.nextInt(11),
          () -> Optional.ofNullable(running.get(to)).ifPresent(arrival));
    }
  }

  private void after(long millis, Runnable action) {
    events.add(new Event(now + millis, scheduled++, action));
  }
}
