package dev.isochrone.zone.sql;

import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLoad;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.zone.transaction.protocol.ScannedHomes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The cluster for one caller. Not thread-safe. */
final class NodeStore implements Store {
  private static final Refusal NOT_RECORDED =
      Refusal.of(
          RefusalCode.DISK_FULL, "this node can't write its audit log, so it starts no change");

  private final Supplier<StoredTables> tables;
  private final StoreContext context;
  private final TableGrants grants;
  private final DirectoryChanges changes;
  private final AuditTrail audit;
  private final ConnectionTransactions transactions;

  /** The writes of this caller. */
  private final AtomicReference<SessionToken> seen;

  private final AtomicLong usedNanos;
  private final OwnerLocks locks;

  /** What DDL needs on one table, under the name of the same call of gRPC. */
  private record Need(String call, Demand demand) {}

  NodeStore(
      Supplier<StoredTables> tables,
      TableGrants grants,
      DirectoryChanges changes,
      AuditTrail audit) {
    this.tables = tables;
    this.context = grants.context();
    this.grants = grants;
    this.changes = changes;
    this.audit = audit;
    this.transactions = new ConnectionTransactions(context.coordinator());
    this.usedNanos = new AtomicLong(context.node().ticker().nanos());
    this.seen = new AtomicReference<>(SessionToken.empty(context.node().cluster()));
    this.locks = OwnerLocks.ofConnection(context, transactions, waiter(() -> {}));
  }

  @Override
  public StoredTables tables() {
    return tables.get();
  }

  @Override
  public List<TableSpec> keptTables() {
    return context.directory().tables().values().stream()
        .filter(table -> table.dropped().isPresent())
        .toList();
  }

  @Override
  public boolean isOn(FormatFeature feature) {
    return feature.isOn(context.node().formatLevel());
  }

  @Override
  public boolean canSee(TableSpec table) {
    return grants.canSee(table);
  }

  @Override
  public void recordDenial(TableSpec table) {
    Optional<Refusal> unused =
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
  public HlcTimestamp now() {
    return context.node().clock().now();
  }

  @Override
  public SortedSet<Region> homes(TableSpec table, Optional<Key> prefix) {
    return context.homes(table, prefix.map(ScanRange::of).orElse(ScanRange.ALL));
  }

  @Override
  public boolean sharesHomes(TableSpec index, TableSpec table) {
    return grants.sharesHomes(index, table);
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
    return grants.canScan(table);
  }

  @Override
  public Optional<FeedPage> changes(TableSpec table, FeedStart start) {
    context.requireCurrent(table);
    grants.scan(table, List.of(ScanRange.ALL), StoreTransaction.Guard.NONE, ReadLevel.EVENTUAL);
    var scope =
        new FeedScope(
            Optional.empty(), Optional.empty(), FeedScope.Shard.WHOLE, FeedOrder.TRANSACTION);
    var request =
        new FeedRequest(context.newHeader(), table.name(), scope, start, 0, Duration.ZERO);
    Outcome<FeedPage> page = waiter(() -> {}).await(context.feeds().apply(request));
    return page instanceof Outcome.Refused<?> refused
            && (refused.refusal().kind() == RefusalKind.NEVER
                || refused.refusal().code() == RefusalCode.NOT_HOME)
        ? Optional.empty()
        : Optional.of(SqlErrors.valueOf(page));
  }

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
  public boolean canMonitor() {
    return grants.caller().meets(Demand.toInspect(Action.MONITOR));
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
        (call, demand, change) -> audited(List.of(new Need(call, demand)), waiter, change));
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
    return new NodeTransaction(grants, transactions, locks, options, waiter(checkCancelled), seen);
  }

  @Override
  public void change(TableChange change, Runnable checkCancelled) {
    List<Need> needs = new ArrayList<>();
    change.created().forEach(table -> needs.add(onNew("Tables/CreateTable", table)));
    for (TableSpec table : change.changed()) {
      Optional<TableSpec> before = change.before(table);
      TableSpec old =
          before.or(() -> context.directory().table(table.id())).orElse(table).undropped();
      String call = before.isPresent() ? "Tables/SetAttributes" : "Tables/UndropTable";
      needs.add(need(call, old, grants.demands().table(old)));
      if (!table.visibleName().equals(old.visibleName())) {
        needs.add(onNew("Tables/CreateTable", table));
      }
    }
    change
        .dropped()
        .forEach(
            table -> needs.add(need("Tables/DropTable", table, grants.demands().table(table))));
    Stream.concat(change.created().stream(), change.changed().stream()).forEach(this::checkHistory);
    Waiter waiter = waiter(checkCancelled);
    audited(needs, waiter, () -> changes.change(change, waiter));
  }

