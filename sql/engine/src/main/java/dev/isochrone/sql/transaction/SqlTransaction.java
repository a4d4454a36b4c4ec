package dev.isochrone.sql.transaction;

import static dev.isochrone.model.request.TransactionLimits.TRUNCATED_ROWS_MAX;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreAccess.CommandState;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Options;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Savepoint;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.workspace.Workspace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of SQL. It has three parts, which commit and roll back together:
 *
 * <ul>
 *   <li>A {@code StoreTransaction} locks and writes single rows. It has limits on rows and bytes,
 *       and knows only committed definitions.
 *   <li>A {@link Workspace} keeps what the store can't take: DDL, temporary tables, and the rows of
 *       large transactions. There, a table's writes are in an <b>overlay</b>, which reads lay over
 *       the stored rows.
 *   <li>{@link PendingChecks} has the constraints that are still to be checked.
 * </ul>
 *
 * <p>Statements reach rows through {@code table}. Before the store's limits are reached, {@code
 * liftLimits} either stores the row locks, or closes tables to other writers. After that or after
 * DDL, the commit is staged.
 *
 * <p>A transaction is <b>validated</b> if it is serializable and reads the present: its commit
 * fails if any of its reads has changed. Writes to multi-master tables are no part of the store's
 * transaction; they are <b>unsent</b> until the commit.
 *
 * <p>A <b>bounded</b> transaction uses only the first part; sequences, backfills and requests of
 * gRPC use it. Not thread-safe.
 */
public final class SqlTransaction implements AutoCloseable {
  /**
   * What the session's settings allow.
   *
   * @param pushesDown whether parts of plans may run at the partitions
   * @param isLocal whether a request to another region is an error
   * @param allowsPartialCommit whether a commit with multi-master writes may have several parts,
   *     which are not atomic together
   * @param styles how dates and bytes are written as text
   */
  public record Reach(
      boolean pushesDown, boolean isLocal, boolean allowsPartialCommit, Styles styles) {
    static final Reach ALL =
        new Reach(
            /* pushesDown= */ true,
            /* isLocal= */ false,
            /* allowsPartialCommit= */ true,
            Styles.DEFAULT);
  }

  /** What a rollback restores outside the store. */
  record Mark(Workspace.Mark workspace, PendingChecks.State checks) {}

  private final Store store;
  private final StoreTransaction stored;
  private final Workspace workspace;
  private final Supplier<Reach> reach;
  private final Runnable checkCancelled;
  private final PendingChecks checks = new PendingChecks(this);
  private final MultiMasterWrites unsent;
  private final Set<Key> largeRows = new HashSet<>();

  /**
   * The used tables by id, each with the definition of its last use. DDL can change a definition,
   * but the table keeps its {@code UsedTable.Use}.
   */
  private final Map<Integer, UsedTable> tables = new HashMap<>();

  /** The innermost running statement. It belongs to the store's innermost statement. */
  private RunningStatement statement;

  /** If true, the workspace and the pending checks stay empty. Set before the first use. */
  private boolean isBounded;

  /** Whether the transaction has written or locked rows in any of {@link #tables}. */
  private boolean holdsRows;

  private boolean mustSurvive;

  /**
   * Whether the commit has begun. No table may be closed then: a commit may search for children
   * again, and closing a table would wait for that very commit.
   */
  private boolean isCommitting;

  public SqlTransaction(
      Store store,
      StoreTransaction stored,
      Workspace workspace,
      Supplier<Reach> reach,
      Runnable checkCancelled) {
    this.store = store;
    this.stored = stored;
    this.workspace = workspace;
    this.reach = reach;
    this.checkCancelled = checkCancelled;
    this.unsent = new MultiMasterWrites(workspace, stored);
    this.statement = new RunningStatement(this, stored.statement(), /* outer= */ null);
  }

