package dev.isochrone.sql.write;

import static dev.isochrone.model.request.TransactionLimits.BYTES_BEFORE_CLOSING_MAX;
import static dev.isochrone.model.request.TransactionLimits.ROWS_BEFORE_CLOSING_MAX;
import static dev.isochrone.model.request.TransactionLimits.TRUNCATED_ROWS_MAX;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.IndexFilter;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.workspace.DomainLog;
import dev.isochrone.sql.workspace.Overlay;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of a session. It sends each read and write either to a transaction of the store
 * or to the {@link Workspace}, and adds {@link PendingChecks}.
 *
 * <p>A table moves to the workspace when it is closed: by DDL that needs all its rows, by a write
 * after its definition has changed, or instead of passing the {@link TransactionLimits}. The rows
 * of multi-master tables wait in {@link MultiMasterWrites}.
 */
public final class SessionTransaction implements StoreTransaction {
  /**
   * What the session's settings allow.
   *
   * @param isLocal whether a request to another region is an error
   */
  public record Reach(boolean pushesDown, boolean isLocal, Styles styles) {}

  private record Savepoint(String name, Workspace.Mark workspace, PendingChecks.State checks) {}

  private final Store store;
  private final Workspace workspace;
  private final StoreTransaction inner;
  private final MultiMasterWrites unsent;
  private final Supplier<Reach> reach;
  private final Runnable checkCancelled;
  private final PendingChecks checks = new PendingChecks();
  private final Deque<Savepoint> savepoints = new ArrayDeque<>();

  private boolean mustSurvive;

  /** The ids of the tables that were written or locked. */
  private final Set<Integer> held = new HashSet<>();

  /** The ids of the tables that were read with a guard, or in a validated snapshot. */
  private final Set<Integer> validated = new HashSet<>();

  /** The ids of the tables that were read with a guard. */
  private final Set<Integer> guarded = new HashSet<>();

  private final Set<Integer> truncated = new HashSet<>();

  /** Reads without a guard don't see the private rows after this mark. */
  private OptionalLong hidden = OptionalLong.empty();

  /** Whether the statement's snapshot may be older than the closing of a table. */
  private boolean hasJustClosed;

  private int closings;
  private boolean isWriting;

  /** The workspace's mark when the statement began. */
  private long statementMark;

  /** A commit may search for children again. If that closed a table, it would wait for itself. */
  private boolean isCommitting;

  /** Null unless the running statement may run again. */
  private @Nullable Savepoint beforeAttempt;

  /** The tables to close before the statement's next attempt. */
  private List<TableSpec> contended = List.of();

  /** Stored rows of closed tables, by the ids of those. */
  private final Map<Integer, Map<Key, Optional<Document>>> prefetched = new HashMap<>();

  public SessionTransaction(
      Store store,
      Workspace workspace,
      StoreTransaction inner,
      Supplier<Reach> reach,
      Runnable checkCancelled) {
    this.store = store;
    this.workspace = workspace;
    this.inner = inner;
    this.unsent = new MultiMasterWrites(workspace, inner);
    this.reach = reach;
    this.checkCancelled = checkCancelled;
  }

  /** Begins a transaction beside that of the session. */
  public static StoreTransaction beginOwn(
      Store store, WriteConcern concern, Runnable checkCancelled) {
    Options options =
        new Options(
            /* isReadCommitted= */ true,
            ReadLevel.of(Consistency.STRONG),
            concern,
            /* isSingleStatement= */ true,
            /* isOneRead= */ false);
    StoreTransaction transaction = store.begin(options, checkCancelled);
    transaction.nextStatement();
    return transaction;
  }

  /** The same with an empty workspace. */
  public static SessionTransaction beginOwn(
      Store store, Workspace workspace, Runnable checkCancelled) {
    return new SessionTransaction(
        store,
        workspace,
        beginOwn(store, WriteConcern.HOME, checkCancelled),
        () -> new Reach(/* pushesDown= */ true, /* isLocal= */ false, Styles.DEFAULT),
        checkCancelled);
  }

