package dev.isochrone.zone.sql;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.ConflictLog;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreAccess;
import dev.isochrone.sql.store.StoreErasures;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The engine's {@link Store} for one caller, usually a connection of SQL. It answers questions
 * about tables and homes from the node's directory, and creates the caller's transactions ({@link
 * NodeTransaction}) and staged commits ({@link NodeCommit}). Not thread-safe.
 */
final class NodeStore implements Store {
  private static final Duration FEED_PAUSE = Duration.ofMillis(20);

  private final NodeStores stores;
  private final StoreContext context;
  private final TableGrants grants;
  private final DirectoryChanges changes;
  private final DiskRoom room;
  private final SchemaGrants schema;
  private final TableWaits closed;
  private final NodeAccess access;
  private final ConnectionTransactions transactions;

  /**
   * The session token that covers this caller's writes, so that its reads of copies include them.
   */
  private final AtomicReference<SessionToken> seen;

  private final AtomicLong usedNanos;

  /** The table and advisory locks of this caller. */
  private final OwnerLocks locks;

  /**
   * The region of the client's gateway. It is another region than this node's if the gateway has
   * forwarded the statement here.
   */
  private final Region userRegion;

  NodeStore(
      NodeStores stores,
      TableGrants grants,
      DirectoryChanges changes,
      DiskRoom room,
      AuditTrail audit,
      Region userRegion) {
    this.userRegion = userRegion;
    this.stores = stores;
    this.context = grants.context();
    this.grants = grants;
    this.changes = changes;
    this.room = room;
    this.transactions = new ConnectionTransactions(context.coordinator());
    this.usedNanos = new AtomicLong(context.node().ticker().nanos());
    this.seen = new AtomicReference<>(SessionToken.empty(context.node().cluster()));
    this.locks = OwnerLocks.ofConnection(context, transactions, waiter(() -> {}));
    this.schema = new SchemaGrants(grants, locks, audit);
    this.access = new NodeAccess(schema, changes, waiter(() -> {}));
    this.closed = new TableWaits(context, locks);
  }

  @Override
  public StoreAccess access() {
    return access;
  }

  @Override
  public StoredTables tables() {
    return stores.tables();
  }

  @Override
  public List<TableSpec> keptTables() {
    return context.directory().sqlTables().kept();
  }

  @Override
  public boolean isOn(FormatFeature feature) {
    return feature.isOn(context.node().formatLevel());
  }

  @Override
  public boolean hasControllers() {
    return context.node().controllers().hasControllers();
  }

  @Override
  public boolean canSee(TableSpec table) {
    return Temporary.has(table) || grants.canSee(table);
  }

  @Override
  public boolean canDrop(TableSpec table) {
    return grants
        .caller()
        .meets(
            Demand.toInspect(Action.SCHEMA)
                .on(grants.demands().table(table).with(Target.Status.ORDINARY)));
  }

  @Override
  public void recordDenial(TableSpec table) {
    var _ =
        grants
            .caller()
            .admit("Data/Scan", Demand.toSee(grants.demands().table(table)).withDetail("sql"));
  }

  @Override
  public boolean hasSubjects(TableSpec table) {
    return context
        .node()
        .controllers()
        .newestCopy()
        .filter(copy -> copy.subjects().covers(table))
        .isPresent();
  }

  @Override
  public StoreErasures erasures(int pid, Runnable checkCancelled) {
    return stores.erasuresOf(grants.caller(), pid, checkCancelled);
  }

  @Override
  public boolean isEncrypted() {
    return context.node().controllers().newestCopy().flatMap(FetchedDirectory::keys).isPresent();
  }

  @Override
  public StoreLocks locks() {
    return locks;
  }

  @Override
  public void admit(NamedLock lock) {
    grants.lock(lock);
  }

  @Override
  public void checkWriter(int tableId) {
    grants.context().directory().table(tableId).ifPresent(grants::checkWriter);
  }

  @Override
  public Region region() {
    return context.gateway().localRegion();
  }

  @Override
  public void onTenantWrite(TableSpec tenants, Key tenant) {
    context
        .place(tenants, tenant)
        .toOptional()
        .ifPresent(
            placed -> context.gateway().traffic().onTenantWrite(placed.place(), userRegion()));
  }

  @Override
  public void offer(Runnable task) {
    try {
      context.coordinator().spills().execute(task);
    } catch (RejectedExecutionException e) {
      // The caller does the task itself.
    }
  }