  @Override
  public StoreLoad load(
      StoredTables basis, Map<Integer, TableSpec> successors, Runnable checkCancelled) {
    List<TableSpec> old = successors.keySet().stream().map(id -> find(basis, id)).toList();
    List<TableSpec> next =
        old.stream()
            .map(
                table ->
                    Objects.requireNonNull(successors.get(table.id()))
                        .as(table.id(), table.name(), LoadState.NONE))
            .toList();
    next.forEach(this::checkHistory);
    Waiter waiter = waiter(checkCancelled);
    AtomicReference<DirectoryChanges.Load> begun = new AtomicReference<>();
    audited(
        onLoad("Loads/Begin", old, next),
        waiter,
        () -> begun.set(changes.load(basis, next, waiter)));
    DirectoryChanges.Load load = Objects.requireNonNull(begun.get());
    Map<Integer, TableSpec> hidden = new HashMap<>();
    Streams.forEachPair(old.stream().map(TableSpec::id), load.hidden().stream(), hidden::put);
    return new HiddenTables(
        grants,
        waiter,
        load,
        hidden,
        new PlainRows(context, waiter, seen),
        commit -> audited(onLoad("Loads/Commit", old, next), waiter, commit));
  }

  private List<Need> onLoad(String call, List<TableSpec> old, List<TableSpec> next) {
    List<Need> needs = new ArrayList<>();
    Streams.forEachPair(
        old.stream(),
        next.stream(),
        (table, successor) -> {
          needs.add(need(call, table, grants.demands().table(table)));
          if (!successor.placement().equals(table.placement())) {
            needs.add(onNew("Tables/CreateTable", successor));
          }
        });
    return needs;
  }

  /** The directory has other homes under the id of such a table. */
  private Need onNew(String call, TableSpec table) {
    return need(
        call,
        table,
        grants.demands().table(table.as(Integer.MAX_VALUE, table.name(), LoadState.NONE)));
  }

  private static Need need(String call, TableSpec table, Target target) {
    String part = table.visibleName().equals(table.name()) ? "" : table.name().toString();
    return new Need(call, Demand.toChange(Action.SCHEMA, "sql", part).on(target));
  }

  /** Runs a change if the caller may make it, once the audit log has it on the disk. */
  private void audited(List<Need> needs, Waiter waiter, Runnable change) {
    locks.checkHeld();
    needs.forEach(
        need -> SqlErrors.throwIfRefused(grants.caller().admit(need.call(), need.demand())));
    if (!waiter.await(record(needs, AuditEvent.STARTED))) {
      throw SqlErrors.of(NOT_RECORDED);
    }
    String result = RefusalCode.OUTCOME_UNKNOWN.name();
    try {
      change.run();
      result = AuditEvent.DONE;
    } catch (SqlException e) {
      result = e.refusal().map(refusal -> refusal.code().name()).orElse(result);
      throw e;
    } finally {
      boolean unused =
          waiter
              .uncancellable()
              .await(record(needs, result).completeOnTimeout(false, 500, TimeUnit.MILLISECONDS));
    }
  }

  private CompletableFuture<Boolean> record(List<Need> needs, String result) {
    return needs.stream()
        .map(need -> audit.appendDurably(grants.caller().event(need.call(), need.demand(), result)))
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
  }

  private void checkHistory(TableSpec table) {
    SqlErrors.throwIfRefused(
        context.node().config().retention().checkHistory(table.attributes().history()));
  }

  private static TableSpec find(StoredTables basis, int id) {
    return basis.all().stream().filter(table -> table.id() == id).findAny().orElseThrow();
  }

  private Waiter waiter(Runnable checkCancelled) {
    return new Waiter(context.node().ticker(), checkCancelled, usedNanos);
  }
}