  /** Empty outside a session, where no check can wait. */
  static Optional<PendingChecks> checksOf(StoreTransaction transaction) {
    return transaction instanceof SessionTransaction session
        ? Optional.of(session.checks)
        : Optional.empty();
  }

  /** Whether another's change of this table would keep the transaction from committing. */
  public boolean dependsOn(TableSpec table) {
    return hasHeld(table) || guarded.contains(table.id());
  }

  /** Whether it has written a table with {@code survive = 'region'}. */
  public boolean mustSurvive() {
    return mustSurvive;
  }

  /** Whether it has written or locked rows of a table. */
  public boolean hasHeld(TableSpec table) {
    return held.contains(table.id());
  }

  /** Refuses a statement that would invalidate the deferred checks of a table's rows. */
  public void checkNothingPending(Table table, String verb) {
    if (checks.has(check -> check.table().oid() == table.oid())) {
      throw SqlState.OBJECT_IN_USE
          .error(
              "cannot %s \"%s\" because it has pending checks of constraints", verb, table.name())
          .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
    }
  }

  /** Keeps others from writing a table. The snapshots of later statements have all its rows. */
  public void close(Table table) {
    if (workspace.close(table)) {
      closings++;
      hasJustClosed = !isValidated();
      if (isValidated()) {
        inner.validate();
      }
    }
  }

  /** Removes all rows of these tables. No other table may refer to them. */
  public void truncate(Set<Table> all) {
    all.forEach(table -> unsent.of(table.spec()).ifPresent(rows -> deleteAll(table.spec(), rows)));
    Set<Table> tables = Sets.filter(all, table -> unsent.of(table.spec()).isEmpty());
    tables.forEach(table -> checkNothingPending(table, "TRUNCATE"));
    List<TableSpec> specs = tables.stream().flatMap(table -> table.specs().stream()).toList();
    if (specs.stream().allMatch(spec -> spec.attributes().isTransactional() && isOrdinary(spec))
        && specs.stream().noneMatch(Border::divides)
        && !hasMoreRowsThan(specs, TRUNCATED_ROWS_MAX)) {
      for (TableSpec spec : specs) {
        Lists.newArrayList(Iterators.transform(scan(spec, ScanRange.ALL, Guard.VALIDATE), Row::key))
            .forEach(key -> delete(spec, key));
        truncated.add(spec.id());
      }
    } else {
      tables.forEach(this::close);
      for (Table table : tables) {
        var task = new DomainWork.Task(DomainWork.Kind.TRUNCATE, table.oid(), List.of());
        domainLog().run(table, List.of(task), () -> workspace.clear(table));
      }
    }
    specs.forEach(spec -> held.add(spec.id()));
  }

  private void deleteAll(TableSpec table, UnsentRows rows) {
    Iterator<Key> all = Iterators.transform(scan(table, ScanRange.ALL, Guard.NONE), Row::key);
    Iterators.partition(all, TRUNCATED_ROWS_MAX)
        .forEachRemaining(
            keys -> {
              var unused = rows.getForWrite(table, keys, statementMark);
              rows.write(table, Lists.transform(keys, Write::delete));
            });
  }

  /** See {@link UnsentRows#keepSibling}. */
  public boolean keepSibling(TableSpec table, Key key, Bytes context, int position) {
    return unsent
        .of(table)
        .map(rows -> rows.keepSibling(table, key, context, position))
        .orElse(false);
  }

  @Override
  public Optional<MultiMasterStore> multiMaster() {
    return inner.multiMaster();
  }

  DomainLog domainLog() {
    return workspace.domainLog();
  }

  private boolean hasMoreRowsThan(List<TableSpec> specs, int count) {
    Iterator<Row> all =
        Iterators.concat(
            Iterators.transform(specs.iterator(), spec -> scan(spec, ScanRange.ALL, Guard.NONE)));
    return Iterators.advance(all, count + 1) > count;
  }

