package dev.isochrone.region;

import dev.isochrone.consensus.Group;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.access.grpc.AccessServices;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.ControllerRegistry;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.DirectoryWaits;
import dev.isochrone.region.core.VotingGlobalDirectory;
import dev.isochrone.region.core.grpc.GrpcDepartureCalls;
import dev.isochrone.region.departures.RegionRemover;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.grpc.ControllerPeerService;
import dev.isochrone.region.grpc.DirectoriesService;
import dev.isochrone.region.grpc.GrpcSplitCalls;
import dev.isochrone.region.homes.HomeMover;
import dev.isochrone.region.homes.RegionFailovers;
import dev.isochrone.region.homes.StandbyDriver;
import dev.isochrone.region.homes.grpc.FencingService;
import dev.isochrone.region.homes.grpc.HomeDirectoryService;
import dev.isochrone.region.homes.grpc.RulingsService;
import dev.isochrone.region.load.BalanceDriver;
import dev.isochrone.region.load.FollowDriver;
import dev.isochrone.region.load.FollowRequests;
import dev.isochrone.region.load.LoadCalls;
import dev.isochrone.region.load.ScaleDriver;
import dev.isochrone.region.load.grpc.FollowDirectoryService;
import dev.isochrone.region.load.grpc.GrpcLoadCalls;
import dev.isochrone.region.membership.DirectoryGroups;
import dev.isochrone.region.membership.DirectoryPropagation;
import dev.isochrone.region.metrics.ControllerMetrics;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.relocation.RelocationDriver;
import dev.isochrone.region.relocation.grpc.RelocationsService;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.store.ReplicatedDirectory.MemberEndpoint;
import dev.isochrone.region.tables.CommitDriver;
import dev.isochrone.region.tables.DropWindows;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.region.tables.LoadDriver;
import dev.isochrone.region.tables.grpc.CommitsService;
import dev.isochrone.region.tables.grpc.DefinitionsService;
import dev.isochrone.region.tables.grpc.GrpcFreezeSurvey;
import dev.isochrone.region.tables.grpc.LoadsService;
import dev.isochrone.region.votes.grpc.VotersService;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.Services;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.access.InternalCaller;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.metrics.CertificateMeter;
import dev.isochrone.wire.tls.Credentials;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A running controller. This class only wires the parts together: it opens both directories,
 * creates the drivers of long operations and the gRPC services, and runs the drivers periodically.
 * Several controllers may run in one process.
 */
public final class RegionController implements AutoCloseable {
  private static final int CLUSTER_ID_BYTES = 16;

  /** How often the controller looks for a newer region directory that nodes wait for. */
  private static final long CHECK_MILLIS = 100;

  private final ControllerHost host;
  private final Ticker ticker;
  private final VotingGlobalDirectory globalDirectory;
  private final ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory;
  private final ControlPlane controlPlane;
  private final RegionNodes nodes;
  private final RegionFailovers failovers;
  private final StandbyDriver standbys;
  private final RegionRemover remover;
  private final FollowDriver follow;
  private final BalanceDriver balance;
  private final ScaleDriver scale;
  private final LoadDriver loads;
  private final CommitDriver commits;
  private final RelocationDriver relocations;
  private final VoterReconciler voters;
  private final Monitoring monitoring;
  private final DirectoryWaits waits;
  private final RpcServer server;

