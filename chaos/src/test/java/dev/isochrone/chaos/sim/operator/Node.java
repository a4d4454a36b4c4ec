package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulatedClock;
import dev.isochrone.hlc.ClockBound;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.replication.Peer;
import dev.isochrone.server.directory.RegionLease;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.feed.FeedPart;
import dev.isochrone.zone.feed.Feeds;
import dev.isochrone.zone.feed.PartQuery;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.links.LinkPauseHandler;
import dev.isochrone.zone.partition.homes.DepartureFlush;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.transaction.Transactions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node with one disk, and the product's gateway, lease and status. It replaces {@code ZoneNode},
 * {@code ClusterMembership}, {@code DirectoryCache}, {@code LeaseRenewer} and their gRPC calls.
 */
final class Node extends Server implements RequestForwarder, ClockBound.Store {
  private static final long TICK_MILLIS = 200;
  private static final long CLOSE_MILLIS = 600;
  private static final long REPORT_MILLIS = 1_000;
  private static final long START_ALONE_MILLIS = 2_000;
  private static final long START_WAIT_MILLIS = 3_000;
  private static final Duration FLUSH_MAX = Duration.ofSeconds(3);
  private static final Refusal NOT_READY = Refusal.of(RefusalCode.NOT_READY, "it is starting");

  /** The product's parts in one run of the process. */
  private record Parts(
      ClockBound bound,
      Keyring keys,
      RegionLease lease,
      Replicas replicas,
      Gateway gateway,
      Transactions transactions,
      Feeds feeds,
      ClusterView view,
      LinkPauseHandler links) {}

  private final Site site;
  private final Zone zone;
  private final InstanceId instance;
  private final SimulatedClock wallClock;

  // The disk.
  private final SortedMap<Integer, Replicas.Disk> stores = new TreeMap<>();
  private HlcTimestamp clockBound = HlcTimestamp.MIN;
  private @Nullable DirectoryView view;

  // The process.
  private @Nullable Parts parts;
  private long startedMillis;
  private boolean isRegistered;
  private boolean knowsVoters;

  Node(Site site, NodeId id, Zone zone) {
    super(site.world(), id);
    this.site = site;
    this.zone = zone;
    this.instance = world.newDisk();
    this.wallClock = new SimulatedClock(scheduler, scheduler.between(-100, 100));
  }

  @Override
  void onStart() {
    startedMillis = scheduler.millis();
    isRegistered = false;
    knowsVoters = false;
    every(TICK_MILLIS, this::tick);
  }

  @Override
  void onKill() {
    Optional.ofNullable(parts).ifPresent(running -> running.replicas().crash());
    parts = null;
  }

  private void tick() {
    if (!isRegistered) {
      register();
    }
    if (isRegistered || view != null) {
      fetchDirectory();
    }
    if (parts != null) {
      extendClockBound();
      renewLease();
      replicas().tick();
      transactions().tick();
    } else if (view != null
        && (isRegistered || scheduler.millis() >= startedMillis + START_ALONE_MILLIS)) {
      open();
    }
  }

  private void register() {
    Controller controller = site.controller();
    RegionNodes.Introduction introduction =
        new RegionNodes.Introduction(
            Optional.empty(),
            site.region(),
            new RegisteredNode(entry(), instance),
            Optional.empty(),
            /* isNewDisk= */ view == null,
            FormatLevel.NEWEST);
    call(
        controller,
        () -> controller.parts().nodes().register(introduction),
        outcome -> {
          if (outcome instanceof Outcome.Done<RegionNodes.Registration> done && !isRegistered) {
            isRegistered = true;
            rename(done.value().node());
            world.network().add(this);
          }
        });
  }

  /** Asks the controller, or another node if that does not answer. Some directories come late. */
  private void fetchDirectory() {
    Controller controller = site.controller();
    if (reaches(controller)) {
      knowsVoters = true;
      Controller.Parts source = controller.parts();
      if (isNewer(source.global().state().version(), source.region().state().version())
          && source.plane().view(Optional.of(World.CLUSTER))
              instanceof Outcome.Done<DirectoryView> done) {
        take(done.value());
      }
    } else {
      world
          .anyOf(site.openNodes())
          .filter(this::reaches)
          .map(Node::view)
          .filter(other -> isNewer(other.globalVersion(), other.regionVersion()))
          .ifPresent(this::take);
    }
  }

  private boolean isNewer(long global, long region) {
    DirectoryView known = view;
    return known == null
        || (global >= known.globalVersion()
            && region >= known.regionVersion()
            && global + region > known.globalVersion() + known.regionVersion());
  }

  private void take(DirectoryView next) {
    if (scheduler.chance(60)) {
      view = next;
      if (isOpen()) {
        followDirectory();
      }
    }
  }