  /** Begins a transaction of READ COMMITTED beside that of the session. The workspace is empty. */
  public static SqlTransaction begin(Store store, Workspace workspace, Runnable checkCancelled) {
    StoreTransaction stored = beginInStore(store, WriteConcern.HOME, checkCancelled);
    return new SqlTransaction(store, stored, workspace, () -> Reach.ALL, checkCancelled);
  }

  /** Begins a transaction of READ COMMITTED that {@link #isBounded}. */
  public static SqlTransaction beginBounded(
      Store store, WriteConcern concern, Runnable checkCancelled) {
    return bounded(store, beginInStore(store, concern, checkCancelled));
  }

  /** Lets statements run in a transaction of the store, which its caller may also use and end. */
  public static SqlTransaction bounded(Store store, StoreTransaction stored) {
    var bounded =
        new SqlTransaction(store, stored, Workspace.none(store), () -> Reach.ALL, () -> {});
    bounded.isBounded = true;
    return bounded;
  }

  private static StoreTransaction beginInStore(
      Store store, WriteConcern concern, Runnable checkCancelled) {
    Options options = Options.ofOwn(ReadLevel.of(Consistency.STRONG), concern);
    StoreTransaction stored = store.begin(options, checkCancelled);
    stored.statement().renew();
    return stored;
  }

  /** Whether it keeps the limits of the store's transaction, closes no table and defers nothing. */
  public boolean isBounded() {
    return isBounded;
  }

  public boolean isStrong() {
    return stored.options().isStrong();
  }

  public boolean isValidated() {
    return stored.options().isValidated();
  }

  /** See {@link StoreTransaction#isOpen}. */
  public boolean isOpen() {
    return stored.isOpen();
  }

  /** Whether it has written a table with {@code survive = 'region'}. */
  public boolean mustSurvive() {
    return mustSurvive;
  }

  /**
   * The store's transaction, for its options and figures only. Rows, statements and savepoints must
   * go through this class.
   */
  public StoreTransaction stored() {
    return stored;
  }

  Workspace workspace() {
    return workspace;
  }

  public Store store() {
    return store;
  }

  /** The pending checks. Empty for a bounded transaction, which must run each check at once. */
  public Optional<PendingChecks> checks() {
    return isBounded ? Optional.empty() : Optional.of(checks);
  }

  /**
   * The keys of the rows, in any table, that it has read with large values. Such a value is stored
   * in separate <b>chunks</b>, which a write of the row must remove. Rows are read before they
   * change, so no other write needs to look for old chunks.
   */
  Set<Key> largeRows() {
    return largeRows;
  }

  public RunningStatement statement() {
    return statement;
  }

  /**
   * The snapshot of the running statement. Announce reads through {@code statement()}, and not
   * here.
   */
  public Snapshot snapshot() {
    return stored.statement().snapshot();
  }

  /** See {@link StoreTransaction#nest}. */
  public <T> T nest(Supplier<T> work) {
    RunningStatement outer = statement;
    try {
      return stored.nest(() -> {
        statement = new RunningStatement(this, stored.statement(), outer);
        return workspace.nesting().nest(work);
      });
    } finally {
      statement = outer;
    }
  }

  @SuppressWarnings("ReferenceEquality") // An equal definition only costs another object.
  public UsedTable table(TableSpec spec) {
    UsedTable table = tables.get(spec.id());
    if (table == null || table.spec != spec) {
      table = new UsedTable(this, spec, table == null ? new UsedTable.Use() : table.use);
      tables.put(spec.id(), table);
    }
    return table;
  }

  /** Whether it reads a table from the copy in the store's region. */
  public boolean readsCopy(TableSpec table) {
    return !(isStrong() && table.placement().locality().isHomed()) && store.hasCopy(table);
  }