  /**
   * Lifts the limits for a table and its indexes. An empty table is replaced instead of patched, so
   * its rows are written only once. During an upgrade, other tables keep their limits.
   */
  @Override
  public void enlarge(List<TableSpec> specs) {
    List<Table> tables =
        specs.stream()
            .filter(this::isClosable)
            .map(this::ownerOf)
            .distinct()
            .filter(table -> store.isOn(FormatFeature.STAGED_COMMITS) || isReplaceable(table))
            .toList();
    // The holders of the tables' locks may be waiting for rows that this statement has locked.
    if (!workspace.lock(tables, !specs.stream().allMatch(this::canRepeat))) {
      contended = specs;
      throw runAgain();
    }
    for (Table table : tables) {
      close(table);
      if (isReplaceable(table)) {
        workspace.clear(table);
        table.specs().forEach(each -> write(each, inner.written(stored(each))));
      }
    }
  }

  private boolean isClosable(TableSpec table) {
    return table.attributes().isTransactional() && !isClosed(table);
  }

  private boolean canRepeat(TableSpec table) {
    return beforeAttempt != null && inner.canUnlock(table);
  }

  private static SqlException runAgain() {
    return SqlState.SERIALIZATION_FAILURE.error(
        "the statement must run again, because it is large");
  }

  @Override
  public void expectWrites(TableSpec table) {
    isWriting |= !Temporary.has(table);
  }

  /** Whether a scan counts against the limits, and can close its table instead of passing them. */
  private boolean mayClose(TableSpec table, Guard guard) {
    return (guard == Guard.VALIDATE || (isWriting && isValidated() && hidden.isEmpty()))
        && room(table).isPresent();
  }

  private Iterator<Row> closing(
      TableSpec table, Guard guard, Iterator<Row> rows, Supplier<Iterator<Row>> again) {
    return mayClose(table, guard) ? new ClosingScan(this, table, rows, again) : rows;
  }

  @Override
  public OptionalLong room(TableSpec table) {
    return (isClosable(table) && store.isOn(FormatFeature.STAGED_COMMITS))
        ? OptionalLong.of(ROWS_BEFORE_CLOSING_MAX - inner.size().rows())
        : OptionalLong.empty();
  }

  @Override
  public void renewSnapshot(TableSpec table) {
    if (hasJustClosed && canRepeat(table)) {
      throw runAgain();
    }
  }

  @Override
  public boolean isClosed(TableSpec table) {
    return workspace.overlayOf(table).isPresent();
  }

  @Override
  public boolean readsNewest(TableSpec table) {
    return isClosed(table) && !hasJustClosed;
  }

  @Override
  public List<Row> prefetch(TableSpec table, List<Key> keys) {
    Map<Key, Optional<Document>> rows = new HashMap<>();
    if (!workspace.hasAllRows(table)) {
      checkLocal(table, Lists.transform(keys, ScanRange::of));
      Streams.forEachPair(
          keys.stream(), inner.get(stored(table), keys, Guard.CLOSED).stream(), rows::put);
    }
    prefetched.put(table.id(), rows);
    return rows.entrySet().stream()
        .flatMap(row -> row.getValue().map(found -> new Row(row.getKey(), found)).stream())
        .toList();
  }

  private List<Optional<Document>> getBelow(TableSpec table, List<Key> keys, Guard guard) {
    Map<Key, Optional<Document>> known = prefetched.getOrDefault(table.id(), Map.of());
    return (guard == Guard.LOCK && known.keySet().containsAll(keys))
        ? keys.stream().map(key -> requireNonNull(known.get(key))).toList()
        : inner.get(stored(table), keys, below(table, guard));
  }

  private Table ownerOf(TableSpec spec) {
    return workspace
        .schema()
        .table(spec.attributes().links().owner().orElse(spec.name()))
        .filter(table -> table.specs().stream().anyMatch(each -> each.id() == spec.id()))
        .orElseThrow(
            () ->
                SqlState.SERIALIZATION_FAILURE.error(
                    "table %s has changed meanwhile", spec.label()));
  }

  /** Whether the table has no rows but those of this transaction, and none of them is hidden. */
  private boolean isReplaceable(Table table) {
    StoreTransaction other = beginOwn(store, WriteConcern.HOME, checkCancelled);
    try {
      return hidden.isEmpty()
          && !Border.divides(table.spec())
          && table.specs().stream()
              .allMatch(
                  spec ->
                      truncated.contains(spec.id())
                          || !other.scan(stored(spec), ScanRange.ALL, Guard.VALIDATE).hasNext());
    } finally {
      other.rollBack();
    }
  }

