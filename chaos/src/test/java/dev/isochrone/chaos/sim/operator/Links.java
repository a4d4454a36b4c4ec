package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.sim.SimulatedLoop;
import dev.isochrone.chaos.sim.SimulatedReceiver;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.ReceiverEvent;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.replication.driver.LinkListener;
import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.replication.driver.LinkTransport;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.links.PartitionLinks;
import dev.isochrone.zone.partition.loss.LossRestorer;
import dev.isochrone.zone.partition.loss.RestorePage;
import dev.isochrone.zone.partition.outbox.DirectoryOwners;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Runs the product's {@link PartitionLinks} of a replica without threads, and replaces gRPC by
 * simulated streams.
 */
final class Links implements PartitionReplica.Listener, LinkTransport {
  private static final LinkConfig CONFIG =
      new LinkConfig(
          1_500,
          4,
          100,
          Duration.ofSeconds(3),
          new LinkConfig.Retry(Duration.ofMillis(100), Duration.ofSeconds(1)));

  private final Node node;
  private final PartitionLinks links;
  private final Stalls stalls;

  private boolean isCopying;

  Links(Node node, PartitionReplica replica, LinkSource source, Supplier<List<Peer>> peers) {
    this.node = node;
    this.stalls = new Stalls(node.id(), node.scheduler::nanos);
    this.links =
        new PartitionLinks(
            replica,
            source,
            peers,
            node::directory,
            new PartitionLinks.Context(
                this,
                Residency.of(node::directory, source.region()),
                new DirectoryOwners(node::directory),
                node.clock(),
                node.scheduler::nanos,
                new LinkListener() {},
                () -> Optional.of(OutboxLimits.DEFAULT),
                () ->
                    Optional.of(Duration.ZERO)
                        .filter(any -> FormatFeature.ROW_RESTORE.isOn(node.formatLevel())),
                this::readLostRows,
                LossRestorer.Reporter.NONE),
            CONFIG);
  }

  @Override
  public void onAnnounced() {
    links.onAnnounced();
  }

  @Override
  public void onLeadershipChange(boolean isLeader) {
    links.onLeadershipChange(isLeader);
  }

  PartitionLinks product() {
    return links;
  }

  void tick() {
    links.tick();
    links.correctLateWrites(task -> node.after(0, task), stalls);
    assertThat(stalls.list()).noneMatch(Stall::isFailure);

    for (PartitionLinks.CopyTask task : links.copyTasks()) {
      if (!isCopying) {
        task.next()
            .get()
            .ifPresent(
                step -> {
                  isCopying = true;
                  node.scheduler.count("steps to " + task.name());
                  node.whenDone(step, outcome -> isCopying = false);
                });
      }
    }
  }

  private CompletableFuture<Outcome<RestorePage>> readLostRows(
      RegionEntry region, int partition, OriginPartition asker, RestorePage.Query query) {
    CompletableFuture<Outcome<RestorePage>> noLeader =
        CompletableFuture.completedFuture(
            Outcome.refused(Refusal.of(RefusalCode.NO_LEADER, "no leader answers")));
    return node.world
        .site(region.region())
        .findLeader(partition)
        .map(
            leader ->
                node.<RestorePage>call(
                    leader,
                    () ->
                        leader.ifOpen(
                            () ->
                                leader
                                    .replicas()
                                    .find(partition)
                                    .map(
                                        replica ->
                                            RestorePage.read(
                                                replica, leader.directory(), query, Links::atOnce))
                                    .orElse(noLeader))))
        .orElse(noLeader);
  }

  private static <T> CompletableFuture<T> atOnce(Supplier<T> task) {
    return CompletableFuture.completedFuture(task.get());
  }

  @Override
  public LinkLoop loop(Region peer) {
    return new SimulatedLoop(node.timer());
  }

  List<ReplicaStatus.Link> statuses() {
    return links.statuses();
  }

  void close() {
    links.close();
  }

  @Override
  public Optional<LinkTransport.Stream> open(Hello hello, LinkTransport.Listener listener) {
    Site peer = node.world.site(hello.to().region());
    List<NodeId> known =
        node.directory().region(peer.region()).stream()
            .flatMap(region -> region.nodes().keySet().stream())
            .toList();
    Connection connection =
        new Connection(
            peer.node(node.world.anyOf(known).orElse(new NodeId(peer + "-0"))), hello, listener);
    connection.open();
    return Optional.of(connection);
  }

  /** A stream to a node of another region. Each direction keeps the order of its messages. */
  private final class Connection implements LinkTransport.Stream {
    private final Node to;
    private final Hello hello;
    private final LinkTransport.Listener listener;
    private final BiConsumer<Long, Runnable> atSender = node.timer();
    private final BiConsumer<Long, Runnable> atReceiver;
    private final SimulatedReceiver receiver;
    private long sentMillis;
    private long repliedMillis;

    Connection(Node to, Hello hello, LinkTransport.Listener listener) {
      this.to = to;
      this.hello = hello;
      this.listener = listener;
      this.atReceiver = to.timer();
      this.receiver =
          new SimulatedReceiver(
              node.scheduler,
              new LinkTarget(
                  World.CLUSTER, hello.to(), FeatureLevels.SUPPORTED, LinkTarget.CREDITS),
              hello,
              task -> atReceiver.accept(0L, task),
              this::reply);
    }

    void open() {
      send(() -> receiver.onHello(to.replicas().inbox(hello.from().source().origin())));
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(ChangeBatch batch) {
      Bytes bytes = ChangeBatchCodec.encode(batch);
      ClockReading sentAt = new ClockReading(node.clock().now());
      send(
          () -> {
            node.world.history().onArrival(batch, to.directory());
            ObserveResult unused = to.clock().observe(sentAt);
            receiver.handle(
                new BatchValidator(
                        ClockSkewGuard.of(to.wallClock(), HybridClock.OFFSET_MAX),
                        hello.to().region(),
                        Residency.of(to::directory))
                    .validate(bytes)
                    .fold(ReceiverEvent.BatchReceived::new, ReceiverEvent.InvalidMessage::new));
          });
    }

    @Override
    public void close() {
      send(() -> receiver.handle(new ReceiverEvent.Ended()));
    }

    private void send(Runnable arrival) {
      if (!to.isOpen()) {
        reply(new SenderEvent.Broken(hello.session(), "the node is down"));
      } else if (!node.world.network().isCut(node, to)) {
        long now = node.scheduler.millis();
        sentMillis = Math.max(sentMillis, now + node.world.network().delay(node, to));
        atReceiver.accept(sentMillis - now, arrival);
      }
    }

    private void reply(SenderEvent.OnStream event) {
      if (!node.world.network().isCut(to, node)) {
        long now = node.scheduler.millis();
        repliedMillis = Math.max(repliedMillis, now + node.world.network().delay(to, node));
        atSender.accept(
            repliedMillis - now,
            () -> {
              boolean unused = listener.onEvent(event);
            });
      }
    }
  }
}
