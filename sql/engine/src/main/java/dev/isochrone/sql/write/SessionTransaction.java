package dev.isochrone.sql.write;

import static dev.isochrone.model.request.TransactionLimits.BYTES_BEFORE_LOAD_MAX;
import static dev.isochrone.model.request.TransactionLimits.ROWS_BEFORE_LOAD_MAX;
import static dev.isochrone.model.request.TransactionLimits.TRUNCATED_ROWS_MAX;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.Traffic;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of a session. It adds {@code TRUNCATE} and {@link PendingChecks}, and lifts the
 * limit of size for transactions that only fill empty tables.
 *
 * <table>
 *   <caption>States</caption>
 *   <tr><th>ordinary<td>Everything goes to a transaction of the store. TRUNCATE deletes the rows.
 *   <tr><th>loading<td>Entered instead of passing the limit, if every table that was written or locked
 *       was truncated or is empty. The rows so far move to a {@link TableLoad}, which the commit
 *       commits. The transaction can then only insert into those tables, and read others.
 * </table>
 */
public final class SessionTransaction implements StoreTransaction {

  private static final int COPIED_ROWS_MAX = 5_000;

  /**
   * What the session's settings allow.
   *
   * @param isLocal whether a request to another region is an error
   */
  public record Reach(boolean pushesDown, boolean isLocal) {}

  private final Store store;
  private final Runnable checkCancelled;
  private final StoreTransaction inner;
  private final Supplier<Reach> reach;
  private final PendingChecks checks = new PendingChecks();
  private @Nullable TableLoad load;

  /** The ids of the tables that were written or locked. */
  private final Set<Integer> held = new HashSet<>();

  private final Set<Integer> validated = new HashSet<>();
  private final Set<Integer> truncated = new HashSet<>();

  /** Whether the load has rows. Until then, its tables can be read. */
  private boolean isFilled;

  /** A load could not read the hidden rows, so none begins meanwhile. */
  private boolean isHiding;

  private boolean hasTriedLoad;
  private long rows;
  private long bytes;
  private long rowsBeforeAttempt;
  private long bytesBeforeAttempt;
  private PendingChecks.State checksBeforeAttempt = checks.state();