  /**
   * Locks the keys of new rows and of their parents in one request, which saves the statement later
   * requests. It does nothing unless all tables have their rows and definitions in the store, and
   * are far from the transaction's limits. A bounded transaction needs no such check, because it
   * always uses the store and never lifts its limits.
   */
  public void lockAhead(Map<TableSpec, List<Key>> fresh, Map<TableSpec, List<Key>> parents) {
    long count =
        Iterables.size(Iterables.concat(Iterables.concat(fresh.values(), parents.values())));
    if (isBounded
        || Sets.union(fresh.keySet(), parents.keySet()).stream()
            .map(this::table)
            .allMatch(table -> table.isOrdinary() && table.rowsLeft().orElse(0) > 2 * count)) {
      stored.lockAhead(fresh, parents);
    }
  }

  /**
   * Throws if {@code isochrone.regions} is {@code local}, and using these ranges needs another
   * region.
   */
  void checkLocal(TableSpec table, List<ScanRange> ranges) {
    if (!reach.get().isLocal() || Temporary.has(table) || readsCopy(table)) {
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

  /**
   * Whether parts of plans may run at the partitions. Other styles of dates and bytes than the
   * default need a newer format level.
   */
  boolean pushesDown() {
    return reach.get().pushesDown()
        && (reach.get().styles().equals(Styles.DEFAULT) || store.isOn(FormatFeature.SQL_OBJECTS));
  }

  @Nullable UnsentRows unsentRows(TableSpec table) {
    return isBounded ? null : unsent.of(table).orElse(null);
  }

  /** Notes that the transaction has written or locked rows of a table. */
  void onHeld(UsedTable.Use use) {
    use.isHeld = true;
    holdsRows = true;
  }

  void onWrite(TableSpec table) {
    workspace.domainLog().onWrite(table);
    mustSurvive |= table.attributes().survivesRegion();
  }

  /**
   * Whether reaching the limits may close a table now. Only a transaction that writes or locks rows
   * has limits.
   */
  boolean mayCloseTables() {
    return !isCommitting && (holdsRows || statement.isWriting());
  }

  /**
   * Keeps others from writing a table. The snapshots of later statements have all its rows.
   *
   * <p>If the table is closed only now, the present snapshot may be older than the closing. A
   * serializable transaction then validates its reads, which moves its snapshot to the present.
   * With READ COMMITTED, the running statement only notes that its snapshot is older.
   */
  public void closeTable(Table table) {
    if (!workspace.close(table)) {
      // The table was closed before.
      return;
    } else if (isValidated()) {
      stored.validate();
    } else {
      statement.onTableClosed();
    }
  }

  /**
   * Lets the transaction use any number of rows of these tables. If it can, it stores its row
   * locks, which lifts the limits of all tables. Otherwise it {@linkplain #closeTables closes}
   * these.
   */
  public void liftLimits(List<TableSpec> specs) {
    if (workspace.storesLocks()) {
      return;
    } else if (canStoreLocks(closable(specs))) {
      workspace.storeLocks(stored);
    } else {
      closeTables(specs);
    }
  }

  /**
   * Whether stored locks can lift the limits, instead of closing these tables. They can't protect a
   * validated scan, which needs a closed table. So the transaction must not be validated, and must
   * have read nothing that no lock protects and that must stay as it is ({@code isScanned}). There
   * must be a table to close, and each must be defined by SQL and allow releasing single locks.
   *
   * <p>Closing is also faster, so it is preferred if no writer minds: if the transaction keeps
   * writers out anyway, or all the tables are empty.
   */
  private boolean canStoreLocks(List<Table> wanted) {
    return store.isOn(FormatFeature.STORED_LOCKS)
        && !isValidated()
        && !wanted.isEmpty()
        && idsOf(table -> table.use.isScanned).isEmpty()
        && !workspace.excludesWriters(wanted)
        && wanted.stream()
            .allMatch(table ->
                table(table.spec()).canUnlock() && table.spec().attributes().hasDefinition())
        && !wanted.stream().allMatch(this::isReplaceable);
  }

  private List<Table> closable(List<TableSpec> specs) {
    return specs.stream()
        .map(this::table)
        .filter(UsedTable::isClosable)
        .map(UsedTable::owner)
        .distinct()
        .toList();
  }

  /**
   * Closes tables with their indexes. The statement may have to run again. An empty table is
   * replaced instead of patched, so its rows are written only once. During an upgrade, other tables
   * keep their limits.
   */
  public void closeTables(List<TableSpec> specs) {
    List<Table> wanted =
        closable(specs).stream()
            .filter(table -> store.isOn(FormatFeature.STAGED_COMMITS) || isReplaceable(table))
            .toList();
    // The holders of the tables' locks may be waiting for rows that this statement has locked, and
    // waiting for them would be a deadlock. So a statement that can be repeated does not wait. It
    // gives up this attempt with its row locks, and the tables are closed before the next one.
    if (!workspace.lock(wanted, !specs.stream().allMatch(statement::canRepeat))) {
      throw statement.repeatAfterClosing(specs);
    }
    for (Table table : wanted) {
      closeTable(table);
      if (!workspace.storesLocks() && isReplaceable(table)) {
        // The new overlay replaces the table, so it must get the transaction's earlier writes.
        workspace.clear(table);
        table.specs().forEach(each -> table(each).write(table(each).stored().written()));
      }
    }
  }

  /**
   * Whether the commit can replace a table instead of patching it. The table must have no rows but
   * those of this transaction, and the running statement must not be hiding its writes. A second
   * transaction looks for committed rows, in the table and its indexes, except where this
   * transaction has deleted them all. A table in several residency domains never qualifies, because
   * this node can't see all its rows.
   */
  private boolean isReplaceable(Table table) {
    if (statement.hidesWrites() || Border.divides(table.spec())) {
      return false;
    }
    try (SqlTransaction other = beginBounded(store, WriteConcern.HOME, checkCancelled)) {
      return table.specs().stream()
          .filter(spec -> !table(spec).use.isTruncated)
          .map(spec -> other.table(workspace.definitions().stored(spec)))
          .noneMatch(rows -> rows.scan(RowScan.ALL, Guard.VALIDATE).hasNext());
    }
  }

  /**
   * Removes all rows of these tables. No other table may refer to them. Multi-master tables, and
   * tables with few rows, have their rows deleted one by one. Otherwise the tables are closed, and
   * the commit replaces them.
   */
  public void truncate(Set<Table> all) {
    Set<Table> homed = Sets.filter(all, table -> table(table.spec()).unsent() == null);
    Sets.difference(all, homed).forEach(table -> deleteUnsent(table(table.spec())));
    homed.forEach(table -> checks.checkNoneFor(table, "TRUNCATE"));
    List<UsedTable> parts =
        homed.stream().flatMap(table -> table.specs().stream()).map(this::table).toList();
    // Delete row by row if the store's transaction can do that for all tables and indexes, and they
    // have few rows together. The first scan only counts, and stops after the limit.
    if (parts.stream().allMatch(SqlTransaction::canDeleteInStore)
        && Iterators.advance(keysOf(parts, Guard.NONE), TRUNCATED_ROWS_MAX + 1)
            <= TRUNCATED_ROWS_MAX) {
      for (UsedTable part : parts) {
        WriteBatcher deletions = new WriteBatcher(part);
        Lists.newArrayList(keysOf(List.of(part), Guard.VALIDATE)).forEach(deletions::delete);
        deletions.flush();
        part.use.isTruncated = true;
      }
    } else {
      homed.forEach(this::closeTable);
      for (Table table : homed) {
        var task = new DomainWork.Task(DomainWork.Kind.TRUNCATE, table.oid(), List.of());
        workspace.domainLog().run(table, List.of(task), () -> workspace.clear(table));
      }
    }
    parts.forEach(part -> onHeld(part.use));
  }

  private static boolean canDeleteInStore(UsedTable table) {
    return table.spec.attributes().isTransactional()
        && table.isOrdinary()
        && !Border.divides(table.spec);
  }

  private static Iterator<Key> keysOf(List<UsedTable> tables, Guard guard) {
    var scans = Iterators.transform(tables.iterator(), table -> table.scan(RowScan.ALL, guard));
    return Iterators.transform(Iterators.concat(scans), Row::key);
  }

  /**
   * Deletes all rows of a multi-master table. Unlike {@code DELETE}, it also removes rows that have
   * siblings.
   */
  private static void deleteUnsent(UsedTable table) {
    Iterators.partition(keysOf(List.of(table), Guard.NONE), TRUNCATED_ROWS_MAX)
        .forEachRemaining(keys -> {
          var _ = table.get(keys, Guard.LOCK);
          requireNonNull(table.unsent()).write(table.spec, Lists.transform(keys, Write::delete));
        });
  }

  /** Its rollback also opens the tables that were closed since, unless the reads are validated. */
  public Savepoint savepoint() {
    Savepoint inStore = stored.savepoint();
    Mark mark = mark();
    return new Savepoint() {
      @Override
      public void rollBack() {
        inStore.rollBack();
        undo(mark);
        tables.values().forEach(table -> table.use.isTruncated = false); // The rows may be back.
        if (!isValidated()) { // Only their closing protects the reads of closed tables.
          workspace.reopenSince(mark.workspace());
        }
      }

      @Override
      public void release() {
        inStore.release();
      }
    };
  }

  Mark mark() {
    return new Mark(workspace.mark(), checks.state());
  }

  void undo(Mark mark) {
    workspace.undo(mark.workspace());
    checks.restore(mark.checks());
  }

  public void runDeferredChecks() {
    checks.setModes(ConstraintModes.all(/* isDeferred= */ false));
  }

  public void commit() {
    commit(() -> {});
  }

  /** See {@link StoreTransaction#commit}. A staged commit ignores the timeout. */
  public void commit(Runnable checkTimeout) {
    try {
      runDeferredChecks();
      workspace.channels().commit(() -> commitRows(checkTimeout));
      workspace.onCommitted();
    } catch (SqlException e) {
      if (e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN) {
        workspace.commands().endSince(0, CommandState.UNKNOWN);
      }
      throw e;
    } finally {
      rollBack();
    }
  }

  private void commitRows(Runnable checkTimeout) {
    // Notifications become rows of their queue table. A staged commit closes the tables that are
    // marked as validated.
    workspace.channels().flush(stored).ifPresent(queue -> table(queue).use.isValidated = true);
    unsent.commitAfter(
        reach.get().allowsPartialCommit(),
        () -> {
          isCommitting = true;
          if (workspace.needsStages()) {
            commitInStages();
          } else {
            stored.commit(checkTimeout);
          }
        });
  }

  private void commitInStages() {
    if (!store.isOn(FormatFeature.STAGED_COMMITS)) {
      Set<Integer> held = idsOf(table -> table.use.isHeld);
      // This format level can only replace tables. So it closes the written tables that are empty,
      // which moves their rows into replacements.
      closeTables(store.tables().all().stream().filter(spec -> held.contains(spec.id())).toList());
    }
    workspace.commit(stored, idsOf(table -> table.use.isValidated));
  }

  private Set<Integer> idsOf(Predicate<UsedTable> test) {
    return new HashSet<>(Maps.filterValues(tables, test::test).keySet());
  }

  /** Does nothing if the transaction has ended. */
  public void rollBack() {
    checks.close();
    try {
      workspace.end();
    } finally {
      stored.rollBack();
    }
  }

  /** Rolls back, unless it has committed. */
  @Override
  public void close() {
    if (!isCommitting) { // A commit ends the transaction, also if it fails.
      rollBack();
    }
  }
}