  /** Whether the store's transaction has the table as this one sees it. */
  private boolean isOrdinary(TableSpec table) {
    return workspace.overlayOf(table).isEmpty() && !workspace.definitions().isEdited(table);
  }

  private TableSpec stored(TableSpec table) {
    return workspace.definitions().stored(table);
  }

  /** Prepares a read or write of some rows or ranges. Empty if it goes to the store alone. */
  private Optional<Overlay> route(TableSpec table, List<ScanRange> ranges, Guard guard) {
    if (Temporary.has(table)) {
      return workspace.overlayOf(table);
    }
    checkLocal(table, ranges);
    if (guard != Guard.NONE) {
      (guard == Guard.LOCK ? held : guarded).add(table.id());
    }
    if ((guard != Guard.NONE || isValidated()) && table.attributes().isTransactional()) {
      validated.add(table.id());
      // Written tables go first, which leaves room for the parents of their rows.
      long rowsMax = hasHeld(table) ? ROWS_BEFORE_CLOSING_MAX : TransactionLimits.ROWS_MAX;
      if (!isCommitting
          && (isWriting || !held.isEmpty())
          && inner.size().rows() + ranges.size() > rowsMax) {
        enlarge(List.of(table));
      }
    }
    return ownRows(table);
  }

  private Optional<Overlay> ownRows(TableSpec table) {
    return unsent.of(table).map(UnsentRows::overlay).or(() -> workspace.overlayOf(table));
  }

  /** The guard for the stored rows below an overlay. */
  private Guard below(TableSpec table, Guard guard) {
    return table.isMultiMaster() || (guard == Guard.NONE && (hidden.isPresent() || !isValidated()))
        ? guard
        : Guard.CLOSED;
  }

  private long markFor(Guard guard) {
    return guard == Guard.NONE && hidden.isPresent() ? hidden.getAsLong() : workspace.markRows();
  }

