package dev.isochrone.replication.grpc;

import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.ModelInbox;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.driver.PartitionDelivery;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A node of the receiving region, with an in-process server and an apply thread. */
final class ReceivingNode implements Inbox, AutoCloseable {
  static final ClusterId CLUSTER = new ClusterId("cd".repeat(16));

  private static final PartitionDelivery NO_OTHER_PARTITIONS =
      (partition, origin, part) -> {
        throw new AssertionError("the only partition is local, so there must be no call");
      };

  private final Endpoint endpoint;
  private final Peer self;
  private final ModelInbox state;
  private final ExecutorService apply = Executors.newSingleThreadExecutor();
  private final ExecutorService calls = Executors.newFixedThreadPool(2);
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Server server;
  private final ManagedChannel channel;
  private final AtomicInteger proposed = new AtomicInteger();
  private final AtomicInteger applied = new AtomicInteger();
  private final AtomicInteger mostPending = new AtomicInteger();
  private final AtomicInteger endedStreams = new AtomicInteger();
  private volatile Optional<Endpoint> leader = Optional.empty();
  private volatile Optional<Refusal> refuseBatches = Optional.empty();
  private volatile CompletableFuture<?> held = CompletableFuture.completedFuture(null);

  ReceivingNode(NodeId node, Peer self, ModelInbox state, StreamBreaker network)
      throws IOException {
    this(node, self, state, network, Long.MAX_VALUE);
  }

  ReceivingNode(
      NodeId node, Peer self, ModelInbox state, StreamBreaker network, long pendingBytesMax)
      throws IOException {
    String name = InProcessServerBuilder.generateName();
    this.endpoint = new Endpoint(node, name, 1);
    this.self = self;
    this.state = state;
    PhysicalClock wall = PhysicalClock.system();
    HybridClock clock = HybridClock.unbounded(wall, HybridClock.OFFSET_MAX);
    ReplicationService service =
        new ReplicationService(
            new LinkTarget(CLUSTER, self, FeatureLevels.SUPPORTED, 4),
            () -> new ReplicationService.Receivers(1, origin -> this, NO_OTHER_PARTITIONS),
            Residency.ANYWHERE,
            new ReplicationService.Time(
                clock::observe, ClockSkewGuard.of(wall, HybridClock.OFFSET_MAX)),
            pendingBytesMax,
            new ReplicationService.Batching(Runnable::run, Runnable::run),
            failures::add);
    this.server =
        InProcessServerBuilder.forName(name)
            .executor(calls)
            .intercept(network)
            .addService(service)
            .build()
            .start();
    this.channel = InProcessChannelBuilder.forName(name).executor(calls).build();
  }

  /** Refuses all further batches with this refusal; empty to accept them. */
  void refuseBatches(Optional<Refusal> refusal) {
    refuseBatches = refusal;
  }

  /** Applies nothing until the future is complete. */
  void hold(CompletableFuture<?> until) {
    held = until;
  }

  int proposed() {
    return proposed.get();
  }

  /** The most batches that were proposed and not applied at one time. */
  int mostPending() {
    return mostPending.get();
  }

  int endedStreams() {
    return endedStreams.get();
  }

  Endpoint endpoint() {
    return endpoint;
  }

  ManagedChannel channel() {
    return channel;
  }

  List<Throwable> failures() {
    return failures;
  }

  void setLeader(Optional<Endpoint> leading) {
    leader = leading;
  }

  private Optional<Refusal> notReady() {
    return leader.equals(Optional.of(endpoint))
        ? Optional.empty()
        : Optional.of(Refusal.notLeader(self.region(), leader));
  }

  @Override
  public CompletableFuture<Outcome<Applied>> progress() {
    return CompletableFuture.completedFuture(
        notReady()
            .<Outcome<Applied>>map(Outcome::refused)
            .orElseGet(() -> Outcome.done(new Applied(state.cursor(), state.frontier()))));
  }

  @Override
  public CompletableFuture<Outcome<Applied>> propose(ChangeBatch batch) {
    Optional<Refusal> refusal = notReady().or(() -> refuseBatches);
    int pending = proposed.incrementAndGet() - applied.get();
    mostPending.accumulateAndGet(pending, Math::max);
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(Outcome.refused(refusal.get()))
        : held.thenApplyAsync(
            go -> {
              applied.incrementAndGet();
              return Outcome.done(state.apply(batch));
            },
            apply);
  }

  /** Only counts the call, because proposed batches go to the log immediately. */
  @Override
  public void endStream() {
    endedStreams.incrementAndGet();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    apply.shutdown();
    calls.shutdown();
  }
}