  /**
   * Creates all parts, and listens. The survey {@code fences} tells the driver of the standbys
   * whenever a load or staged commit waits for a fence. Only then may that driver bar a region that
   * is away, so that they go on without it.
   */
  private RegionController(
      ControllerHost host, ProcessDiagnostics process, Ticker ticker, CloseOnFailure cleanup)
      throws IOException {
    this.host = host;
    this.ticker = ticker;
    RegionControllerConfig config = host.config;
    DirectoryGroups.Seats seats = host.groups.open();
    regionDirectory = seats.region().directory();
    globalDirectory =
        new VotingGlobalDirectory(
            seats.global().directory(), () -> host.roster.nearestVoters().stream().findFirst());
    controlPlane =
        new ControlPlane(
            new ControlPlane.ControllerIdentity(
                config.self().region(), config.clusterName(), RegionController::generateClusterId),
            globalDirectory,
            regionDirectory,
            new GlobalStateCodec(),
            new Stalls(config.controller(), ticker),
            PhysicalClock.system());
    voters = new VoterReconciler(host.groups, controlPlane, seats, ticker);
    nodes =
        new RegionNodes(
            controlPlane,
            regionDirectory,
            new GrpcSplitCalls(host.channels),
            ticker,
            config.replaceAfter());

    DepartureCalls departureCalls = new GrpcDepartureCalls(host.channels);
    failovers =
        new RegionFailovers(
            controlPlane,
            departureCalls,
            FencingService.probe(host.channels),
            PhysicalClock.system(),
            ticker);
    standbys = new StandbyDriver(controlPlane, departureCalls, StandbyDriver.PATIENCE, ticker);
    remover =
        new RegionRemover(
            controlPlane,
            failovers,
            () -> host.roster.eligible(controlPlane.global()),
            departureCalls,
            host.upkeepThread);
    LoadCalls loadCalls = new GrpcLoadCalls(host.channels);
    follow = new FollowDriver(controlPlane, loadCalls, ticker, PhysicalClock.system());
    balance =
        new BalanceDriver(
            controlPlane, nodes, regionDirectory, loadCalls, config.balance(), ticker);

    scale =
        new ScaleDriver(
            nodes, regionDirectory, loadCalls, config.scale(), config.balance(), ticker);
    FreezeSurvey fences = GrpcFreezeSurvey.ofLoads(host.channels).announcing(standbys::onFence);
    commits = new CommitDriver(controlPlane, fences, ticker);
    loads = new LoadDriver(controlPlane, fences, ticker);
    relocations =
        new RelocationDriver(
            controlPlane, GrpcFreezeSurvey.ofRelocations(host.channels), PhysicalClock.system());
    monitoring =
        Monitoring.of(
            config.self(), process, controlPlane, globalDirectory, regionDirectory, nodes);
    cleanup.add(monitoring.servers());
    host.tls.ifPresent(tls -> CertificateMeter.bind(metrics().registry(), tls));
    host.connections.bindInternalPorts(metrics().registry());
    waits = startWaits();
    cleanup.add(waits);
    server = listen();
    cleanup.add(server);
  }

  /** Starts a controller that shares its process with other servers, for example in tests. */
  public static RegionController start(
      RegionControllerConfig config, Ticker ticker, Consumer<Throwable> onFailure)
      throws IOException {
    return start(config, ProcessDiagnostics.GUEST, ticker, new CompletableFuture<>(), onFailure);
  }

  /**
   * Starts the controller: opens its disk, waits until the others confirm that it is new if it was
   * never accepted, joins the Raft groups of the directories, and then listens.
   *
   * @param process log control and configuration of this process
   * @param stop ends a start that waits for other controllers when it completes
   * @param onFailure notified on any thread of errors after which the controller must stop: a Raft
   *     member failed, the disk belongs to another cluster, or the cluster knows this controller
   *     with another disk
   * @throws IOException if a port is in use, the data directory belongs to another controller or
   *     was lost, or the disk fails
   */
  public static RegionController start(
      RegionControllerConfig config,
      ProcessDiagnostics process,
      Ticker ticker,
      CompletableFuture<?> stop,
      Consumer<Throwable> onFailure)
      throws IOException {
    try (CloseOnFailure cleanup = new CloseOnFailure()) {
      ControllerHost host = new ControllerHost(config, ticker, stop, onFailure, cleanup);
      RegionController controller = new RegionController(host, process, ticker, cleanup);
      controller.startReconciling();
      controller.server.announceServing();
      cleanup.release();
      return controller;
    }
  }

