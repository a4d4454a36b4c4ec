package dev.isochrone.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSender;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.ModelInbox;
import dev.isochrone.replication.ModelOutbox;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.PeerAckListener;
import dev.isochrone.replication.driver.LinkDependencies;
import dev.isochrone.replication.driver.LinkListener;
import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.replication.driver.LinkSet;
import dev.isochrone.replication.driver.LinkStatus;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Links from one partition to a region with two nodes, with real threads and streams. */
class LinksOverGrpcTest implements LinkLoop {
  private static final Origin SENDING = new Origin(1);
  private static final Peer PEER = new Peer(new Region("us-east"), new Origin(2));
  private static final LinkSource SOURCE =
      new LinkSource(
          ReceivingNode.CLUSTER,
          new Region("eu-west"),
          new ChangeBatch.Source(new OriginPartition(SENDING, 0), 1, 1),
          FeatureLevels.SUPPORTED);
  private static final LinkConfig CONFIG =
      new LinkConfig(
          1000,
          8,
          64,
          Duration.ofHours(1),
          new LinkConfig.Retry(Duration.ofMillis(1), Duration.ofMillis(20)));

  private final ModelOutbox outbox = new ModelOutbox(SENDING);
  private final ModelInbox inbox = new ModelInbox(outbox);
  private final StreamBreaker network = new StreamBreaker(1);
  private final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong rawSent = new AtomicLong();
  private final AtomicLong wireSent = new AtomicLong();
  private final ScheduledThreadPoolExecutor loop =
      new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean mayShare = true;
  private ReceivingNode first;
  private ReceivingNode second;

  @BeforeEach
  void startNodes() throws IOException {
    first = new ReceivingNode(new NodeId("first"), PEER, inbox, network);
    second = new ReceivingNode(new NodeId("second"), PEER, inbox, network);
    setLeader(first);
  }

  @AfterEach
  void stopNodes() {
    loop.shutdownNow();
    first.close();
    second.close();
    assertThat(first.failures()).isEmpty();
    assertThat(second.failures()).isEmpty();
  }