  @Override
  public Region userRegion() {
    return userRegion;
  }

  SessionToken written() {
    return Objects.requireNonNull(seen.get());
  }

  /**
   * Tells where the leaders of this region's partitions are. {@code HERE}: all are on this node.
   * {@code ON_ONE_NODE}: all are on one other node, to which queries can be forwarded. {@code
   * FOLLOWED}: the same, but this node's replicas keep up, and can serve reads of READ COMMITTED.
   * {@code ELSEWHERE}: they are on several nodes or unknown, or the format level allows no such
   * forwarding.
   */
  @Override
  public Leaders leaders() {
    Optional<NodeId> only = context.onlyLeader();
    if (only.equals(Optional.of(context.node().self().id()))) {
      return Leaders.HERE;
    }
    if (only.isEmpty() || !isOn(FormatFeature.QUERIES_AT_LEADERS)) {
      return Leaders.ELSEWHERE;
    }
    return context.coordinator().ownReplicas().areFollowersCurrent()
        ? Leaders.FOLLOWED
        : Leaders.ON_ONE_NODE;
  }

  @Override
  public boolean canForward() {
    return context.directory().regions().size() > 1 && isOn(FormatFeature.FORWARDED_STATEMENTS);
  }

  /**
   * Has a node of another region run a statement, at most once. If {@code home} is this region, it
   * sends a query to the node that leads all its partitions. Returns empty if nothing was sent, and
   * no bytes if the statement was refused without effect.
   */
  @Override
  public Optional<Bytes> forward(
      Region home, Bytes statement, boolean isWrite, Runnable checkCancelled) {
    StatementCalls calls = context.statements();
    return (home.equals(region())
            ? context
                .onlyLeader()
                .flatMap(leader -> calls.sendQuery(leader, grants.caller(), statement))
            : calls.send(home, grants.caller(), statement, isWrite))
        .map(call ->
            isWrite
                ? awaitWrite(home, call, waiter(checkCancelled))
                : waiter(checkCancelled).await(call))
        .map(outcome -> outcome.fold(this::accept, refusal -> Bytes.EMPTY));
  }

  /**
   * Waits for a write that was forwarded to another region. If its outcome is unknown, this throws
   * only once the write can no longer begin its commit. So the write can't overtake the session's
   * next one.
   *
   * <p>The other node begins the commit within {@code AGE_MAX} after the statement was sent, or
   * never. The wait adds the greatest offset between the two clocks. A cancel does not take the
   * write back, so after a cancel this still waits that long for the answer.
   */
  private <T> Outcome<T> awaitWrite(
      Region home, CompletableFuture<Outcome<T>> call, Waiter waiter) {
    Duration patience = StatementCalls.AGE_MAX.plus(context.node().clock().offsetMax());
    TimeLimit settled = TimeLimit.in(patience, waiter.ticker());
    Refusal doubt =
        Refusal.of(
            RefusalCode.OUTCOME_UNKNOWN,
            "region "
                + home
                + " has not answered the forwarded statement, which may have committed");
    Outcome<T> outcome;
    try {
      outcome = waiter.await(call);
    } catch (SqlException cancel) {
      outcome =
          call.completeOnTimeout(Outcome.refused(doubt), patience.toMillis(), TimeUnit.MILLISECONDS)
              .join();
    }
    if (outcome instanceof Outcome.Refused<T> refused
        && refused.refusal().kind() == RefusalKind.UNKNOWN) {
      waiter.uncancellable().pause(settled.remaining());
      throw SqlErrors.of(doubt);
    }
    return outcome;
  }

  private Bytes accept(StatementCalls.Answer answer) {
    seen.updateAndGet(answer.written()::join);
    return answer.bytes();
  }

  @Override
  public HlcTimestamp now() {
    return context.node().clock().now();
  }

  @Override
  public SortedSet<Region> homes(TableSpec table, Optional<Key> prefix) {
    return context.homes(table, prefix.map(ScanRange::of).orElse(ScanRange.ALL));
  }

  @Override
  public SortedSet<Region> possibleHomes(TableSpec table) {
    return context.directory().homes(table);
  }

  @Override
  public SortedMap<String, Region> formerHomes(TableSpec table) {
    return FormerHomes.of(context.directory(), table, isOn(FormatFeature.FORMER_HOMES));
  }