  /**
   * Starts what holds callers' requests until a directory has a newer version, and what propagates
   * the global directory between the controllers.
   */
  private DirectoryWaits startWaits() {
    DirectoryWaits started =
        new DirectoryWaits(
            () ->
                new DirectoryWaits.Versions(
                    globalDirectory.state().version(), regionDirectory.state().version()),
            ticker);
    new DirectoryPropagation(host.config, globalDirectory, started, host.roster, host.ticks, ticker)
        .start();
    var _ =
        host.ticks.scheduleWithFixedDelay(
            started::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    return started;
  }

  private RpcServer listen() throws IOException {
    RegionControllerConfig config = host.config;
    ControllerRegistry registry =
        new ControllerRegistry(
            config.clusterName(),
            config.controller(),
            config.ids(),
            host.disk,
            globalDirectory::state);
    Services services = new Services();
    new DirectoriesService(
            controlPlane,
            nodes,
            waits,
            new ControllerPeerService(
                registry,
                List.of(regionDirectory, globalDirectory.group()),
                group -> Bytes.wrap(host.groups.ratis().storedMembers(group))),
            remover,
            host.channels,
            () -> host.tls.map(Credentials::expires),
            voters::votes,
            voters::stalls)
        .serve(services);
    services.add(InternalCaller.identifyIn(new VotersService(voters::report, voters::restore)));
    new HomeDirectoryService(controlPlane, new HomeMover(controlPlane, PhysicalClock.system()))
        .serve(services);
    new RulingsService(controlPlane).serve(services);
    new FencingService(
            failovers, () -> host.roster.voters().stream().map(MemberEndpoint::internal).toList())
        .serve(services);
    new LoadsService(loads).serve(services);
    var definitions = new DefinitionsService(controlPlane, loads, PhysicalClock.system());
    definitions.serve(services);
    new CommitsService(controlPlane, commits, definitions).serve(services);
    new RelocationsService(relocations).serve(services);
    new AccessServices(controlPlane, nodes).serve(services);
    new FollowDirectoryService(new FollowRequests(controlPlane, follow::candidates))
        .serve(services);
    services.add(monitoring.servers());
    return RpcServer.listen(
        host.listenConfig(), services.all(), Optional.empty(), host.connections.internal());
  }

  private void startReconciling() {
    ControllerReconciler reconciler =
        new ControllerReconciler(
            host.config,
            host.disk,
            globalDirectory,
            regionDirectory,
            controlPlane,
            nodes,
            host.roster);
    host.repeat(host.votersThread, voters::reconcile);
    host.repeatAtStart(host.upkeepThread, reconciler::advanceFounding);
    host.repeat(
        host.upkeepThread,
        () -> {
          reconciler.reconcile();
          remover.advance();
          failovers.advance();
          standbys.advance(controlPlane.isGlobalLeader());
          follow.advance();
          balance.advance();
          scale.advance();
          commits.advance(controlPlane.isGlobalLeader());
          loads.advance(controlPlane.isGlobalLeader());
          relocations.advance(controlPlane.isGlobalLeader());
          purgeDroppedTables();
        });
  }

  /**
   * Removes the dropped tables that have been kept long enough for an undrop. A purge that fails is
   * tried again in the next round.
   */
  private void purgeDroppedTables() {
    if (controlPlane.isGlobalLeader()) {
      new DropWindows(controlPlane.global())
          .expired(Instant.ofEpochMilli(PhysicalClock.system().millis()))
          .forEach(purge ->
              controlPlane
                  .stalls()
                  .start("the purge of " + purge.table(), () -> controlPlane.submit(purge)));
    }
  }

  /** The region of this controller. */
  public Region region() {
    return controlPlane.region();
  }

  /** The directory that this controller currently serves. */
  public Outcome<DirectoryView> view() {
    return controlPlane.view(Optional.empty());
  }

  /** The cluster; empty before this controller has joined one. */
  public Optional<ClusterId> cluster() {
    return controlPlane.global().cluster().map(cluster -> cluster.id());
  }

  /** The controller's metrics. */
  public ControllerMetrics metrics() {
    return monitoring.metrics();
  }

  /** Whether this controller believes that it leads its region's directory. */
  public boolean isRegionLeader() {
    return regionDirectory.isLeader();
  }

  /** Whether this controller believes that it leads the global directory. */
  public boolean isGlobalLeader() {
    return controlPlane.isGlobalLeader();
  }

  /** The Raft group of the region directory, then that of the global one if this is a voter. */
  List<Group<?>> groups() {
    List<Group<?>> groups = new ArrayList<>(List.of(regionDirectory.group()));
    controlPlane.votedDirectory().ifPresent(voted -> groups.add(voted.group()));
    return groups;
  }

  /** Stops accepting calls, stops its Raft members and releases all resources. Blocks. */
  @Override
  public void close() {
    waits.close();
    server.close();
    monitoring.servers().close();
    host.close();
  }

  private static ClusterId generateClusterId() {
    byte[] id = new byte[CLUSTER_ID_BYTES];
    new SecureRandom().nextBytes(id);
    return new ClusterId(HexFormat.of().formatHex(id));
  }
}
