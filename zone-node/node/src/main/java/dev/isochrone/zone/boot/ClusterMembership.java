package dev.isochrone.zone.boot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.GrowingPause;
import dev.isochrone.server.Threads;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.ControllerDirectorySource;
import dev.isochrone.server.directory.ControllerHealthMonitor;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.LeaseRenewer;
import dev.isochrone.server.directory.NeighbourDirectorySource;
import dev.isochrone.server.directory.RegionLease;
import dev.isochrone.server.disk.DiskAcceptance;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.boot.grpc.CloneCheck;
import dev.isochrone.zone.boot.grpc.LogReporter;
import dev.isochrone.zone.boot.grpc.NodeRegistrar;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.grpc.ConnectedControllers;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.replicas.DiskLogs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the node with the controllers of its region and keeps its cluster directory up to date.
 *
 * <p>A node may join Raft groups only once its disk is <b>accepted</b>, which a controller decides
 * at the registration. A new node waits for that however long it takes, because an empty disk under
 * a known name has lost votes.
 *
 * <p>At later starts, the node sends the positions at which its logs end. A controller compares
 * them with earlier reports, because the disk may be an older copy, and so <b>confirms</b> the
 * start. If no controller answers in time, an accepted node <b>starts alone</b>, so a region
 * survives the loss of its controllers. It then saves the positions in a <b>start note</b> and goes
 * on trying to register. If the controllers refuse it later, it stops.
 *
 * <p>Thread-safe; only {@link #awaitDirectory} blocks.
 */
public final class ClusterMembership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);
  private static final Duration REGISTER_PAUSE_MAX = Duration.ofMillis(500);

  /** After this time, an accepted node starts although no controller answers. */
  private static final Duration START_ALONE_AFTER = Duration.ofSeconds(5);

  /**
   * Replaces {@code START_ALONE_AFTER} while any controller answers. After a power failure, the
   * controllers elect a leader soon.
   */
  static final Duration START_WITHOUT_LEADER_AFTER = Duration.ofSeconds(60);

  private static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(3);
  private static final Duration DIRECTORY_FETCH_INTERVAL = Duration.ofMillis(500);
  private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofSeconds(2);

  /**
   * The node to register, with its region.
   *
   * @param node as configured; has an endpoint for Raft
   * @param tls the node's certificate for calls to the controllers; empty without TLS
   */
  public record Self(Region region, NodeEntry node, Optional<Credentials> tls) {}

  private final ControllerClient controllers;
  private final Channels channels;
  private final ScheduledExecutorService scheduler;
  private final Consumer<Throwable> onFailure;
  private final DataDirectory data;
  private final Ticker ticker;
  private final long openedNanos;
  private final LogReporter logReporter;
  private final Region region;
  private final boolean isNew;

  @GuardedBy("this") private @Nullable RegionLease lease;

  /**
   * The cluster's format level; 0 until a controller has said it. From level 3 on, the disk
   * remembers it.
   */
  private volatile int formatLevel;

  // Accessed by the scheduler's thread only.

  /** What the node registers. Its log positions are from before the node joined any group. */
  private NodeRegistrar.Report report;

  private final GrowingPause registerPause = new GrowingPause(REGISTER_PAUSE_MAX);

  /** Whether a controller has accepted the disk since this start. */
  private boolean isConfirmed;

  private final DirectoryCache cache;
  private final ControllerHealthMonitor controllerHealth;

  /** Completes once the node may join Raft groups; fails if the controllers refuse its disk. */
  private final CompletableFuture<DataDirectory> acceptance = new CompletableFuture<>();

  /** Completes with the first directory this node has; fails if it can't get one. */
  private final CompletableFuture<Directory> firstDirectory = new CompletableFuture<>();

  /** Avoids logging the same error at every attempt. */
  private String lastLoggedError = "";

  private ClusterMembership(
      DataDirectory data,
      Self self,
      List<Address> join,
      Channels channels,
      Ticker ticker,
      Consumer<Throwable> onFailure)
      throws IOException {
    this.data = data;
    this.formatLevel =
        FormatFeature.REMEMBERED_LEVEL.isOn(data.formatLevel())
            ? data.formatLevel()
            : FormatLevel.UNKNOWN;
    this.ticker = ticker;
    this.region = self.region();
    this.isNew = data.isNew();
    this.channels = channels;
    this.controllers = new ControllerClient(channels, join);
    NodeEntry node = self.node().named(data.node());
    Consumer<FetchedDirectory> onFetched = copy -> firstDirectory.complete(copy.directory());
    this.cache =
        DirectoryCache.open(
            data.fetchedDirectoryFile(),
            new NeighbourDirectorySource(
                new ControllerDirectorySource(controllers, data.cluster(), node.internal()),
                node,
                channels),
            DIRECTORY_FETCH_INTERVAL,
            () -> NodeKeys.oldestNeeded(data),
            onFetched);
    cache.newest().ifPresent(onFetched);
    cache.raiseFormatLevel(formatLevel);
    this.report =
        new NodeRegistrar.Report(
            region, node, data.instanceId(), data.cluster(), readLogs(data, cache, region), isNew);
    this.openedNanos = ticker.nanos();
    this.controllerHealth = new ControllerHealthMonitor(controllers, ticker);
    this.onFailure = onFailure;
    this.logReporter = new LogReporter(controllers, report.instanceId());
    this.scheduler = Threads.scheduler("membership-" + report.node().id());
  }

  /**
   * Starts to register the node and to fetch the directory.
   *
   * @param join addresses of controllers of the node's region; at least one
   * @param onFailure called on any thread if the controllers permanently refuse a running node: its
   *     id belongs to another disk, or the controllers belong to another cluster or region
   * @throws IOException the saved directory or the logs can't be read
   */
  public static ClusterMembership open(
      DataDirectory data,
      Self self,
      List<Address> join,
      Ticker ticker,
      Consumer<Throwable> onFailure)
      throws IOException {
    try (CloseOnFailure cleanup = new CloseOnFailure()) {
      Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, self.tls());
      cleanup.add(channels);
      ClusterMembership membership =
          new ClusterMembership(data, self, join, channels, ticker, onFailure);
      membership.registerUnlessCloned();
      membership.startPeriodicTasks();
      cleanup.release();
      return membership;
    }
  }

  /**
   * Waits until the node may join Raft groups, and for the first directory, from the disk or from a
   * controller.
   *
   * @throws RefusedException the controllers permanently refuse this node, or this membership was
   *     closed
   */
  public Directory awaitDirectory() throws InterruptedException, RefusedException {
    try {
      var _ = acceptance.get();
      return firstDirectory.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RefusedException refused) {
        throw refused;
      }
      throw new AssertionError(e.getCause());
    }
  }

  /**
   * The newest directory that this node has.
   *
   * @throws IllegalStateException there is none yet
   */
  public Directory directory() {
    return cache
        .newest()
        .map(FetchedDirectory::directory)
        .orElseThrow(() -> new IllegalStateException("no directory yet"));
  }

  /** What the running node needs from its controllers. Call it once there is a directory. */
  public ControllerLink controllers() {
    return new ConnectedControllers(
        controllers, controllerHealth, cache, lease(), () -> formatLevel, this::report);
  }

  /**
   * Creates the region lease at the first call, so that its first grant is requested while the node
   * opens its replicas. A new node has no old rows, so it need not fear a failover of them.
   */
  private synchronized RegionLease lease() {
    if (lease == null) {
      Directory directory = directory();
      lease =
          new RegionLease(
              directory.overrides().versions().leases(),
              /* mayBeFailedOver= */ !isNew && directory.regions().size() > 1,
              ticker);
      var holder = new LeaseRenewer.Holder(directory.cluster().id(), region, data.node());
      new LeaseRenewer(lease, holder, controllers.addresses(), channels, scheduler).start(cache);
    }
    return lease;
  }

  private void startPeriodicTasks() {
    Threads.every(scheduler, Duration.ZERO, HEALTH_CHECK_INTERVAL, this::checkControllers);
    Threads.every(
        scheduler, DiskAcceptance.LOG_DELAY, DiskAcceptance.LOG_INTERVAL, this::logWaiting);
  }

  /**
   * Returns where the logs on the disk end. If an earlier start was never confirmed, it returns the
   * positions from that start's note. The other members have since sent this node the entries that
   * its disk lacked, so the present ends would hide that the disk was an older copy.
   */
  private static Optional<SortedMap<Integer, LogPosition>> readLogs(
      DataDirectory data, DirectoryCache cache, Region region) throws IOException {
    Optional<SortedMap<Integer, LogPosition>> noted = data.startNote().read();
    return noted.isPresent()
        ? noted
        : DiskLogs.read(data, cache.newest().map(FetchedDirectory::directory), region);
  }

  /** Lets the node start although no controller has answered. */
  private void startAlone() {
    if (acceptance.isDone()) {
      return;
    }
    try {
      if (report.logs().isPresent()) {
        data.startNote().write(report.logs().get());
      }
      LOG.warn(
          "starting node {}, although no controller has checked whether its disk is an older copy: {}",
          report.node().id(),
          lastLoggedError);
      acceptance.complete(data);
    } catch (IOException e) {
      LOG.warn("could not write to {}; waiting for a controller", data.root(), e);
    }
  }

  /**
   * Tells the controllers that the node runs, and how far its logs reach, so that they recognise an
   * older copy of its disk.
   */
  private void report(ControllerLink.Report running) {
    Threads.runUnlessStopped(
        scheduler,
        () -> {
          // Report only after a controller has checked the disk. The disk would otherwise be
          // compared with entries that this run has added. And report only once the start note is
          // gone, because the next start would register the note's old positions, which would look
          // like an older disk.
          if (isConfirmed && deleteStartNote()) {
            logReporter.send(data.cluster().orElseThrow(), data.node(), running);
          }
        });
  }

  private void checkControllers() {
    controllerHealth.checkAll();
    adoptFormatLevel(controllerHealth.formatLevel());
  }

  /**
   * Raises the format level, but only once the start is confirmed. Only controllers that have
   * accepted the disk are known to be those of its cluster.
   */
  private void adoptFormatLevel(int level) {
    try {
      if (isConfirmed && level > formatLevel) {
        data.raiseFormatLevel(level);
        formatLevel = level;
        cache.raiseFormatLevel(level);
      }
    } catch (IOException e) {
      LOG.warn("could not write to {}", data.root(), e); // The next check tries again.
    }
  }

  /**
   * Deletes the start note, and returns whether that worked. Even after a confirmed start there can
   * be a note: a second process on the same disk may have left it before it failed.
   */
  private boolean deleteStartNote() {
    try {
      data.startNote().delete();
      return true;
    } catch (IOException e) {
      LOG.warn("could not write to {}; not reporting its logs", data.root(), e);
      return false;
    }
  }

  /**
   * Registers the node, unless it already runs from another copy of this disk. Such a clone must
   * not register, because its addresses would replace those of the node. The check first waits
   * briefly for a current directory, which has the node's address. A new disk, or one without any
   * directory, registers without the check.
   */
  private void registerUnlessCloned() {
    var _ =
        cache
            .firstAnswer()
            .completeOnTimeout(null, FIRST_ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .thenCompose(answered ->
                cache
                    .newest()
                    .filter(copy -> !isNew)
                    .map(copy -> new CloneCheck(data, channels).run(copy.directory()))
                    .orElse(CompletableFuture.completedFuture(Optional.empty())))
            .thenAcceptAsync(
                clone ->
                    clone.ifPresentOrElse(
                        refusal -> acceptance.completeExceptionally(refusal.asException()),
                        this::register),
                scheduler);
  }

  private void register() {
    var _ =
        new NodeRegistrar(controllers)
            .register(report)
            .thenAccept(
                outcome -> Threads.runUnlessStopped(scheduler, () -> onRegisterResult(outcome)));
  }

  private void onRegisterResult(Outcome<NodeRegistrar.Registration> outcome) {
    try {
      if (outcome instanceof Outcome.Refused<NodeRegistrar.Registration> refused) {
        onRefused(refused.refusal());
      } else if (outcome instanceof Outcome.Done<NodeRegistrar.Registration> done) {
        rename(done.value().node());
        data.accept(done.value().cluster());
        data.startNote().delete();
        isConfirmed = true;
        adoptFormatLevel(Math.max(done.value().formatLevel(), controllerHealth.formatLevel()));
        acceptance.complete(data);
        LOG.info("node {} registered in region {}", data.node(), report.region());
      }
    } catch (IOException e) {
      LOG.warn("could not save the controllers' answer in {}; asking again", data.root(), e);
      registerLater();
    }
  }

  /** Takes the name that the controllers gave to a new disk of a known server. */
  private void rename(NodeId node) throws IOException {
    if (!node.equals(data.node())) {
      LOG.warn(
          "this disk is new, so its node is {}. It takes over the partitions of {} later, or with"
              + " 'isochrone node replace {}'. If the old disk exists, start the node with that",
          node,
          data.node(),
          data.node());
      data.rename(node);
    }
  }

  /**
   * Handles a refused registration. A permanent refusal stops the node. After any other, the node
   * tries again, and starts alone if it may.
   */
  private void onRefused(Refusal refusal) throws IOException {
    if (refusal.kind() == RefusalKind.NEVER) {
      // The controllers may have taken the disk for an older copy only because the previous process
      // was still appending when this one read the positions. So register again if the logs have
      // grown. Once the node has started, its own appends would count, so the refusal stands.
      if (!acceptance.isDone() && hasNewLogs()) {
        register();
        return;
      }
      if (refusal.code() == RefusalCode.WRONG_CLUSTER) {
        data.refuse(); // So that it does not start alone the next time.
      }
      Refusal explained = DiskRefusal.withAdvice(report.node().id(), refusal);
      LOG.error("{}", explained.message());
      RefusedException exception = explained.asException();
      // Fail the future that the start still waits for. If both are complete, the node runs.
      if (!acceptance.completeExceptionally(exception)
          && !firstDirectory.completeExceptionally(exception)) {
        onFailure.accept(exception); // The node is already running, although it must not.
      }
      return;
    }
    String error = refusal.code() + ": " + refusal.message();
    if (!error.equals(lastLoggedError)) {
      lastLoggedError = error;
      LOG.info("node {} is not registered yet: {}", report.node().id(), error);
    }
    // A disk that was accepted before starts alone once it has waited for the controllers. A disk
    // of an older release has logs, but no note of its acceptance. It starts alone after the first
    // attempt that fails.
    if (data.isOfOlderRelease() || (data.isAccepted() && hasWaited())) {
      startAlone();
    }
    registerLater();
  }

  /**
   * Whether the node has waited long enough to start alone. It waits longer while any controller
   * answers, because a leader that can check the disk is then likely to come.
   */
  private boolean hasWaited() {
    boolean isAnyAnswering =
        controllerHealth.status().stream().anyMatch(controller -> controller.silent().isZero());
    Duration wait = isAnyAnswering ? START_WITHOUT_LEADER_AFTER : START_ALONE_AFTER;
    return ticker.nanos() - openedNanos >= wait.toNanos();
  }

  /**
   * Reads the logs' positions again into the report, and tells whether they have changed. They can
   * grow after the first reading if the previous process was still stopping.
   */
  private boolean hasNewLogs() throws IOException {
    Optional<SortedMap<Integer, LogPosition>> logs = readLogs(data, cache, report.region());
    boolean isNew = !report.logs().equals(logs);
    report = report.with(logs);
    return isNew;
  }

  /** Explains why a node with a new disk does not start. */
  private void logWaiting() {
    if (!acceptance.isDone() && !data.isAccepted()) {
      LOG.warn(
          "node {} has a new disk and joins no partition until a controller accepts it. Start the"
              + " controllers, or start this node with its old disk. Last answer: {}",
          report.node().id(),
          lastLoggedError);
    }
  }

  private void registerLater() {
    var _ = scheduler.schedule(this::register, registerPause.nextNanos(), TimeUnit.NANOSECONDS);
  }

  /** Stops registering and fetching; the last directory remains available. */
  @Override
  public void close() {
    scheduler.shutdownNow();
    cache.close();
    channels.close();
    RefusedException stopped =
        Refusal.later(
                RefusalCode.NOT_READY,
                "the node was stopped before it was accepted and received a directory",
                Duration.ZERO)
            .asException();
    boolean unused = acceptance.completeExceptionally(stopped);
    unused = firstDirectory.completeExceptionally(stopped);
  }
}