  @Override
  public void checkHeirs(TableSpec table) {
    SqlErrors.throwIfRefused(new Standbys(context.directory()).checkHeirs(table));
  }

  @Override
  public void awaitRegions(TableSpec table, Runnable checkCancelled) {
    Waiter waiter = waiter(checkCancelled);
    context.requirePresent(table, context.directory().homes(table), waiter);
    changes.probe(List.of(table.id()), waiter);
    context.awaitRegions(waiter);
  }

  @Override
  public boolean sharesHomes(TableSpec index, TableSpec table) {
    return grants.sharesHomes(index, table);
  }

  @Override
  public int partitionCount(Region region) {
    return context
        .directory()
        .region(region)
        .map(entry -> entry.layout().partitions().size())
        .orElse(1);
  }

  @Override
  public boolean hasCopy(TableSpec table) {
    return context.hasCopy(table);
  }

  @Override
  public boolean areColocated(TableSpec first, TableSpec second) {
    return ScannedHomes.areColocated(context.directory(), first, second);
  }

  @Override
  public boolean canRead(TableSpec table) {
    return Temporary.has(table) || grants.canScan(table);
  }

  /**
   * The next page of a table's changes. Empty if this region can't continue the feed: the refusal
   * is final, for example because changes are gone, or names another home. Other refusals throw.
   */
  @Override
  public Optional<FeedPage> changes(TableSpec table, FeedStart start) {
    FeedRequest request = feedRequest(table, start);
    Outcome<FeedPage> page = waiter(() -> {}).await(context.feeds().apply(request));
    return page instanceof Outcome.Refused<?> refused
            && (refused.refusal().kind() == RefusalKind.NEVER
                || refused.refusal().code() == RefusalCode.NOT_HOME)
        ? Optional.empty()
        : Optional.of(SqlErrors.valueOf(page));
  }

  @Override
  public void forEachChange(
      TableSpec table,
      HlcTimestamp after,
      HlcTimestamp upTo,
      Runnable checkCancelled,
      Consumer<RowChange> action) {
    Waiter waiter = waiter(checkCancelled);
    FeedStart start = new FeedStart.Moment(after);
    for (HlcTimestamp reached = after; upTo.isAfter(reached); ) {
      FeedRequest request = feedRequest(table, start);
      Outcome<FeedPage> read = waiter.repeat(deadline -> context.feeds().apply(request));
      if (read instanceof Outcome.Refused<?> refused
          && refused.refusal().code() == RefusalCode.HISTORY_GONE) {
        throw SqlErrors.of(Refusals.conflict(refused.refusal().message()));
      }
      FeedPage page = SqlErrors.valueOf(read);
      page.changes().stream().filter(change -> !change.time().isAfter(upTo)).forEach(action);
      // The feed has no further changes yet, and has not reached the end. Fail if one of the
      // table's homes is away, because the feed would wait for it. Otherwise ask again shortly.
      if (page.changes().isEmpty() && upTo.isAfter(page.upTo())) {
        context.requirePresent(table, context.homes(table, ScanRange.ALL), waiter);
        waiter.pause(FEED_PAUSE);
      }
      checkCancelled.run();
      start = FeedStart.after(page.token());
      reached = page.upTo();
    }
  }

  private FeedRequest feedRequest(TableSpec table, FeedStart start) {
    context.requireCurrent(table);
    grants.scan(table, List.of(ScanRange.ALL), StoreTransaction.Guard.NONE, ReadLevel.EVENTUAL);
    var scope =
        new FeedScope(
            Optional.empty(),
            context.domainOf(table, ScanRange.ALL),
            FeedScope.Shard.WHOLE,
            FeedOrder.TRANSACTION);
    return new FeedRequest(context.newHeader(), table.name(), scope, start, 0, Duration.ZERO);
  }

  /**
   * A number that differs between clusters, and changes with each failover, which may take back
   * rows that were read.
   */
  @Override
  public int lineage() {
    HomeVersions versions = context.directory().overrides().versions();
    int lastFailover =
        Stream.concat(
                versions.failovers().values().stream(), versions.cuts().stream().map(Cut::since))
            .reduce(0, Math::max);
    return context.node().cluster().hex().hashCode() + lastFailover;
  }

  @Override
  public ConflictLog conflicts(Runnable checkCancelled) {
    return context.conflicts().apply(grants.caller(), waiter(checkCancelled));
  }