  private void followDirectory() {
    parts().lease().onPolicy(directory().overrides().versions().leases());
    view()
        .region()
        .keys()
        .ifPresent(
            keys -> {
              keys.wrapped().keySet().forEach(id -> parts().keys().add(site.key(id)));
              parts().keys().find(keys.primary()).ifPresent(parts().keys()::setPrimary);
            });
  }

  private void renewLease() {
    RegionLease lease = parts().lease();
    if (knowsVoters && lease.needsGrant()) {
      long asked = scheduler.nanos();
      int obeyed = lease.obeyedVersion();
      world
          .findLeader()
          .ifPresent(
              leader ->
                  call(
                      leader,
                      () ->
                          leader
                              .parts()
                              .failovers()
                              .renew(
                                  World.CLUSTER,
                                  site.region(),
                                  id(),
                                  obeyed,
                                  /* knownVersion= */ 0),
                      outcome -> {
                        if (outcome instanceof Outcome.Done<Integer> done) {
                          lease.onGrant(asked, done.value());
                        }
                      }));
    }
  }

  /** The node of a removed region does not start again. */
  private void open() {
    if (directory().region(site.region()).isEmpty()) {
      return;
    }
    ClockBound bound = openClockBound();
    RegionLease lease =
        new RegionLease(
            directory().overrides().versions().leases(),
            /* mayBeFailedOver= */ !stores.isEmpty() && directory().regions().size() > 1,
            scheduler::nanos);
    ResponseBatch responses = new ResponseBatch();
    Keyring keys = Keyring.of();
    Replicas replicas =
        new Replicas(
            this,
            stores,
            new PartitionReplica.Context(
                bound.clock(), scheduler::nanos, responses, keys, TimeGaps.now(bound.clock())));
    LocalNode local =
        new LocalNode(
            id(), replicas::region, lease::check, RowSealer.NONE, () -> FormatLevel.FIRST);
    Gateway gateway =
        new Gateway(
            local,
            this::directory,
            new Gateway.Clocks(bound.clock(), scheduler::nanos, responses),
            replicas,
            this,
            () -> 1,
            MemoryBudget.DEFAULT,
            Runnable::run);
    DiskUsageMonitor disk = new DiskUsageMonitor(() -> 0, DiskWatermarks.DEFAULT, scheduler::nanos);
    parts =
        new Parts(
            bound,
            keys,
            lease,
            replicas,
            gateway,
            new Transactions(
                local,
                gateway,
                replicas,
                bound.clock(),
                new TransactionNetwork(this),
                scheduler.random()::nextLong,
                MemoryBudget.DEFAULT.transactionBytes()),
            new Feeds(
                site.region(),
                local,
                gateway,
                replicas,
                bound.clock(),
                this::readPart,
                List::of,
                new HistoryThreads(this::onDisk)),
            new ClusterView(
                local, entry(), gateway, bound.clock(), replicas, disk, monitoring(replicas)),
            new LinkPauseHandler(local, gateway, replicas, () -> {}, this::formatLevel));
    followDirectory();
    replicas.tick();
    after(START_WAIT_MILLIS, lease::endStartWait);
    every(CLOSE_MILLIS, replicas::closeTimestamps);
    every(REPORT_MILLIS, this::report);
  }

  private void onDisk(Runnable read) {
    after(scheduler.between(0, scheduler.chance(10) ? 100 : 2), read);
  }

  private CompletableFuture<Outcome<FeedPart>> readPart(
      Region region, NodeEntry entry, PartQuery query) {
    Node other = world.site(region).node(entry.id());
    CompletableFuture<Outcome<FeedPart>> part = new CompletableFuture<>();
    call(other, () -> other.ifOpen(() -> other.feeds().readPart(query)), part::complete);
    return part;
  }

  private ClusterView.MonitoringSources monitoring(Replicas replicas) {
    Controller controller = site.controller();
    return new ClusterView.MonitoringSources(
        replicas::stats,
        partition -> new TreeMap<>(),
        partition -> Duration.ZERO,
        replicas::silentMembers,
        replicas::links,
        () ->
            List.of(
                new NodeStatus.Controller(
                    Address.of(controller.endpoint()),
                    reaches(controller) ? Duration.ZERO : Duration.ofSeconds(1))),
        () -> Measured.NOTHING,
        Optional::empty,
        this::formatLevel,
        Optional::empty,
        () -> NodeStatus.FailingKeys.NONE,
        List::of);
  }

  private void report() {
    Controller controller = site.controller();
    RegionNodes.Report report =
        new RegionNodes.Report(id(), instance, replicas().applied(), List.of(), /* logsMax= */ 0);
    call(controller, () -> controller.parts().nodes().report(World.CLUSTER, report), outcome -> {});
  }

