package dev.isochrone.zone.boot;

import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.ratis.RatisConfig;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.hlc.ClockBound;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.driver.LinkListener;
import dev.isochrone.replication.grpc.GrpcLinkTransport;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.boot.grpc.GrpcRemoteClocks;
import dev.isochrone.zone.comparison.grpc.GrpcCopies;
import dev.isochrone.zone.comparison.grpc.GrpcLossReporter;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.ClockBoundFile;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.disk.RestartLimitException;
import dev.isochrone.zone.disk.WatchdogExits;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.health.clocks.RemoteClockMonitor;
import dev.isochrone.zone.health.clocks.RemoteClockProber;
import dev.isochrone.zone.health.clocks.SteadyClock;
import dev.isochrone.zone.health.metrics.NodeMetrics;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.watchdog.PartitionStuckException;
import dev.isochrone.zone.health.watchdog.Watchdog;
import dev.isochrone.zone.health.watchdog.WatchdogConfig;
import dev.isochrone.zone.links.LinkThreads;
import dev.isochrone.zone.links.PartitionLinks;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.outbox.DirectoryOwners;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.replica.WriteLimits;
import dev.isochrone.zone.replicas.LogMover;
import dev.isochrone.zone.replicas.ReplicaManager;
import dev.isochrone.zone.write.LockQueue;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A zone node: all components of the storage server, closed in reverse order of their start.
 * Several nodes can run in one process.
 */