  @ForSeeds(10)
  void brokenStreams_everythingIsReplicated(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    mayShare = random.nextBoolean();
    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      for (int i = 0; i < 300; i++) {
        outbox.append(random.nextInt(4), random);
        links.onOutboxAdvanced();
        if (random.nextInt(40) == 0) {
          setLeader(random.nextBoolean() ? first : second);
        }
      }
      network.stop();
      awaitConverged(links);
      assertThat(rawSent.get()).isPositive();
      assertThat(wireSent.get()).isPositive();
    }
  }

  @Test
  void manyLinks_shareStreamAndMessages_andEndOneByOne() {
    network.stop();
    GrpcLinkTransport transport =
        transport(HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX));
    List<LinkSet> all = Stream.generate(() -> start(outbox, transport)).limit(10).toList();
    all.forEach(links -> awaitPhase(links, LinkSender.Phase.STREAMING));
    int messages = network.messages();

    outbox.append(0, RandomGenerator.of("L64X128MixRandom"));
    execute(() -> all.forEach(LinkSet::onOutboxAdvanced));
    all.forEach(this::awaitConverged);
    assertThat(network.messages()).isEqualTo(messages + 1);

    all.stream().skip(1).forEach(LinkSet::close);
    write(10);
    all.get(0).onOutboxAdvanced();
    awaitConverged(all.get(0));
    assertThat(network.streams()).isOne();
  }

  @Test
  void levelRises_linkMovesToSharedStream() {
    network.stop();
    mayShare = false;
    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      awaitPhase(links, LinkSender.Phase.STREAMING);
      mayShare = true;
      write(10);
      links.onOutboxAdvanced();

      awaitConverged(links);
      await().until(() -> network.streams() > 1);
    }
  }

  @Test
  void follower_redirectsLinkToLeader() {
    network.stop();
    setLeader(second);
    write(10);

    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      awaitConverged(links);
    }

    assertThat(refusals).extracting(Refusal::code).containsExactly(RefusalCode.NOT_LEADER);
  }

  /** A stream may end with several events. Only the first may select the next server. */
  @Test
  void serverWithoutLeader_linkTriesNextServer() {
    network.stop();
    setLeader(second);
    first.setLeader(Optional.empty());
    write(10);

    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      awaitConverged(links);
    }

    assertThat(refusals).extracting(Refusal::code).containsExactly(RefusalCode.NO_LEADER);
  }

  @Test
  void pausedLink_sendsNothingUntilResumed() {
    network.stop();
    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      awaitPhase(links, LinkSender.Phase.STREAMING);
      links.pause(PEER.origin());
      awaitPhase(links, LinkSender.Phase.PAUSED);
      write(10);
      links.onOutboxAdvanced();
      assertThat(inbox.cursor()).isZero();

      links.resume(PEER.origin());

      awaitConverged(links);
    }
  }

  @Test
  void fullPeer_linkWaitsAndCatchesUp() {
    network.stop();
    Refusal full = Refusal.later(RefusalCode.DISK_FULL, "no room", Duration.ofMillis(20));
    for (ReceivingNode node : List.of(first, second)) { // Both nodes behave as the leader.
      node.setLeader(Optional.of(node.endpoint()));
      node.refuseBatches(Optional.of(full));
    }
    write(10);
    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      links.onOutboxAdvanced();
      await().until(() -> refusals.size() > 2);
      LinkStatus waiting = links.statuses().get(0);
      assertThat(waiting.error())
          .hasValueSatisfying(hindrance -> {
            assertThat(hindrance.parked()).isFalse();
            assertThat(hindrance.why()).contains("DISK_FULL");
          });
      write(10);
      links.onOutboxAdvanced();
      assertThat(inbox.cursor()).isZero();
      assertThat(waiting.acknowledged()).isZero();

      first.refuseBatches(Optional.empty());
      second.refuseBatches(Optional.empty());

      awaitConverged(links);
      assertThat(links.statuses().get(0).error()).isEmpty();
    }
    assertThat(refusals).extracting(Refusal::code).containsOnly(RefusalCode.DISK_FULL);
  }

  @Test
  void streamClosedBySender_receiverEndsStream() {
    network.stop();
    CompletableFuture<Boolean> go = new CompletableFuture<>();
    first.hold(go);
    write(10);
    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      links.onOutboxAdvanced();
      await().until(() -> first.proposed() > 0);
      assertThat(first.endedStreams()).isZero();

      links.pause(PEER.origin());

      await().until(() -> first.endedStreams() == 1);
      go.complete(true);
      links.resume(PEER.origin());
      awaitConverged(links);
    }
    assertThat(first.endedStreams()).isEqualTo(1);
  }

  @Test
  void receiverWithoutMemory_takesOneMessageAtATime() throws IOException {
    mayShare = false;
    network.stop();
    first.close();
    first = new ReceivingNode(new NodeId("first"), PEER, inbox, network, /* pendingBytesMax= */ 0);
    setLeader(first);
    CompletableFuture<Boolean> go = new CompletableFuture<>();
    first.hold(go);
    write(200);

    try (LinkSet links = start(outbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      links.onOutboxAdvanced();
      await().during(Duration.ofMillis(300)).until(() -> first.proposed() == 1);
      go.complete(true);
      awaitConverged(links);
    }

    assertThat(first.mostPending()).isOne();
    assertThat(refusals).isEmpty();
  }

  @Test
  void senderClockFarAhead_isRefused() {
    network.stop();
    write(3);
    PhysicalClock fast = () -> PhysicalClock.system().millis() + 3_600_000;

    try (LinkSet links = start(outbox, HybridClock.unbounded(fast, OFFSET_MAX))) {
      links.onOutboxAdvanced();
      await().until(() -> !refusals.isEmpty());
    }

    assertThat(refusals).extracting(Refusal::code).contains(RefusalCode.CLOCK_STALLED);
    assertThat(inbox.cursor()).isZero();
  }

  @Test
  void outboxTemporarilyUnreadable_linkRecovers() {
    network.stop();
    write(3);
    AtomicInteger readsThatFail = new AtomicInteger(2);
    Outbox failingOutbox =
        new Outbox() {
          @Override
          public OutboxWatermark announced() {
            return outbox.announced();
          }

          @Override
          public OutboxSlice read(long from, int bytesMax) {
            if (readsThatFail.getAndDecrement() > 0) {
              throw new IllegalStateException("the disk is slow to answer");
            }
            return outbox.read(from, bytesMax);
          }
        };

    try (LinkSet links =
        start(failingOutbox, HybridClock.unbounded(PhysicalClock.system(), OFFSET_MAX))) {
      links.onOutboxAdvanced();
      await().until(() -> inbox.cursor() == outbox.announced().sequence());
    }

    assertThat(readsThatFail.get()).isNegative();
    assertThat(failures).isEmpty();
  }

  private static final Duration OFFSET_MAX = HybridClock.OFFSET_MAX;

  private void setLeader(ReceivingNode leader) {
    first.setLeader(Optional.of(leader.endpoint()));
    second.setLeader(Optional.of(leader.endpoint()));
  }

  private void write(int entries) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
    for (int i = 0; i < entries; i++) {
      outbox.append(1 + random.nextInt(3), random);
    }
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void executeAfter(Duration delay, Runnable task) {
    var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private GrpcLinkTransport transport(HybridClock clock) {
    List<Endpoint> servers = List.of(first.endpoint(), second.endpoint());
    return new GrpcLinkTransport(
        region -> servers,
        server -> server.equals(first.endpoint()) ? first.channel() : second.channel(),
        clock::tick,
        (region, rawBytes, wireBytes) -> {
          rawSent.addAndGet(rawBytes);
          wireSent.addAndGet(wireBytes);
        },
        region -> this,
        () -> mayShare);
  }

  private LinkSet start(Outbox from, HybridClock clock) {
    return start(from, transport(clock));
  }

  private LinkSet start(Outbox from, GrpcLinkTransport connections) {
    LinkListener events =
        new LinkListener() {
          @Override
          public void onRefused(Peer peer, Refusal refusal) {
            refusals.add(refusal);
          }

          @Override
          public void onFailed(Peer peer, Throwable cause) {
            failures.add(cause);
          }
        };
    LinkDependencies ports =
        new LinkDependencies(
            peer -> from,
            trimming(outbox),
            Residency.ANYWHERE,
            connections,
            Ticker.system(),
            events);
    return LinkSet.start(SOURCE, List.of(PEER), Set.of(), ports, CONFIG, 100);
  }

  private static PeerAckListener trimming(ModelOutbox outbox) {
    return new PeerAckListener() {
      @Override
      public void onApplied(Origin peer, long sequence) {
        outbox.trim(sequence);
      }

      @Override
      public void onChangesLost(Origin peer, long sequence) {
        throw new AssertionError("no change was lost, but the peer has " + sequence);
      }

      @Override
      public void onRegionRemoved(LinkSource sender) {
        throw new AssertionError("no region is removed");
      }

      @Override
      public void onPeerBehind(Origin peer) {
        throw new AssertionError(peer + " lacks changes that were trimmed");
      }
    };
  }

  private void awaitConverged(LinkSet links) {
    await()
        .untilAsserted(() -> {
          OutboxWatermark all = outbox.announced();
          assertThat(inbox.cursor()).isEqualTo(all.sequence());
          assertThat(inbox.frontier()).isEqualTo(all.closed());
          LinkStatus status = links.statuses().get(0);
          assertThat(status.acknowledged()).isEqualTo(all.sequence());
          assertThat(status.frontier()).isEqualTo(all.closed());
        });
  }

  private static void awaitPhase(LinkSet links, LinkSender.Phase phase) {
    await().until(() -> links.statuses().get(0).phase() == phase);
  }
}