  public SessionTransaction(
      Store store, StoreTransaction inner, Supplier<Reach> reach, Runnable checkCancelled) {
    this.reach = reach;
    this.store = store;
    this.inner = inner;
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

  static Optional<TableLoad> loadOf(StoreTransaction transaction) {
    return transaction instanceof SessionTransaction session
        ? Optional.ofNullable(session.load)
        : Optional.empty();
  }

  /** Empty outside a session, where no check can wait. */
  static Optional<PendingChecks> checksOf(StoreTransaction transaction) {
    return transaction instanceof SessionTransaction session
        ? Optional.of(session.checks)
        : Optional.empty();
  }

  /** Whether a change of this table's definition would keep the transaction from committing. */
  public boolean dependsOn(TableSpec table) {
    return held.contains(table.id()) || validated.contains(table.id());
  }

  /** Whether it has written or locked rows of a table. */
  public boolean hasHeld(TableSpec table) {
    return held.contains(table.id());
  }

  /** Removes all rows of these tables. No other table may refer to them. */
  public void truncate(Schema schema, Set<Table> tables) {
    if (load != null) {
      throw refusal("a further TRUNCATE");
    }
    for (Table table : tables) {
      if (checks.has(check -> check.table().oid() == table.oid())) {
        throw SqlState.OBJECT_IN_USE
            .error(
                "cannot TRUNCATE \"%s\" because it has pending checks of constraints", table.name())
            .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
      }
    }
    List<TableSpec> specs = tables.stream().flatMap(table -> table.specs().stream()).toList();
    boolean canDelete = specs.stream().allMatch(spec -> spec.attributes().isTransactional());
    if (!canDelete || hasMoreRowsThan(specs, TRUNCATED_ROWS_MAX)) {
      load = beginLoad(schema, tables);
      if (load != null) {
        return;
      } else if (!canDelete) {
        throw SqlException.notSupported(
            "TRUNCATE of a table that is not transactional after other writes");
      }
    }
    for (TableSpec spec : specs) {
      List<Key> keys =
          Lists.newArrayList(
              Iterators.transform(scan(spec, ScanRange.ALL, Guard.VALIDATE), Row::key));
      keys.forEach(key -> delete(spec, key));
      rows += keys.size();
      held.add(spec.id());
      truncated.add(spec.id());
    }
  }

  private boolean hasMoreRowsThan(List<TableSpec> specs, int count) {
    Iterator<Row> all =
        Iterators.concat(
            Iterators.transform(
                specs.iterator(), spec -> inner.scan(spec, ScanRange.ALL, Guard.NONE)));
    return Iterators.advance(all, count + 1) > count;
  }

  /**
   * Returns the load that takes so many new rows of a table, if they don't go to the transaction.
   */
  Optional<TableLoad> loadFor(Schema schema, Table table, int count) {
    long rowsAfter = rows + (long) count * table.specs().size();
    if (!hasTriedLoad
        && !isHiding
        && (rowsAfter > ROWS_BEFORE_LOAD_MAX
            || bytes / Math.max(1, rows) * rowsAfter > BYTES_BEFORE_LOAD_MAX)) {
      held.add(table.spec().id());
      // Without a load, the store refuses the transaction when it reaches the limit.
      hasTriedLoad = true;
      load = load == null ? beginLoad(schema, Set.of()) : load;
    }
    if (load != null && !load.has(table.spec())) {
      throw refusal("writing table \"" + table.name() + "\"");
    }
    isFilled |= load != null;
    return Optional.ofNullable(load);
  }

  /** Adds rows to a hidden table of a table that was truncated. */
  public void fillHidden(Schema schema, Table table, TableSpec hidden, List<Row> added) {
    loadFor(schema, table, added.size())
        .ifPresentOrElse(
            open -> open.copy(hidden.id(), added), () -> added.forEach(row -> put(hidden, row)));
  }

  /** Moves the rows so far into a load; null if its commit would not be that of the transaction. */
  private @Nullable TableLoad beginLoad(Schema schema, Set<Table> emptied) {
    List<Table> kept =
        schema.tables().stream()
            .filter(table -> held.contains(table.spec().id()) && !emptied.contains(table))
            .toList();
    Set<Table> all = Sets.union(emptied, new LinkedHashSet<>(kept));
    Set<Integer> ids =
        all.stream()
            .flatMap(table -> table.specs().stream())
            .map(TableSpec::id)
            .collect(Collectors.toSet());
    boolean hasOutsideParent =
        kept.stream()
            .flatMap(table -> schema.referencesFrom(table).stream())
            .anyMatch(each -> !all.contains(each.parent()));
    if (!ids.containsAll(held) || hasOutsideParent || !checks.suitsLoad() || !areEmpty(kept)) {
      return null;
    }
    Map<Integer, List<Row>> written = new HashMap<>();
    kept.stream()
        .flatMap(table -> table.specs().stream())
        .forEach(
            spec ->
                written.put(
                    spec.id(), Lists.newArrayList(inner.scan(spec, ScanRange.ALL, Guard.NONE))));
    TableLoad begun = new TableLoad(store, schema.stored(), all, checkCancelled);
    fill(begun, kept, written);
    held.addAll(ids);
    return begun;
  }

  private void fill(TableLoad begun, List<Table> kept, Map<Integer, List<Row>> written) {
    try {
      if (!areEmpty(kept)) {
        throw SqlState.SERIALIZATION_FAILURE.error(
            "another transaction has added rows to a table that this one fills");
      }
      written.forEach(
          (id, all) -> Lists.partition(all, COPIED_ROWS_MAX).forEach(part -> begun.copy(id, part)));
      isFilled = written.values().stream().anyMatch(all -> !all.isEmpty());

    } catch (RuntimeException e) {
      begun.close();
      inner.rollBack();
      throw e;
    }
  }

  /** Whether the tables have no rows but those of this transaction. */
  private boolean areEmpty(List<Table> tables) {
    StoreTransaction other = beginOwn(store, WriteConcern.HOME, checkCancelled);
    try {
      return tables.stream()
          .map(Table::spec)
          .allMatch(
              spec ->
                  truncated.contains(spec.id())
                      || !other.scan(spec, ScanRange.ALL, Guard.NONE).hasNext());
    } finally {
      other.rollBack();
    }
  }

  static SqlException refusal(String what) {
    return SqlException.notSupported(what + " in a transaction that has become a load")
        .withDetail(
            "A transaction becomes a load when it truncates a large table, or fills an empty one with many rows.")
        .withHint("Commit first.");
  }

  /** Whether the table is known to be empty, because the load replaces it and has no rows yet. */
  private boolean onRead(TableSpec table, Guard guard) {
    if (load == null) {
      if (guard != Guard.NONE) {
        (guard == Guard.LOCK ? held : validated).add(table.id());
      }
      return false;
    } else if (guard != Guard.NONE) {
      throw refusal("locking rows");
    } else if (isFilled && load.has(table)) {
      throw refusal("reading the new rows");
    }
    return load.has(table);
  }

  @Override
  public List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard) {
    checkLocal(table, Lists.transform(keys, ScanRange::of));
    rows += guard == Guard.VALIDATE || guard == Guard.PRESENCE ? keys.size() : 0;
    return onRead(table, guard)
        ? Collections.nCopies(keys.size(), Optional.empty())
        : inner.get(table, keys, guard);
  }

  @Override
  public List<LockedRow> lock(
      TableSpec table, List<Key> keys, RowLockMode mode, LockWait onLocked) {
    checkLocal(table, Lists.transform(keys, ScanRange::of));
    boolean unused = onRead(table, Guard.LOCK);
    return inner.lock(table, keys, mode, onLocked);
  }