public final class ZoneNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ZoneNode.class);

  /** The clocks of the node: wall-clock time, and monotonic time for timeouts. */
  public record Clocks(PhysicalClock physical, Ticker ticker) {}

  /** What the replicas and features share, such as clocks, channels and keys. */
  private final NodeParts parts;

  private final ScheduledThreadPoolExecutor scheduler;
  private final LinkThreads linkThreads;
  private final ReplicaManager replicas;

  /** Ends the process if a replica is stuck. */
  private final Watchdog watchdog;

  private final NodeFeatures features;

  /**
   * Carries out this node's part in moves of logs, and in splits and merges. Empty without
   * controllers, because then logs never move.
   */
  private final Optional<LogMover> mover;

  /**
   * Starts a node whose directory never changes. The caller guarantees that an empty data directory
   * belongs to a new node. If it can't know that, it uses {@link FirstStart}.
   */
  public static ZoneNode start(
      ZoneNodeConfig config,
      Directory directory,
      Clocks clocks,
      SqlLayer.Factory sql,
      Consumer<Throwable> onFailure)
      throws IOException {
    NodeContext nodeContext = NodeContext.fixed(config, directory);
    nodeContext.data().accept(directory.cluster().id());
    return start(config, nodeContext, clocks, sql, onFailure);
  }

  /**
   * Starts a node: opens its replicas, joins their Raft groups, then accepts requests.
   *
   * @param configured the configuration. The node's id is taken from the context instead, because
   *     the cluster may have given the node another one
   * @param onFailure called on any thread after an unrecoverable error, for example when a replica
   *     or the thread of a link has stopped
   * @throws IOException a port is in use, or the data directory can't be read or written
   * @throws RestartLimitException the watchdog has ended this node too often, most recently a short
   *     time ago
   * @throws IllegalStateException the cluster has not accepted the data directory for this node. A
   *     directory of an older release, which noted no acceptance, is exempt
   */
  public static ZoneNode start(
      ZoneNodeConfig configured,
      NodeContext nodeContext,
      Clocks clocks,
      SqlLayer.Factory sql,
      Consumer<Throwable> onFailure)
      throws IOException {
    return new ZoneNode(configured, nodeContext, clocks, sql, onFailure);
  }

  private ZoneNode(
      ZoneNodeConfig configured,
      NodeContext nodeContext,
      Clocks clocks,
      SqlLayer.Factory sql,
      Consumer<Throwable> onFailure)
      throws IOException {
    ZoneNodeConfig config = configured.with(draft -> draft.node = nodeContext.self().id());
    WriteLimits.DEFAULT.requireWithin(
        config.group(), ListenConfig.Limits.DEFAULT.messageBytesMax());
    config.warnIfTemporary();
    nodeContext.directory().get().warnings().forEach(warning -> LOG.warn("{}", warning));
    RegionEntry region = nodeContext.region(config);
    DataDirectory data = nodeContext.data();
    if (!data.isAccepted() && !data.isOfOlderRelease()) {
      throw new IllegalStateException(data.root() + " was not accepted, so its node may not vote");
    }
    WatchdogExits watchdogExits = new WatchdogExits(data.root(), WatchdogExits.Limits.DEFAULT);
    watchdogExits.checkLimit(clocks.physical().millis());
    try (CloseOnFailure cleanup = new CloseOnFailure()) {
      scheduler = Threads.scheduler("ticks-" + config.node());
      scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
      Connections connections = Connections.ofProcess();
      parts =
          openParts(
              config, nodeContext, region, clocks, scheduler, connections, onFailure, cleanup);
      linkThreads = new LinkThreads(parts.replicaContext().responseBatch(), onFailure);
      cleanup.add(linkThreads);
      replicas = new ReplicaManager(parts, linkContext(parts, linkThreads));
      cleanup.add(replicas::close);
      cleanup.add(parts.keys()); // Closed first: a replica may be waiting for a key.
      openReplicas(config, region, replicas, parts.keys());
      // Notes durably that the node has Raft logs, so that a later start without them fails.
      data.noteLogs();
      watchdog =
          Watchdog.start(
              "watchdog-" + config.node(),
              replicas::watchdogTargets,
              WatchdogConfig.DEFAULT,
              clocks.ticker(),
              stuckReplicaHandler(watchdogExits, clocks.physical(), onFailure));
      cleanup.add(watchdog);
      features = new NodeFeatures(parts, replicas, watchdog, sql);
      cleanup.add(features::close);
      features.listen(nodeContext.listenAt(), connections);
      mover =
          parts.controllers().hasControllers()
              ? Optional.of(LogMover.start(parts, replicas))
              : Optional.empty();
      mover.ifPresent(cleanup::add);
      features.start(new NodeTasks(scheduler, parts.ticker(), onFailure));
      cleanup.release();
    }
  }

  private static void openReplicas(
      ZoneNodeConfig config, RegionEntry region, ReplicaManager replicas, NodeKeys keys)
      throws IOException {
    if (config.security().encryption().rewritesAtStart()) {
      keys.rewriteIfOld(replicas.stores().mayHaveRuns(), replicas.stores()::rewrite);
    }
    replicas.disk().check();
    for (PartitionEntry partition : region.layout().partitions()) {
      // Partitions can share a log, which has the id of its first partition. Open each log once.
      boolean isFirst = partition.id() == partition.log();
      if (isFirst && region.hosts(partition.log()).contains(config.node())) {
        replicas.open(partition.log());
      }
    }
  }

  private static PartitionLinks.Context linkContext(NodeParts node, LinkThreads threads) {
    return new PartitionLinks.Context(
        new GrpcLinkTransport(
            peer -> serversOf(node.directory().get(), peer),
            node.channels()::to,
            node.clock()::tick,
            node.stats().links()::record,
            peer -> threads.start("links-" + peer + "-" + node.config().node()),
            () -> FormatFeature.BUNDLED_LINKS.isOn(node.formatLevel())),
        Residency.of(node.directory(), node.config().region()),
        new DirectoryOwners(node.directory()),
        node.clock(),
        node.ticker(),
        linkListener(node.onFailure()),
        node::outboxLimits,
        () ->
            Optional.of(node.config().retention().deletedRows())
                .filter(any -> FormatFeature.ROW_RESTORE.isOn(node.formatLevel())),
        GrpcCopies.lostRows(node.directory(), node.channels()),
        new GrpcLossReporter(node));
  }

  /**
   * Whether this node leads a partition of its region, as far as it knows, and accepts writes to
   * it.
   */
  public boolean canServeWrites(int partition) {
    return replica(partition).map(PartitionReplica::isReadyForWrites).orElse(false);
  }

  /** Says why clients should use another node: this one has lacked its region lease for long. */
  public Optional<Refusal> checkInService() {
    return parts.controllers().checkInService();
  }

  /** The current status of this node and its replicas. */
  public NodeStatus status() {
    return features.view().status();
  }

  /** The metrics of this node. */
  public NodeMetrics metrics() {
    return features.metrics();
  }

  /** Checks the callers of this node. */
  public AccessControl access() {
    return features.access();
  }

  /** What a console needs of this node. */
  public FrontEnd frontEnd() {
    return features.frontEnd();
  }

  /** What the methods on the port for clients need from their callers. */
  public Permissions permissions() {
    return features.permissions();
  }

  /** This node's replica of a partition; for tests. */
  public Optional<PartitionReplica> replica(int partition) {
    return replicas.find(partition);
  }

  /** The row locks that this node has granted as a leader; for tests. */
  public LockQueue rowLocks() {
    return features.rowLocks();
  }

  /**
   * Shuts the node down cleanly: rejects new calls, stops the links, leaves the Raft groups and
   * flushes. Blocks until done.
   *
   * <p>At last it lowers the <b>clock bound</b>. That is a stored time ahead of all timestamps that
   * the node has issued, and a restart issues only later ones. Lowering it to the last timestamp
   * spares the next start a wait.
   */
  @Override
  public void close() {
    watchdog.close(); // First, so that it does not report the replicas stopped below.
    mover.ifPresent(LogMover::close);
    features.close();
    parts.keys().close();
    replicas.close();
    linkThreads.close();
    closeParts();
    try {
      parts.clockBound().close();
    } catch (IOException e) {
      LOG.warn(
          "could not lower the clock bound; the next start may have to wait until it has passed",
          e);
    }
  }

  /**
   * Stops the node as a crash would, without flushing, notifying other nodes or lowering the clock
   * bound. Blocks until its ports and files are free again.
   */
  public void kill() {
    watchdog.close();
    mover.ifPresent(LogMover::close);
    features.kill(() -> {
      parts.keys().close();
      replicas.kill();
      linkThreads.close();
    });
    closeParts();
  }

  private void closeParts() {
    parts.ratis().close();
    parts.channels().close();
    // Without an interrupt, so that a task can finish writing its file.
    scheduler.shutdown();
    Threads.awaitEnd(
        scheduler,
        Duration.ofSeconds(5),
        () -> {
          LOG.warn("the node's scheduler did not stop in time");
          scheduler.shutdownNow();
        });
  }

  private static Watchdog.StuckReplicaHandler stuckReplicaHandler(
      WatchdogExits exits, PhysicalClock physical, Consumer<Throwable> onFailure) {
    return new Watchdog.StuckReplicaHandler() {
      @Override
      public void record(PartitionStuckException e) throws IOException {
        exits.add(physical.millis(), String.valueOf(e.getMessage()));
      }

      @Override
      public void terminate(PartitionStuckException e) {
        onFailure.accept(e);
      }
    };
  }

  private static NodeParts openParts(
      ZoneNodeConfig config,
      NodeContext nodeContext,
      RegionEntry region,
      Clocks clocks,
      ScheduledExecutorService scheduler,
      Connections connections,
      Consumer<Throwable> onFailure,
      CloseOnFailure cleanup)
      throws IOException {
    NodeKeys keys = nodeContext.openKeys(config.security().encryption());
    cleanup.add(keys);
    SteadyClock steadyClock =
        new SteadyClock(clocks.physical(), clocks.ticker(), config.offsetMax());
    ClockBound bound =
        ClockBound.openStalled(
            new ClockBoundFile(nodeContext.data().clock()), steadyClock, config.offsetMax());
    cleanup.add(bound);
    cleanup.add(scheduler::shutdownNow);
    Optional<Credentials> tls = Credentials.openIfAny(config.tls());
    Channels channels = Channels.open(ChannelConfig.DEFAULT, clocks.ticker(), tls);
    cleanup.add(channels);
    Address raft = nodeContext.listenAt().raft();
    RatisNode ratis =
        RatisNode.start(
            RatisConfig.of(
                    new Member(PartitionReplica.member(config.node()), raft.host(), raft.port()),
                    nodeContext.data().raft(),
                    config.groupWithRoomForEncryption())
                .withTls(tls.map(ZoneNode::raftTls)),
            scheduler,
            connections.raft()::admit);
    cleanup.add(ratis);
    RegionDisks disks =
        new RegionDisks(
            new DiskUsageMonitor(DiskSpace.of(config.dataDir()), config.disk(), clocks.ticker()));
    NodeStats stats = NodeStats.of(clocks.ticker());
    LongWork work = new LongWork(clocks.ticker());
    work.giveWayTo(stats::countRowRequests);
    return new NodeParts(
        config,
        nodeContext.data(),
        nodeContext.self(),
        region,
        nodeContext.directory(),
        nodeContext.controllers(),
        clocks.physical(),
        bound,
        clockProber(config, nodeContext, steadyClock, clocks.ticker(), channels, disks),
        new PartitionReplica.Context(
            bound.clock(),
            clocks.ticker(),
            new ResponseBatch(),
            keys.keyring(),
            TimeGaps.now(bound.clock())),
        tls,
        channels,
        ratis,
        disks,
        keys,
        stats,
        new Stalls(config.node(), clocks.ticker()),
        work,
        new SecureRandom()::nextLong,
        onFailure);
  }

  private static RemoteClockProber clockProber(
      ZoneNodeConfig config,
      NodeContext nodeContext,
      SteadyClock steadyClock,
      Ticker ticker,
      Channels channels,
      RegionDisks disks) {
    return new RemoteClockProber(
        new RemoteClockMonitor(config.node(), config.region(), config.offsetMax().dividedBy(2)),
        nodeContext.directory(),
        steadyClock,
        ticker,
        new GrpcRemoteClocks(nodeContext.directory().get().cluster().id(), channels, disks));
  }

  private static RatisConfig.Tls raftTls(Credentials credentials) {
    return new RatisConfig.Tls(
        credentials.keyManager(),
        CallerCertificatePolicy.forRaft(credentials),
        credentials.revocations()::watch,
        credentials.usesEd25519());
  }

  private static List<Endpoint> serversOf(Directory directory, Region region) {
    return directory.region(region).stream()
        .flatMap(entry -> entry.nodes().values().stream())
        .map(NodeEntry::internal)
        .toList();
  }

  private static LinkListener linkListener(Consumer<Throwable> onFailure) {
    return new LinkListener() {
      @Override
      public void onFailed(Peer peer, Throwable cause) {
        onFailure.accept(cause);
      }
    };
  }
}
