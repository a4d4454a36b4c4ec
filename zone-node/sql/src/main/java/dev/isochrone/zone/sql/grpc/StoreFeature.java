package dev.isochrone.zone.sql.grpc;

import dev.isochrone.model.LastResult;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.Store;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.zone.boot.SqlLayer;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.grpc.CollectedScan;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import dev.isochrone.zone.sql.ContinuousViews;
import dev.isochrone.zone.sql.DefinedTables;
import dev.isochrone.zone.sql.FailoverChecks;
import dev.isochrone.zone.sql.GatewayLocks;
import dev.isochrone.zone.sql.NodeBackends;
import dev.isochrone.zone.sql.NodeStores;
import dev.isochrone.zone.sql.NodeWork;
import dev.isochrone.zone.sql.NotificationFeeds;
import dev.isochrone.zone.sql.PatchRecovery;
import dev.isochrone.zone.sql.SpilledWrites;
import dev.isochrone.zone.sql.StoreContext;
import dev.isochrone.zone.sql.Undrops;
import dev.isochrone.zone.sql.UntiedTables;
import dev.isochrone.zone.sql.fragment.FragmentThreads;
import dev.isochrone.zone.sql.fragment.Fragments;
import dev.isochrone.zone.sql.index.CopyIndexes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Creates, connects, schedules and closes the parts that SQL needs on a node: the engine, table
 * locks, the calls to other nodes, and background work such as continuous views and erasures. It
 * also gives each connection its {@link Store}, the interface through which the engine reaches
 * rows.
 */
final class StoreFeature implements NodeFeature {
  private static final Duration LOAD_RENEWAL = Duration.ofSeconds(3);
  private static final Duration ENGINE_TICK = Duration.ofSeconds(10);
  private static final Duration LOCK_RENEWAL = Duration.ofSeconds(1);

  private final ScanForwarder scanForwarder;
  private final DirectorySpread spread;
  private final GrpcDirectoryChanges changes;
  private final GrpcBackendCalls backends;
  private final GrpcStatementCalls statements;
  private final GrpcLocks lockCalls;
  private final GatewayLocks locks;
  private final GrpcDiskRoom room;

  /** Finishes the staged commits that are decided, but whose gateways have fallen silent. */
  private final PatchRecovery recovery;

  /** Verifies indexes and foreign keys after each event that may have torn transactions. */
  private final FailoverChecks checks;

  private final NodeStores stores;
  private final Engine engine;
  private final DefinedTables defined;
  private final Undrops undrops;
  private final ContinuousViews views;
  private final NotificationFeeds notifications;
  private final NodeErasures erasures;
  private final FragmentThreads fragmentThreads;

  /**
   * Run the further pages of fragments that have used up the time of a page, so that short
   * fragments don't queue behind them. A <b>fragment</b> is a part of a query's plan that runs at a
   * partition.
   */
  private final FragmentThreads longFragmentThreads;

  private final Fragments fragments;
  private final CopyIndexes indexes;