  @Override
  public List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    Optional<UnsentRows> own = unsent.of(table);
    if (guard == Guard.LOCK && own.isPresent()) {
      return own.get().getForWrite(table, keys, statementMark);
    }
    return route(table, Lists.transform(keys, ScanRange::of), guard)
        .map(overlay -> overlay.get(keys, markFor(guard), rest -> getBelow(table, rest, guard)))
        .orElseGet(() -> inner.get(stored(table), keys, guard));
  }

  @Override
  public Function<List<Key>, List<Optional<Document>>> chunkSource(TableSpec table, Guard guard) {
    Overlay overlay = workspace.overlayOf(table).orElse(null);
    if (overlay == null) {
      return keys -> get(table, keys, guard);
    }
    long mark = markFor(guard);
    return keys -> overlay.get(keys, mark, rest -> getBelow(table, rest, guard));
  }

  @Override
  public Optional<Row> guessEntry(TableSpec table, TableSpec entries, Key key) {
    return (isOrdinary(table) && isOrdinary(entries))
        ? inner.guessEntry(table, entries, key)
        : Optional.empty();
  }

  @Override
  public Set<Key> largeRows() {
    return inner.largeRows();
  }

  @Override
  public List<LockedRow> lock(
      TableSpec table, List<Key> keys, RowLockMode mode, LockWait onLocked) {
    if (route(table, Lists.transform(keys, ScanRange::of), Guard.LOCK).isEmpty()) {
      return inner.lock(stored(table), keys, mode, onLocked);
    }
    return get(table, keys, Guard.LOCK).stream()
        .map(row -> new LockedRow(row, /* isNew= */ false, /* isSkipped= */ false, hasJustClosed))
        .toList();
  }

  @Override
  public List<Key> lockUnerased(TableSpec table, List<Key> keys) {
    return inner.lockUnerased(stored(table), keys);
  }

  @Override
  public void lockAhead(Map<TableSpec, List<Key>> keys) {
    long count = keys.values().stream().mapToLong(List::size).sum();
    if (keys.keySet().stream()
        .allMatch(table -> isOrdinary(table) && room(table).orElse(0) > 2 * count)) {
      keys.forEach((table, some) -> checkLocal(table, Lists.transform(some, ScanRange::of)));
      inner.lockAhead(keys);
    }
  }

  @Override
  public boolean canUnlock(TableSpec table) {
    return workspace.overlayOf(table).isEmpty() && inner.canUnlock(table);
  }

  @Override
  public void unlock(TableSpec table, List<Key> keys) {
    if (canUnlock(table)) {
      inner.unlock(stored(table), keys);
    }
  }

  @Override
  public void onKeysChanged(TableSpec table, List<Key> former) {
    if (isOrdinary(table)) {
      inner.onKeysChanged(table, former);
    }
  }

  @Override
  public Guard searchChildren(
      TableSpec table, List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    return isOrdinary(table) && isOrdinary(children)
        ? inner.searchChildren(
            table,
            parents,
            children,
            guard -> canSearchAgain(table, children) && hasOrphans.test(guard))
        : Guard.VALIDATE;
  }

  /** Later DDL may have given the rows another layout. */
  private boolean canSearchAgain(TableSpec parents, TableSpec children) {
    return !workspace.hasAllRows(parents) && !workspace.hasAllRows(children);
  }

  @Override
  public Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard) {
    return scan(table, List.of(range), guard, taken -> inner.scan(stored(table), range, taken));
  }

  @Override
  public Iterator<Row> scan(TableSpec table, List<ScanRange> ranges, Guard guard) {
    return scan(table, ranges, guard, taken -> inner.scan(stored(table), ranges, taken));
  }

  @Override
  public Iterator<Row> scan(TableSpec table, IndexFilter filter, Guard guard) {
    return scan(
        table, List.of(ScanRange.ALL), guard, taken -> inner.scan(stored(table), filter, taken));
  }

  private Iterator<Row> scan(
      TableSpec table, List<ScanRange> ranges, Guard guard, Function<Guard, Iterator<Row>> stored) {
    domainLog().onScan(table);
    return route(table, ranges, guard)
        .map(
            overlay ->
                overlay.scan(ranges, markFor(guard), () -> stored.apply(below(table, guard))))
        .orElseGet(
            () ->
                closing(
                    table, guard, stored.apply(guard), () -> scan(table, ranges, guard, stored)));
  }

  @Override
  public boolean isBeforeIndex(TableSpec entries) {
    return inner.isBeforeIndex(entries);
  }

  @Override
  public Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> ranges, Order order, Guard guard) {
    domainLog().onScan(table);
    return route(table, ranges, guard)
        .map(
            overlay ->
                overlay.scanInOrder(
                    ranges,
                    order,
                    markFor(guard),
                    () -> inner.scanInOrder(stored(table), ranges, order, below(table, guard))))
        .orElseGet(
            () ->
                closing(
                    table,
                    guard,
                    inner.scanInOrder(stored(table), ranges, order, guard),
                    () -> scanInOrder(table, ranges, order, guard)));
  }

  @Override
  public void announce(Map<TableSpec, List<ScanRange>> reads) {
    reads.forEach(this::checkLocal);
    inner.announce(inStore(reads));
  }

  @Override
  public boolean announceIf(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier check) {
    reads.forEach(this::checkLocal);
    return inner.announceIf(inStore(reads), check);
  }

  private Map<TableSpec, List<ScanRange>> inStore(Map<TableSpec, List<ScanRange>> reads) {
    return reads.entrySet().stream()
        .filter(read -> !workspace.hasAllRows(read.getKey()))
        .collect(ImmutableMap.toImmutableMap(read -> stored(read.getKey()), Map.Entry::getValue));
  }

  @Override
  public boolean isLagging(TableSpec table, ScanRange range) {
    return inner.isLagging(table, range);
  }

  @Override
  public boolean canCompute(TableSpec table) {
    return reach.get().pushesDown()
        && (reach.get().styles().equals(Styles.DEFAULT) || store.isOn(FormatFeature.SQL_OBJECTS))
        && !workspace.definitions().isEdited(table)
        && workspace
            .overlayOf(table)
            .map(overlay -> !overlay.isWhole() && overlay.rows().isEmpty() && !isValidated())
            .orElse(true)
        && stored(table).equals(table)
        && !(mayClose(table, Guard.NONE) && store.hasCopy(table))
        && inner.canCompute(table);
  }

  @Override
  public Computation.Pages compute(Computation computation) {
    domainLog().onScan(computation.table());
    checkLocal(computation.table(), computation.ranges());
    if (isValidated()) {
      validated.add(computation.table().id());
      computation.colocated().forEach(table -> validated.add(table.id()));
    }
    return inner.compute(computation);
  }

  private void checkLocal(TableSpec table, List<ScanRange> ranges) {
    if (!reach.get().isLocal() || Temporary.has(table) || readsCopy(table, store)) {
      return;
    }
    for (ScanRange range : ranges) {
      Set<Region> others =
          Sets.difference(store.homes(table, range.prefix()), Set.of(store.region()));
      if (!others.isEmpty()) {
        throw SqlState.INSUFFICIENT_PRIVILEGE
            .error(
                "isochrone.regions is 'local', but the statement needs %s for %s",
                Joiner.on(", ").join(others), table.visibleName())
            .withHint(
                "Name the home in its conditions, or read the local copies with SET isochrone.consistency = 'snapshot'.");
      }
    }
  }

  @Override
  public void write(TableSpec table, List<Write> writes) {
    Optional<UnsentRows> own = unsent.of(table);
    if (own.isPresent()) {
      own.get().checkSettled(writes);
      own.get().write(table, writes);
      return;
    }
    domainLog().onWrite(table);
    mustSurvive |= table.attributes().survivesRegion();
    // The store would refuse documents with columns that it does not know yet.
    if (workspace.definitions().isEdited(table) && workspace.overlayOf(table).isEmpty()) {
      close(ownerOf(table));
    } else if (inner.size().bytes() + writes.stream().mapToLong(Write::estimateBytes).sum()
        > BYTES_BEFORE_CLOSING_MAX) {
      enlarge(List.of(table));
    }
    route(table, Lists.transform(writes, write -> ScanRange.of(write.key())), Guard.LOCK)
        .ifPresentOrElse(
            overlay -> overlay.rows().write(writes), () -> inner.write(stored(table), writes));
  }

  @Override
  public <T> T hideWrites(Supplier<T> work) {
    OptionalLong outer = hidden;
    hidden = OptionalLong.of(workspace.markRows());
    try {
      return inner.hideWrites(work);
    } finally {
      hidden = outer;
    }
  }

  @Override
  public <T> T nest(Supplier<T> statement) {
    OptionalLong outerHidden = hidden;
    long outerMark = statementMark;
    boolean wasWriting = isWriting;
    boolean hadJustClosed = hasJustClosed;
    int closingsBefore = closings;
    hidden = OptionalLong.empty();
    statementMark = workspace.markRows();
    hasJustClosed = false;
    try {
      return workspace.nesting().nest(() -> inner.nest(statement));
    } finally {
      hidden = outerHidden;
      statementMark = outerMark;
      isWriting = wasWriting;
      hasJustClosed = hadJustClosed || (closings != closingsBefore && !isValidated());
    }
  }

  @Override
  public <T> T locate(Supplier<T> gets) {
    return inner.locate(gets);
  }

  @Override
  public boolean isHidden(TableSpec table, Key key) {
    return hidden.isPresent()
        && (ownRows(table)
                .filter(overlay -> overlay.rows().isWrittenSince(key, hidden.getAsLong()))
                .isPresent()
            || (!workspace.hasAllRows(table) && inner.isHidden(stored(table), key)));
  }

  @Override
  public void nextStatement() {
    hasJustClosed = false;
    prefetched.clear();
    statementMark = workspace.markRows();
    isWriting = false;
    inner.nextStatement();
  }

  @Override
  public void beginAttempts() {
    beforeAttempt = new Savepoint("", workspace.mark(), checks.state());
    inner.beginAttempts();
  }

  @Override
  public boolean undoAttempt() {
    if (beforeAttempt == null || !inner.undoAttempt()) {
      return false;
    }
    workspace.undo(beforeAttempt.workspace());
    checks.restore(beforeAttempt.checks());
    List<TableSpec> wanted = contended;
    if (!wanted.isEmpty()) {
      endAttempts(); // Frees the rows of the statement.
      enlarge(wanted);
      beginAttempts();
    }
    return true;
  }

  @Override
  public void savepoint(String name) {
    inner.savepoint(name);
    savepoints.push(new Savepoint(name, workspace.mark(), checks.state()));
  }

  @Override
  public void rollBackTo(String name) {
    inner.rollBackTo(name);
    Savepoint savepoint = popTo(name);
    checks.restore(savepoint.checks());
    truncated.clear(); // The rows may be back.
    if (isValidated()) {
      workspace.undo(
          savepoint.workspace()); // Only their closing protects the reads of closed tables.
    } else {
      workspace.rollBackTo(savepoint.workspace());
    }
  }

  /** Frees the locks and tables after a savepoint when a statement has failed. */
  public void abortTo(String savepoint) {
    try {
      if (isOpen()) {
        rollBackTo(savepoint);
      } else {
        rollBack();
      }
    } catch (SqlException e) {
      rollBack();
    }
  }

  @Override
  public void release(String name) {
    inner.release(name);
    savepoints.remove(popTo(name));
  }

  private Savepoint popTo(String name) {
    while (!savepoints.element().name().equals(name)) {
      savepoints.pop();
    }
    return savepoints.element();
  }

  public void runDeferredChecks() {
    checks.setModes(ConstraintModes.all(/* isDeferred= */ false));
  }

  @Override
  public void commit(Runnable checkTimeout) {
    try {
      runDeferredChecks();
      workspace
          .channels()
          .commit(
              () -> {
                workspace.channels().flush(inner).ifPresent(queue -> validated.add(queue.id()));
                unsent.commitAfter(() -> commitToCluster(checkTimeout));
              });
      workspace.onCommitted();
    } finally {
      rollBack();
    }
  }

  private void commitToCluster(Runnable checkTimeout) {
    isCommitting = true;
    if (!workspace.needsStages()) {
      inner.commit(checkTimeout);
      return;
    } else if (!store.isOn(FormatFeature.STAGED_COMMITS)) {
      enlarge(store.tables().all().stream().filter(this::hasHeld).toList());
    }
    workspace.commit(inner, validated);
  }

  @Override
  public void rollBack() {
    checks.close();
    try {
      workspace.end();
    } finally {
      inner.rollBack();
    }
  }

  @Override
  public void endAttempts() {
    beforeAttempt = null;
    contended = List.of();
    inner.endAttempts();
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    inner.setLockTimeout(timeout);
  }

  @Override
  public boolean canScanInOrder(TableSpec table) {
    return inner.canScanInOrder(table);
  }

  @Override
  public boolean pinSnapshot(Supplier<Set<Region>> homes) {
    return inner.pinSnapshot(homes);
  }

  @Override
  public void pinAll(boolean isLocal) {
    inner.pinAll(isLocal);
  }

  @Override
  public boolean isValidated() {
    return inner.isValidated();
  }

  @Override
  public Optional<HlcTimestamp> moment() {
    return inner.moment();
  }

  @Override
  public void measure(Optional<Traffic> traffic) {
    inner.measure(traffic);
  }

  @Override
  public boolean isAsOf() {
    return inner.isAsOf();
  }

  @Override
  public boolean isStrong() {
    return inner.isStrong();
  }

  @Override
  public boolean hasSnapshotOf(TableSpec table) {
    return inner.hasSnapshotOf(table);
  }

  @Override
  public boolean isOpen() {
    return inner.isOpen();
  }

  @Override
  public int roundTrips() {
    return inner.roundTrips();
  }

  @Override
  public Size size() {
    return inner.size();
  }

  @Override
  public List<Write> written(TableSpec table) {
    return inner.written(table);
  }

  @Override
  public void validate() {
    inner.validate();
  }
}
