package dev.isochrone.region;

import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.RatisConfig;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.core.ControllerRegistry;
import dev.isochrone.region.grpc.ControllerPeerService;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.membership.DirectoryGroups;
import dev.isochrone.region.membership.FirstStart;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.grpc.VotersService;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The resources on which a controller runs: its disk, threads, channels, Ratis and its Raft groups.
 * The controller opens them first, and closes them last. This class also schedules the controller's
 * periodic steps.
 */
final class ControllerHost implements AutoCloseable {
  /** A step only writes small files, but the disk may hang. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration START_PAUSE = Duration.ofMillis(10);
  private static final Duration START_TIME = Duration.ofSeconds(3);

  /** Periodic work. The controller stops if it fails. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, RefusedException;
  }

  final RegionControllerConfig config;
  final ControllerDataDirectory disk;
  final ScheduledExecutorService ticks;
  final ScheduledExecutorService upkeepThread;
  final ScheduledExecutorService votersThread;
  final Optional<Credentials> tls;
  final Channels channels;
  final ControllerRoster roster;
  final Connections connections;
  final DirectoryGroups groups;

  private final Consumer<Throwable> onFailure;
  private final CompletableFuture<Boolean> closing = new CompletableFuture<>();

  /** Opens everything. With a new disk it waits until the other controllers accept that. */
  ControllerHost(
      RegionControllerConfig configured,
      Ticker ticker,
      CompletableFuture<?> stop,
      Consumer<Throwable> onFailure,
      CloseOnFailure cleanup)
      throws IOException {
    ControllerEntry self = configured.self();
    this.onFailure = onFailure;
    disk =
        ControllerDataDirectory.open(
            configured.dataDir(),
            new ControllerDataDirectory.Owner(configured.clusterName(), self.id(), self.region()));
    ticks = Threads.scheduler("ticks-" + self.id());
    upkeepThread = Threads.scheduler("upkeep-" + self.id());
    votersThread = Threads.scheduler("voters-" + self.id());
    List.of(ticks, upkeepThread, votersThread).forEach(thread -> cleanup.add(thread::shutdownNow));
    tls = Credentials.openIfAny(configured.tls());
    channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls);
    cleanup.add(channels);
    roster = new ControllerRoster(configured, channels);
    // A new disk must be accepted by other controllers. It would wait in vain for those of removed
    // regions, so it first asks which regions were removed.
    config =
        disk.isAccepted()
            ? configured
            : configured.withoutRemoved(roster.fetchNewest().departures());
    new FirstStart(config, disk, roster, this::listenBeforeJoining, stop).await();
    connections = Connections.ofProcess();
    RatisNode ratis =
        RatisNode.start(
            RatisConfig.of(localMember(config, disk), disk.raft(), config.group())
                .withTls(tls.map(ControllerHost::raftTls)),
            ticks,
            connections.raft()::admit);
    cleanup.add(ratis);
    groups =
        new DirectoryGroups(
            config,
            disk,
            roster,
            channels,
            ratis,
            CompletableFuture.anyOf(stop, closing),
            onFailure);
  }

  /**
   * Opens the port of a controller that waits for the acceptance of its disk. It serves the calls
   * of other starting controllers, and refuses the rest with {@code NOT_READY}.
   */
  private RpcServer listenBeforeJoining(
      ControllerRegistry registry, Supplier<ControllerReport> report) throws IOException {
    Refusal refusal =
        Refusal.later(
            RefusalCode.NOT_READY,
            "controller " + registry.self() + " waits until the others confirm that it is new",
            RETRY_DELAY);
    return RpcServer.listenWhileStarting(
        listenConfig(),
        List.of(
            ControllerPeerService.beforeJoining(registry),
            VotersService.beforeJoining(report, refusal)),
        refusal);
  }

  /** The port for servers and operators. */
  ListenConfig listenConfig() {
    Address address = config.listenAddresses().internal();
    ListenConfig loopback = ListenConfig.loopback(address.port());
    return new ListenConfig(
            address.host(),
            address.port(),
            loopback.limits(),
            loopback.closeGrace(),
            Optional.empty())
        .withTls(tls, ListenConfig.Callers.NODES);
  }

  /** Runs the step on this thread once in every reconcile interval. */
  void repeat(ScheduledExecutorService thread, Step step) {
    var _ = schedule(thread, step, config.reconcileInterval());
  }

  /** Runs the step on this thread in quick rounds, for the first seconds only. */
  void repeatAtStart(ScheduledExecutorService thread, Step step) {
    Future<?> rounds = schedule(thread, step, START_PAUSE);
    var _ =
        ticks.schedule(() -> rounds.cancel(false), START_TIME.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Future<?> schedule(ScheduledExecutorService thread, Step step, Duration pause) {
    return thread.scheduleWithFixedDelay(
        () -> {
          try {
            step.run();
          } catch (IOException | RefusedException | RuntimeException | Error e) {
            if (!closing.isDone()) {
              onFailure.accept(e);
            }
          }
        },
        0,
        pause.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    stopSteps();
    groups.ratis().close();
    channels.close();
    ticks.shutdownNow();
  }

  /** Lets the running steps end, because an interrupt would close the files that they write. */
  private void stopSteps() {
    closing.complete(true);
    List<ScheduledExecutorService> threads = List.of(upkeepThread, votersThread);
    threads.forEach(ScheduledExecutorService::shutdown);
    try {
      for (ScheduledExecutorService thread : threads) {
        var _ = thread.awaitTermination(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.forEach(ScheduledExecutorService::shutdownNow);
  }

  private static RatisConfig.Tls raftTls(Credentials credentials) {
    return new RatisConfig.Tls(
        credentials.keyManager(),
        CallerCertificatePolicy.forRaft(credentials),
        credentials.revocations()::watch,
        credentials.usesEd25519());
  }

  private static Member localMember(RegionControllerConfig config, ControllerDataDirectory disk) {
    Address raft = config.listenAddresses().raft();
    return new Member(new MemberId(disk.member().name()), raft.host(), raft.port());
  }
}