  /**
   * The events that can have lost the last writes of a sequence's counter, each by its home
   * version: failovers, starts on older disks, and restores of the directory.
   */
  @Override
  public Setbacks setbacks() {
    HomeVersions versions = context.directory().overrides().versions();
    // Each restore of the directory has skipped a block of home versions.
    Stream<Integer> restores =
        IntStream.rangeClosed(1, versions.current() / HomeVersions.SKIPPED_BY_RESTORE)
            .mapToObj(count -> count * HomeVersions.SKIPPED_BY_RESTORE);
    return new Setbacks(
        context.node().cluster().hex().hashCode(),
        Stream.concat(versions.cuts().stream().map(Cut::since), restores).toList());
  }

  @Override
  public ValuePool.Drawn draw(
      TableSpec sequence, Key counter, ValuePool.Draw draw, Runnable checkCancelled) {
    grants.checkWriter(sequence);
    Waiter waiter = waiter(checkCancelled);
    PlacedKey placed = SqlErrors.valueOf(context.place(sequence, counter));
    return SqlErrors.valueOf(
        waiter.await(context.coordinator().draw(placed, draw, waiter.deadline())));
  }

  @Override
  public boolean awaitHeirs(Region region, HlcTimestamp upTo, Runnable checkCancelled) {
    Waiter waiter = waiter(checkCancelled);
    return waiter
        .await(context.coordinator().awaitHeirs(region, upTo, waiter.deadline()))
        .toOptional()
        .isPresent();
  }

  @Override
  public Listeners listen() {
    return notifications().listen();
  }

  private NodeNotifications notifications() {
    return new NodeNotifications(stores, grants, changes, waiter(() -> {}));
  }

  @Override
  public LockState lockState() {
    return transactions.lockState().plus(locks.state());
  }

  @Override
  public Backends backends(NodeActivity local, Runnable checkCancelled) {
    Waiter waiter = waiter(checkCancelled);
    return new ClusterBackends(
        context,
        waiter,
        (call, demand, change) ->
            schema.audited(List.of(new SchemaGrants.Need(call, demand)), waiter, change));
  }

  @Override
  public Optional<FirstRows> sample(TableSpec table, int rowsMax) {
    try {
      context.requireCurrent(table);
      grants.scan(table, List.of(ScanRange.ALL), StoreTransaction.Guard.NONE, ReadLevel.EVENTUAL);
      return Optional.of(new PlainRows(context, waiter(() -> {}), seen).sample(table, rowsMax));
    } catch (SqlException e) {
      return Optional.empty();
    }
  }

  @Override
  public NodeTransaction begin(StoreTransaction.Options options, Runnable checkCancelled) {
    return new NodeTransaction(
        notifications(), transactions, locks, closed, options, waiter(checkCancelled), seen);
  }

  @Override
  public void checkChange(TableChange change) {
    schema.admit(schema.needsOf(change));
  }

  @Override
  public void change(TableChange change, Runnable checkCancelled) {
    stage(checkCancelled).publish(change);
  }

  @Override
  public int reserveTableId(Runnable checkCancelled) {
    return changes.reserveTableId(waiter(checkCancelled));
  }

  @Override
  public NodeCommit stage(Runnable checkCancelled) {
    if (!userRegion.equals(region())) {
      throw SqlException.notSupported("a change of tables by a forwarded statement");
    }
    return newCommit(checkCancelled);
  }

  NodeCommit newCommit(Runnable checkCancelled) {
    return new NodeCommit(schema, closed, changes, room, waiter(checkCancelled), seen);
  }

  @Override
  public void auditRepair(TableSpec table, Runnable commit) {
    audited(
        "Sql/RepairIndexes",
        Demand.toChange(Action.OPERATE).on(grants.demands().table(table)),
        commit);
  }

  /** Runs a change if the caller may make it, once the audit log has it. */
  void audited(String call, Demand demand, Runnable change) {
    audited(call, List.of(demand), change);
  }

  void audited(String call, List<Demand> demands, Runnable change) {
    schema.audited(
        demands.stream().map(demand -> new SchemaGrants.Need(call, demand)).toList(),
        waiter(() -> {}),
        change);
  }

  private Waiter waiter(Runnable checkCancelled) {
    return new Waiter(context.node().ticker(), checkCancelled, usedNanos);
  }
}
