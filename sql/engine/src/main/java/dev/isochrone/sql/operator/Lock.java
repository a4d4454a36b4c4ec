package dev.isochrone.sql.operator;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A plan node that locks the rows that a scan below it has found, and continues with their newest
 * versions. It serves {@code SELECT ... FOR UPDATE}, and the <b>target</b> of an {@code UPDATE} or
 * {@code DELETE}: the table that the statement changes.
 *
 * <p>As in PostgreSQL, a row that has changed since the scan must meet the conditions again. Rows
 * that another part of the same statement has written are skipped.
 *
 * @param scan the scan, within {@code input}, whose rows are locked
 * @param scalars the conditions
 * @param batchRowsMax how many rows it locks in one request
 * @param needsSnapshot whether the statement also reads other rows. After a wait for a lock, it
 *     must still see those as they were before the wait
 * @param isTarget whether the statement takes all rows, and then updates or deletes them
 */
public record Lock(
    Node input,
    TableScan scan,
    List<Scalar> scalars,
    RowLockMode mode,
    LockWait onLocked,
    int batchRowsMax,
    boolean needsSnapshot,
    boolean isTarget)
    implements Stage {
  private static final int BATCH_BYTES_MAX = 2 << 20;

  /**
   * The scan, if it can be a <b>locking get</b>: it gets one row by its key, so one request can
   * read and lock that row. Such a request returns the newest version. So it is not used if the
   * statement needs its snapshot, or other scans take their homes from this row.
   */
  public Optional<TableScan> lockingGet() {
    return !needsSnapshot
            && input instanceof Filter filter
            && filter.input() instanceof TableScan get
            && get.isOneRow()
            && !get.implied().isShared()
        ? Optional.of(get)
        : Optional.empty();
  }

  @Override
  public Cursor open(Execution run) {
    TableSpec table = scan.table().spec();
    if (!isTarget && table.isMultiMaster()) {
      run.context().transaction().stored().multiMaster().ifPresent(store -> store.admitLock(table));
    }
    // A locking get tries the keys that the row probably has. For each key, `lockUnread` returns an
    // empty list if it can't decide without reading the row first. Otherwise the list has the row,
    // or an empty value for no row. With homes by row, such a miss proves nothing, because the row
    // may be in another home. If no key gives a result, the rows are read first and then locked.
    Iterator<Key> keys =
        lockingGet()
            .map(get ->
                TableScan.reader(run)
                    .homesOf(get.table())
                    .guessKeys(get.path().orElseThrow().evaluate(run)))
            .orElse(Collections.emptyIterator());
    while (keys.hasNext()) {
      List<Optional<@Nullable Object[]>> one =
          locker(scan.table(), run)
              .lockUnread(
                  keys.next(), mode, onLocked, row -> meetsConditions(row, run), hasOnlyKey());
      if (!one.isEmpty() && (one.get(0).isPresent() || !scan.table().isByRow())) {
        return Cursors.over(one.get(0).stream().iterator(), scan.outputs(), run);
      }
    }
    return readAndLock(run);
  }

  /**
   * Whether the locking get has no condition besides its key. Its filter repeats each equality of
   * the key, so equal numbers mean that there is no other.
   */
  public boolean hasOnlyKey() {
    return ((Filter) input).scalars().size()
        == lockingGet().orElseThrow().path().orElseThrow().equalities().size();
  }

  private boolean meetsConditions(@Nullable Object[] row, Execution run) {
    run.load(scan.outputs(), row);
    return !isChanged(row, run) && run.holds(scalars);
  }

  /**
   * Whether the running statement has written this row already. For a target, it notes the skip.
   */
  private boolean isChanged(@Nullable Object[] row, Execution run) {
    boolean isChanged =
        run.context()
            .transaction()
            .table(scan.table().holderOf(row).spec())
            .isHidden(RowCodec.keyOf(row));
    if (isChanged && isTarget) {
      run.context().workspace().nesting().onSkip();
    }
    return isChanged;
  }

  private static RowLocker locker(Table table, Execution run) {
    run.context().checkCancelled();
    return new RowLocker(run.context().transaction(), table);
  }

  /**
   * Takes the input's rows in batches, and locks each batch with {@code lock}. {@code batch} has
   * the rows of the input, and {@code found} their parts from the locked table. Returning a batch
   * overwrites the slots, so the input's last row is loaded again before the input continues.
   */
  private Cursor readAndLock(Execution run) {
    Cursor rows = isTarget ? readAhead(run) : input.open(run);
    List<ValueSlot> slots = input.outputs();
    List<@Nullable Object[]> batch = new ArrayList<>();
    return Cursors.flatten(() -> {
      if (!batch.isEmpty()) { // The input continues from the row that it gave last.
        run.load(slots, batch.get(batch.size() - 1));
        batch.clear();
      }
      List<@Nullable Object[]> found = new ArrayList<>();
      Memory.Account memory = run.memory().open(this);
      while (batch.size() < batchRowsMax && memory.bytes() < BATCH_BYTES_MAX && rows.next()) {
        @Nullable Object[] row = run.evaluate(scan.outputs());
        if (!isChanged(row, run)) {
          batch.add(memory.hold(run.evaluate(slots)));
          found.add(row);
        }
      }
      return batch.isEmpty() ? null : lock(batch, found, slots, run);
    });
  }

  /**
   * Reads and counts the rows before any is locked. If they are too many for an ordinary commit, it
   * lifts the transaction's limits, which may close their table instead of locking rows. For a
   * deletion, or another write in the mode {@code KEY_WRITE}, that includes the tables of their
   * children. If a table is closed after the statement's snapshot, the statement runs again where
   * possible, and then sees the newest rows. Nothing is counted if lifting the limits would change
   * nothing, which {@code rowsLeft} shows by an empty result.
   */
  private Cursor readAhead(Execution run) {
    SqlTransaction transaction = run.context().transaction();
    OptionalLong room = transaction.table(scan.table().spec()).rowsLeft();
    Cursor rows = input.open(run);
    if (room.isEmpty()) {
      return rows;
    }
    List<ValueSlot> slots = input.outputs();
    RowSpool ahead = new RowSpool(run.memory());
    while (rows.next()) {
      ahead.add(run.evaluate(slots));
      if (ahead.size() > room.getAsLong()) {
        Stream<Table> children =
            mode == RowLockMode.KEY_WRITE
                ? run.context().schema().referencesTo(scan.table()).stream().map(Reference::child)
                : Stream.empty();
        transaction.liftLimits(
            Stream.concat(Stream.of(scan.table()), children).map(Table::spec).toList());
        transaction.statement().repeatIfOutdated(scan.table().spec());

        return Cursors.chain(Cursors.over(ahead.iterator(), slots, run), () -> rows);
      }
    }
    return Cursors.over(ahead.iterator(), slots, run);
  }

  /**
   * Locks a batch, and returns the newest versions of the rows that still exist and meet the
   * conditions.
   *
   * @param batch the rows of the input, which may include the columns of joined tables
   * @param found for each of these, the row of the locked table
   */
  private Cursor lock(
      List<@Nullable Object[]> batch,
      List<@Nullable Object[]> found,
      List<ValueSlot> slots,
      Execution run) {
    if (needsSnapshot) {
      // A snapshot may otherwise still move to a later time, and show what was committed during the
      // wait for the locks.
      boolean _ = run.context().transaction().snapshot().pin(Set::of);
    }
    Iterator<Optional<@Nullable Object[]>> newest = lockAll(found, run).iterator();
    Iterator<@Nullable Object[]> before = found.iterator();
    return Cursors.where(
        Cursors.over(batch.iterator(), slots, run),
        () -> {
          Object[] seen = before.next();
          Optional<@Nullable Object[]> row = newest.next();
          row.ifPresent(values -> run.load(scan.outputs(), values));
          // An unchanged row has met the conditions in the scan. A changed row must meet them
          // again.
          return row.isPresent() && (Arrays.equals(row.get(), seen) || run.holds(scalars));
        });
  }

  /**
   * Locks rows, and returns their newest versions in the same order. With {@code PARTITION BY}, the
   * rows keep their order too, so each stretch of neighbours from one partition takes a request.
   */
  private List<Optional<@Nullable Object[]>> lockAll(
      List<@Nullable Object[]> found, Execution run) {
    boolean isSorted = input.allNodes().anyMatch(Sort.class::isInstance);
    List<Optional<@Nullable Object[]>> newest = new ArrayList<>(found.size());
    PartitionMap.forEachRun(
        found,
        scan.table()::holderOf,
        (table, rows) ->
            newest.addAll(
                isTarget
                    ? locker(table, run).lockForEdit(rows, mode)
                    : locker(table, run).lockFound(rows, mode, onLocked, isSorted)));
    return newest;
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(Cursors.concat(scalars, scan.outputs()));
  }

  @Override
  public Node withInput(Node other) {
    return new Lock(other, scan, scalars, mode, onLocked, batchRowsMax, needsSnapshot, isTarget);
  }

  @Override
  public String describe(ScalarText text) {
    return "Lock rows of " + scan.table().name();
  }
}