  private ClockBound openClockBound() {
    try {
      return ClockBound.open(this, wallClock, HybridClock.OFFSET_MAX);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void extendClockBound() {
    try {
      parts().bound().extend();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Runs a request, unless the node is still starting. */
  <T> CompletableFuture<Outcome<T>> ifOpen(Supplier<CompletableFuture<Outcome<T>>> request) {
    return isOpen() ? request.get() : CompletableFuture.completedFuture(Outcome.refused(NOT_READY));
  }

  CompletableFuture<Outcome<Optional<Refusal>>> pausePrepares(int partition) {
    return ifOpen(
        () ->
            replicas()
                .find(partition)
                .map(PartitionReplica::pausePrepares)
                .orElse(CompletableFuture.completedFuture(Optional.of(NOT_READY)))
                .thenApply(Outcome::done));
  }

  /**
   * Flushes a partition for the departures of a controller's directory, as {@code
   * DeparturesService} does.
   */
  CompletableFuture<Outcome<Boolean>> flush(Directory asked, int partition) {
    DepartureFlush flush =
        new DepartureFlush(
            asked.departures().stream().filter(Departure::isPending).toList(),
            DepartureCalls.survivors(asked).stream()
                .map(region -> new Peer(region.region(), region.origin()))
                .toList());
    int partitions = asked.region(site.region()).orElseThrow().layout().entries().size();
    return ifOpen(
        () ->
            replicas()
                .find(partition)
                .filter(PartitionReplica::isLeader)
                .filter(leader -> leader.metadata().parts().split().partitions() <= partitions)
                .filter(
                    leader ->
                        asked.copyPlan().byTable().isEmpty()
                            || replicas().hasHandedOver(partition, flush.departures()))
                .map(leader -> flush.run(leader, TimeLimit.in(FLUSH_MAX, scheduler::nanos)))
                .orElse(CompletableFuture.completedFuture(Optional.of(NOT_READY)))
                .thenApply(
                    problem ->
                        problem
                            .<Outcome<Boolean>>map(Outcome::refused)
                            .orElse(Outcome.done(true))));
  }

  /** Copies the disk of the stopped node. The result restores it. */
  Runnable backUp() {
    SortedMap<Integer, Replicas.Disk> copies = new TreeMap<>(stores);
    copies.replaceAll((partition, store) -> store.reopened());
    DirectoryView copiedView = view;
    List<Runnable> logs = site.logs().stream().map(log -> log.group().backUp(member())).toList();
    return () -> {
      stores.clear();
      stores.putAll(copies);
      view = copiedView;
      site.logs().forEach(log -> log.group().erase(member()));
      logs.forEach(Runnable::run);
    };
  }

  @Override
  public HlcTimestamp load() {
    return clockBound;
  }

  @Override
  public void save(HlcTimestamp bound) {
    clockBound = bound;
  }

  @Override
  public CompletableFuture<Outcome<WriteAnswer>> write(
      Target target, WriteRequest request, TimeLimit deadline) {
    throw new AssertionError("forwarded to " + target);
  }

  @Override
  public CompletableFuture<Outcome<ReadAnswer>> read(
      Target target, ReadRequest request, TimeLimit deadline) {
    throw new AssertionError("forwarded to " + target);
  }

  private NodeEntry entry() {
    return new NodeEntry(id(), zone, endpoint(), endpoint(), Optional.of(endpoint()));
  }

  private Parts parts() {
    return Objects.requireNonNull(parts);
  }

  /** Whether the node runs, and has opened its replicas. */
  boolean isOpen() {
    return parts != null;
  }

  DirectoryView view() {
    return Objects.requireNonNull(view);
  }

  Directory directory() {
    return view().directory();
  }

  int formatLevel() {
    return view().global().formatLevel();
  }

  boolean isBeforeUpgrade() {
    return view != null && formatLevel() < FormatLevel.NEWEST;
  }

  boolean hasDirectory() {
    return view != null;
  }

  NodeStatus status() {
    return parts().view().status();
  }

  Replicas replicas() {
    return parts().replicas();
  }

  Gateway gateway() {
    return parts().gateway();
  }

  Transactions transactions() {
    return parts().transactions();
  }

  Feeds feeds() {
    return parts().feeds();
  }

  LinkPauseHandler links() {
    return parts().links();
  }

  HybridClock clock() {
    return parts().bound().clock();
  }

  SimulatedClock wallClock() {
    return wallClock;
  }

  Site site() {
    return site;
  }

  Zone zone() {
    return zone;
  }

  @Override
  Optional<Site> location() {
    return Optional.of(site);
  }
}