  @Override
  public boolean canUnlock(TableSpec table) {
    return inner.canUnlock(table);
  }

  @Override
  public void unlock(TableSpec table, List<Key> keys) {
    inner.unlock(table, keys);
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    inner.setLockTimeout(timeout);
  }

  @Override
  public void onKeysChanged(TableSpec table, List<Key> former) {
    inner.onKeysChanged(table, former);
  }

  @Override
  public Guard searchChildren(
      TableSpec table, List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    return inner.searchChildren(table, parents, children, hasOrphans);
  }

  /** Frees the locks after a savepoint when a statement has failed. A load keeps them. */
  public void abortTo(String savepoint) {
    if (load == null && isOpen()) {
      rollBackTo(savepoint);
    }
  }

  @Override
  public Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard) {
    checkLocal(table, List.of(range));
    return onRead(table, guard) ? Collections.emptyIterator() : inner.scan(table, range, guard);
  }

  @Override
  public Iterator<Row> scan(TableSpec table, List<ScanRange> ranges, Guard guard) {
    checkLocal(table, ranges);
    return onRead(table, guard) ? Collections.emptyIterator() : inner.scan(table, ranges, guard);
  }

  @Override
  public boolean canScanInOrder(TableSpec table) {
    return inner.canScanInOrder(table);
  }

  @Override
  public Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> ranges, Order order, Guard guard) {
    checkLocal(table, ranges);
    return onRead(table, guard)
        ? Collections.emptyIterator()
        : inner.scanInOrder(table, ranges, order, guard);
  }

  @Override
  public void announce(Map<TableSpec, List<ScanRange>> reads) {
    reads.forEach(this::checkLocal);
    inner.announce(reads);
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
  public boolean canCompute(TableSpec table) {
    return reach.get().pushesDown()
        && (load == null || !load.has(table))
        && inner.canCompute(table);
  }

  @Override
  public Computation.Pages compute(Computation computation) {
    checkLocal(computation.table(), computation.ranges());
    return inner.compute(computation);
  }

  private void checkLocal(TableSpec table, List<ScanRange> ranges) {
    if (!reach.get().isLocal() || readsCopy(table, store)) {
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
  public void write(TableSpec table, List<Write> writes) {
    checkLocal(table, Lists.transform(writes, write -> ScanRange.of(write.key())));
    if (load != null) {
      throw refusal("UPDATE or DELETE");
    }
    held.add(table.id());
    rows += writes.size();
    inner.write(table, writes);
    bytes += writes.stream().mapToLong(Write::estimateBytes).sum();
  }

  @Override
  public void savepoint(String name) {
    if (load == null) {
      inner.savepoint(name);
      checks.savepoint(name);
    }
  }

  @Override
  public void rollBackTo(String savepoint) {
    if (load != null) {
      rollBack();
      throw refusal("ROLLBACK TO SAVEPOINT");
    }
    inner.rollBackTo(savepoint);
    checks.rollBackTo(savepoint);
    truncated.clear(); // The rows may be back.
  }

  @Override
  public void release(String savepoint) {
    if (load == null) {
      inner.release(savepoint);
      checks.release(savepoint);
    }
  }

  @Override
  public void commit() {
    checks.setModes(ConstraintModes.all(/* isDeferred= */ false));
    checks.close();
    if (load == null) {
      inner.commit();
      return;
    }
    try {

      load.commit();
    } finally {
      rollBack();
    }
  }

  @Override
  public void rollBack() {
    checks.close();
    inner.rollBack();
    if (load != null) {
      load.close();
    }
  }

  @Override
  public void nextStatement() {
    inner.nextStatement();
  }

  @Override
  public <T> T hideWrites(Supplier<T> work) {
    boolean wasHiding = isHiding;
    isHiding = true;
    try {
      return inner.hideWrites(work);
    } finally {
      isHiding = wasHiding;
    }
  }

  @Override
  public boolean isHidden(TableSpec table, Key key) {
    return inner.isHidden(table, key);
  }

  @Override
  public void beginAttempts() {
    rowsBeforeAttempt = rows;
    bytesBeforeAttempt = bytes;
    checksBeforeAttempt = checks.state();
    inner.beginAttempts();
  }

  @Override
  public boolean undoAttempt() {
    if (load != null || !inner.undoAttempt()) {
      return false;
    }
    rows = rowsBeforeAttempt;
    bytes = bytesBeforeAttempt;
    checks.restore(checksBeforeAttempt);
    hasTriedLoad = false;
    return true;
  }

  @Override
  public void endAttempts() {
    inner.endAttempts();
  }

  @Override
  public boolean isStrong() {
    return inner.isStrong();
  }

  @Override
  public boolean isOpen() {
    return load == null ? inner.isOpen() : load.isOpen();
  }

  @Override
  public int roundTrips() {
    return inner.roundTrips();
  }
}