  StoreFeature(SqlLayer.Parts parts) {
    NodeParts node = parts.node();
    Gateway gateway = parts.gateway();
    ScanManager scans = parts.scans();
    var self = new ForwardingGateway(node.cluster(), node.self().id(), gateway.localRegion());
    this.scanForwarder =
        new ScanForwarder(self, node.channels()::to, scans.limits(), node.ticker());
    this.spread = new DirectorySpread(node);
    this.changes = new GrpcDirectoryChanges(node, spread);
    node.stalls().addSource(changes::findIdleLoads);
    Path root = node.data().root();
    SpillSpace spillSpace =
        new SpillSpace(
            root,
            root.toFile()::getUsableSpace,
            () -> DiskSpace.bytesBelow(root, node.config().disk().refuse()));
    this.engine = new Engine(node.physicalClock(), node.ticker(), node.random(), spillSpace);
    engine.budget().shareProcessors(FragmentThreads.COUNT, FragmentThreads::threadNanos);
    NodeWork.connect(engine.activity(), node.work());
    this.backends =
        new GrpcBackendCalls(
            node.channels(),
            new NodeBackends(
                node.self().id(), engine.activity(), parts.transactions().coordinator()));
    this.statements = new GrpcStatementCalls(node, parts.access(), engine, parts.transactions());
    this.lockCalls = new GrpcLocks(node);
    this.locks = new GatewayLocks(lockCalls);
    // The node's transactions must take SQL's table and advisory locks into account.
    parts.transactions().respect(locks);
    AtomicLong requests = new AtomicLong();
    var context =
        new StoreContext(
            node,
            gateway,
            scans.context().replicas(),
            parts.transactions().coordinator(),
            backends,
            statements,
            locks,
            (caller, waiter) -> new GrpcConflictLog(node, caller, waiter),
            request -> CollectedScan.read(scans, scanForwarder, node.stats().clients(), request),
            parts.feeds()::readHereOrAtHeir,
            () -> "sql-" + requests.incrementAndGet(),
            new LastResult<>(StoreContext::findTransactionalHomes));
    this.room = new GrpcDiskRoom(node);
    this.recovery = new PatchRecovery(context, changes);
    this.stores = new NodeStores(context, changes, room, parts.access().audit());
    context.coordinator().spillTo(() -> new SpilledWrites(spillSpace, node.random()));
    this.defined = new DefinedTables(stores, engine, parts.access().callerOfNode());
    this.undrops = new Undrops(stores, engine);
    this.notifications = new NotificationFeeds(stores);
    this.views = new ContinuousViews(stores, engine, parts.access().callerOfNode());
    this.indexes = new CopyIndexes(parts, stores::tables, engine, spillSpace);
    scans.filterBy(indexes);
    this.erasures = new NodeErasures(context, stores, engine, parts, spread);
    this.fragmentThreads = new FragmentThreads(node, parts.replicas());
    this.longFragmentThreads = new FragmentThreads(node, parts.replicas());
    this.checks = new FailoverChecks(stores, engine, parts.access().callerOfNode());
    node.stalls().addSource(checks::listDamages);
    node.stalls().addSource(new UntiedTables(stores, engine)::list);
    long keptBytesMax = node.config().memory().writeBytes();
    this.fragments =
        parts
            .transactions()
            .serveFragments((calls, reads) ->
                new Fragments(calls, reads, fragmentThreads, longFragmentThreads, keptBytesMax));
  }

  NodeStores nodeStores() {
    return stores;
  }

  Engine engine() {
    return engine;
  }

  DefinedTables definedTables() {
    return defined;
  }

  CopyIndexes indexes() {
    return indexes;
  }

  Undrops undrops() {
    return undrops;
  }

  /** The store of one connection. */
  Store storeOf(Caller caller) {
    return stores.storeOf(caller);
  }

  @Override
  public void declare(Permissions permissions) {
    erasures.declare(permissions);
  }

  @Override
  public void serve(Services clients, Services servers) {
    erasures.serve(clients, servers);
    spread.serve(servers);
    room.serve(servers);
    backends.serve(servers);
    statements.serve(servers, stores, spread);
    lockCalls.serve(servers, locks.keeper());
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(LOAD_RENEWAL, changes::renewCommitsAndLoads);
    tasks.every(ENGINE_TICK, engine::tick);
    tasks.every(NodeTasks.TICK, notifications::tick);
    tasks.every(NodeTasks.TICK, views::tick, fragments::tick, indexes::tick, locks.keeper()::tick);
    tasks.every(LOCK_RENEWAL, locks::renew, recovery::tick, checks::tick);
    tasks.now(locks.keeper()::tick);
  }

  /**
   * The first step of a stop: ends all that reads from snapshots, because a store can't close
   * before that. {@code closeStreams} follows, then the ports close, and then {@code close} runs.
   */
  @Override
  public void closeReaders() {
    checks.close();
    notifications.close();
    erasures.close();
    statements.close();
    fragmentThreads.close();
    longFragmentThreads.close();
    indexes.close();
  }

  @Override
  public void closeStreams() {
    scanForwarder.close();
  }

  @Override
  public void close() {
    recovery.close();
    undrops.close();
    views.close();
    defined.close();
  }

  /**
   * Stops as a crash would, in place of {@code closeStreams} and {@code close}. {@code
   * closeReaders} has run before it.
   */
  @Override
  public void kill() {
    statements.kill();
    checks.close();
    notifications.close();
    recovery.close();
    undrops.close();
    views.close();
    defined.close();
  }
}
