package dev.isochrone.sql.transaction;

import static dev.isochrone.model.request.TransactionLimits.BYTES_BEFORE_CLOSING_MAX;
import static dev.isochrone.model.request.TransactionLimits.ROWS_BEFORE_CLOSING_MAX;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.StoreTable;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.store.TableRows;
import dev.isochrone.sql.workspace.Overlay;
import dev.isochrone.sql.workspace.Workspace;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A table in an {@link SqlTransaction}, through which statements read, lock and write its rows.
 *
 * <p>An SQL transaction has two places for its writes. The <b>store's transaction</b> locks and
 * writes single rows, up to limits on rows and bytes. The <b>workspace</b> keeps what the store
 * can't take: DDL, temporary tables, and the writes of a large transaction. There, a table's writes
 * are in an <b>overlay</b>, which reads lay over the stored rows. To <b>lift the limits</b>, the
 * transaction either switches to stored locks, or closes tables to other writers.
 *
 * <p>Each read has a {@code Guard}, which says how its rows are protected beyond the isolation
 * level: for example not at all ({@code NONE}), by row locks ({@code LOCK}), or by a commit that
 * fails if they have changed ({@code VALIDATE}).
 *
 * <p>This class notes each use, and lifts the limits before they are passed. It then gives the
 * request to the {@link #rows} of the table's present kind:
 *
 * <ul>
 *   <li>An ordinary table uses the store's transaction.
 *   <li>A closed, new or temporary table keeps its writes in an overlay, and needs no row locks.
 *   <li>A patched table, in a transaction with stored locks, also has an overlay, but stays open.
 *   <li>A multi-master table keeps its writes in {@code UnsentRows}.
 * </ul>
 *
 * <p>The kind is chosen for each request, so a caller may keep this object while the kind changes.
 */
public final class UsedTable implements TableRows {
  /** What the transaction has done with a table, under any definition. */
  static final class Use {
    // No rollback resets these four, because the client may have acted on what it has seen.
    /** Whether rows were written or locked. */
    boolean isHeld;

    /** Whether rows were read with a {@code Guard} other than {@code NONE} and {@code LOCK}. */
    boolean isGuarded;

    /** Whether the store validates some of its rows, so that a staged commit must close it. */
    boolean isValidated;

    /** Whether it has read rows or ranges that no lock protects, and that must stay as they are. */
    boolean isScanned;

    /** Whether the store's transaction has deleted all stored rows. */
    boolean isTruncated;
  }

  private final SqlTransaction transaction;
  private final Workspace workspace;
  final TableSpec spec;
  final Use use;

  UsedTable(SqlTransaction transaction, TableSpec spec, Use use) {
    this.transaction = transaction;
    this.workspace = transaction.workspace();
    this.spec = spec;
    this.use = use;
  }

  /** Where the table's next write goes, and where reads begin. */
  private TableRows rows() {
    Overlay overlay = workspace.overlayOf(spec).orElse(null);
    UnsentRows unsent = unsent();
    if (overlay != null) {
      return isClosed() ? new OverlaidRows(overlay) : new PatchedRows(overlay);
    }
    return unsent == null ? stored() : new MultiMasterRows(unsent);
  }

  /** The table in the store's transaction, by the definition that the cluster knows. */
  StoreTable stored() {
    return transaction.stored().table(workspace.definitions().stored(spec));
  }

  /** Null unless its kind is multi-master. */
  @Nullable UnsentRows unsent() {
    return spec.isMultiMaster() && !isClosed() ? transaction.unsentRows(spec) : null;
  }

  /** Whether no other transaction can write it. That includes new and temporary tables. */
  public boolean isClosed() {
    return workspace.isClosed(spec);
  }

  /** Whether the store's transaction has its definition and rows as statements see them. */
  boolean isOrdinary() {
    return workspace.overlayOf(spec).isEmpty() && !workspace.definitions().isEdited(spec);
  }

  /** Whether the store locks its rows, by the definition that statements see. */
  private boolean hasRowLocks() {
    return !isClosed() && !workspace.definitions().isEdited(spec);
  }

  /**
   * Whether the transaction could still close the table. A bounded transaction, such as that of a
   * sequence or a backfill, keeps the store's limits and closes nothing.
   */
  boolean isClosable() {
    return !transaction.isBounded() && spec.attributes().isTransactional() && !isClosed();
  }

  /** Whether it is closed, and the statement's snapshot has the newest versions of its rows. */
  public boolean readsNewest() {
    return isClosed() && !transaction.statement().predatesClosing();
  }

  /** Whether the transaction has written or locked its rows. */
  public boolean isHeld() {
    return use.isHeld;
  }

  /** Whether another's change of its definition would keep the transaction from committing. */
  public boolean isDependency() {
    return use.isHeld || use.isGuarded;
  }

  /**
   * How many more rows it can take before {@link #liftLimits}. Empty if that would change nothing:
   * the table can't be closed, or is partitioned and so has no rows of its own; the transaction
   * stores its locks already; or the format level has no staged commits.
   */
  public OptionalLong rowsLeft() {
    return (isClosable()
            && !SqlTables.isPartitioned(spec)
            && !workspace.storesLocks()
            && transaction.store().isOn(FormatFeature.STAGED_COMMITS))
        ? OptionalLong.of(ROWS_BEFORE_CLOSING_MAX - transaction.stored().size().rows())
        : OptionalLong.empty();
  }

  /** See {@link SqlTransaction#liftLimits}. */
  public void liftLimits() {
    transaction.liftLimits(List.of(spec));
  }

  /**
   * Notes a read or write of some rows or ranges before it happens. That may lift the transaction's
   * limits, and close the table.
   *
   * <p>A use counts against the limits if the store must validate or lock its rows: the table is
   * transactional, and the use has a guard, or the isolation level validates all reads ({@code
   * transaction.isValidated()}).
   */
  private void onUse(List<ScanRange> ranges, Guard guard) {
    if (Temporary.has(spec)) {
      return;
    }
    transaction.checkLocal(spec, ranges);
    if (guard == Guard.LOCK) {
      transaction.onHeld(use);
    } else if (guard != Guard.NONE) {
      use.isGuarded = true;
    }
    if ((guard != Guard.NONE || transaction.isValidated()) && spec.attributes().isTransactional()) {
      use.isValidated = true;
      use.isScanned |= guard == Guard.VALIDATE;
      // Stored locks protect single rows only, so a validated read then needs a closed table.
      if (guard == Guard.VALIDATE && workspace.storesLocks()) {
        transaction.closeTables(List.of(spec));
      } else if (transaction.mayCloseTables()
          && transaction.stored().size().rows() + ranges.size() > rowsMax(use.isHeld)) {
        liftLimits();
      }
    }
  }

  /**
   * The size of the transaction at which a use of a table lifts the limits. It is lower for a
   * written table, which leaves room for reading the parents of its rows without closing their
   * tables.
   */
  private static int rowsMax(boolean isHeld) {
    return isHeld ? ROWS_BEFORE_CLOSING_MAX : TransactionLimits.ROWS_MAX;
  }

  @Override
  public List<Optional<Document>> get(List<Key> keys, Guard guard) {
    // A multi-master table has no locks, so a read for a write is no use that must be noted.
    if (guard != Guard.LOCK || unsent() == null) {
      onUse(Lists.transform(keys, ScanRange::of), guard);
    }
    return rows().get(keys, guard);
  }

  @Override
  public Iterator<Row> scan(RowScan scan, Guard guard) {
    if (SqlTables.isPartitioned(spec)) {
      return Collections
          .emptyIterator(); // DDL and foreign keys visit its partitions by themselves.
    }
    workspace.domainLog().onScan(spec);
    onUse(scan.ranges(), guard);
    Iterator<Row> rows = rows().scan(scan, guard);
    return mayClose(guard) ? new ClosingScan(this, rows, () -> scan(scan, guard)) : rows;
  }

  /**
   * Whether a scan counts against the limits, and can close the table instead of passing them. A
   * scan counts if its guard is {@code VALIDATE}. It also counts in a statement that writes, if the
   * isolation level validates all reads, unless that statement hides its writes from its own reads.
   */
  private boolean mayClose(Guard guard) {
    RunningStatement statement = transaction.statement();
    return (guard == Guard.VALIDATE
            || (statement.isWriting() && transaction.isValidated() && !statement.hidesWrites()))
        && rowsLeft().isPresent();
  }

  @Override
  public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
    onUse(Lists.transform(keys, ScanRange::of), Guard.LOCK);
    return rows().lock(keys, mode, onLocked);
  }

  /** Long lists belong in a {@link WriteBatcher}. */
  @Override
  public void write(List<Write> writes) {
    if (unsent() == null) {
      transaction.onWrite(spec);
      // The store would refuse documents with columns that it does not know yet.
      if (workspace.definitions().isEdited(spec) && !isClosed()) {
        transaction.closeTable(owner());
      } else if (transaction.stored().size().bytes()
              + writes.stream().mapToLong(Write::estimateBytes).sum()
          > BYTES_BEFORE_CLOSING_MAX) {
        liftLimits();
      }
      onUse(Lists.transform(writes, write -> ScanRange.of(write.key())), Guard.LOCK);
      // With stored locks, the writes go to an overlay while the table stays open. The store's
      // transaction does not get them, so it is told separately that its commit must fail if the
      // definition changes.
      if (workspace.storesLocks() && isClosable()) {
        workspace.patch(spec);
        stored().dependOnDefinition();
      }
    }
    rows().write(writes);
  }

  public void put(Row row) {
    write(List.of(Write.put(row)));
  }

  public void delete(Key key) {
    write(List.of(Write.delete(key)));
  }

  /**
   * Whether the running statement has written this row, and hides that write from its own reads.
   * {@code INSERT INTO t SELECT * FROM t} hides its writes, so that it does not read its own rows.
   */
  @Override
  public boolean isHidden(Key key) {
    return transaction.statement().hidesWrites() && rows().isHidden(key);
  }

  /**
   * The table of SQL that this stored table belongs to: itself, or the table whose index it stores.
   */
  Table owner() {
    return workspace
        .schema()
        .table(spec.attributes().links().owner().orElse(spec.name()))
        .filter(table -> table.specs().stream().anyMatch(each -> each.id() == spec.id()))
        .orElseThrow(() ->
            SqlState.SERIALIZATION_FAILURE.error("table %s has changed meanwhile", spec.label()));
  }

  /** Reads stored rows of a closed table, and keeps them for the statement's next locks. */
  public List<Row> prefetch(List<Key> keys) {
    Map<Key, Optional<Document>> rows = new HashMap<>();
    if (!workspace.hasAllRows(spec)) {
      transaction.checkLocal(spec, Lists.transform(keys, ScanRange::of));
      Streams.forEachPair(keys.stream(), stored().get(keys, Guard.CLOSED).stream(), rows::put);
    }
    transaction.statement().prefetched().put(spec.id(), rows);
    return rows.entrySet().stream()
        .flatMap(row -> row.getValue().map(found -> new Row(row.getKey(), found)).stream())
        .toList();
  }

  /**
   * Returns a reader for chunks, the further rows that hold the large values of a row, for rows
   * that are read with this guard. The reader keeps the table's present overlay, so it still finds
   * the chunks if the table is rewritten meanwhile.
   */
  Function<List<Key>, List<Optional<Document>>> chunkSource(Guard guard) {
    Overlay overlay = workspace.overlayOf(spec).orElse(null);
    if (overlay == null) {
      return keys -> get(keys, guard);
    }
    long mark = transaction.statement().markFor(guard);
    return keys ->
        (isClosed() ? new OverlaidRows(overlay) : new PatchedRows(overlay)).get(keys, guard, mark);
  }

  /**
   * Replaces the siblings of a multi-master row with the one at {@code position}. Returns false if
   * the table is of another kind, or the siblings are no longer those that {@code context} names.
   */
  public boolean keepSibling(Key key, Bytes context, int position) {
    UnsentRows unsent = unsent();
    return unsent != null && unsent.keepSibling(spec, key, context, position);
  }

  // The remaining methods pass calls on to StoreTable. Where the workspace has rows or definitions
  // that the store does not know, they first check that the store's answer is valid.

  public Optional<Row> guessEntry(TableSpec entries, Key key) {
    return (isOrdinary() && transaction.table(entries).isOrdinary())
        ? stored().guessEntry(entries, key)
        : Optional.empty();
  }

  /**
   * Whether a fragment of a plan can run at the partitions. They must have the table's definition
   * and rows as the statement sees them. So the transaction must not have edited the table. An
   * overlay is allowed only if it has no writes and does not replace the stored rows, and the
   * isolation level does not validate reads.
   *
   * <p>It is also false if the scan may have to close the table, which only a scan at this node can
   * do, provided that this region has a copy of the table.
   */
  public boolean canCompute() {
    return transaction.pushesDown()
        && !workspace.definitions().isEdited(spec)
        && workspace
            .overlayOf(spec)
            .map(own -> !own.isWhole() && own.rows().isEmpty() && !transaction.isValidated())
            .orElse(true)
        && workspace.definitions().stored(spec).equals(spec)
        && !(mayClose(Guard.NONE) && transaction.store().hasCopy(spec))
        && stored().canCompute();
  }

  public Computation.Pages compute(Computation computation) {
    workspace.domainLog().onScan(spec);
    transaction.checkLocal(spec, computation.ranges());
    if (transaction.isValidated()) {
      use.isValidated = true;
      computation.colocated().forEach(other -> transaction.table(other).use.isValidated = true);
    }
    return stored().compute(computation);
  }

  public boolean canUnlock() {
    return !isClosed() && transaction.stored().table(spec).canUnlock();
  }

  /** Releases row locks, except those of the rows that the overlay has written. */
  public void unlock(List<Key> keys) {
    if (canUnlock()) {
      Optional<Overlay> overlay = workspace.overlayOf(spec);
      stored()
          .unlock(
              keys.stream()
                  .filter(
                      key -> overlay.flatMap(own -> own.rows().find(key, Scratch.NEWEST)).isEmpty())
                  .toList());
    }
  }

  public List<Key> lockUnerased(List<Key> keys) {
    return stored().lockUnerased(keys);
  }

  public void onKeysChanged(List<Key> former) {
    if (isOrdinary()) {
      stored().onKeysChanged(former);
    }
  }

  /**
   * Prepares the search for the children of removed rows, and returns the guard with which to read
   * the children. If the store locks the rows of both tables, the commit can repeat the search with
   * {@code hasOrphans}. Otherwise the guard is {@code VALIDATE}, so the commit fails if the
   * children that were read have changed.
   */
  public Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    // Later DDL of this transaction may replace either table, and give its rows another layout. The
    // commit then does not search again.
    Predicate<Guard> isUnreplaced =
        any -> !workspace.hasAllRows(spec) && !workspace.hasAllRows(children);
    return hasRowLocks() && transaction.table(children).hasRowLocks()
        ? stored().searchChildren(parents, children, isUnreplaced.and(hasOrphans))
        : Guard.VALIDATE;
  }

  /** A closed table. Its writes go to an overlay, above the store's rows. It needs no locks. */
  private class OverlaidRows implements TableRows {
    final RunningStatement statement = transaction.statement();
    final Overlay overlay;

    OverlaidRows(Overlay overlay) {
      this.overlay = overlay;
    }

    /**
     * Translates a read's guard into the guard for the stored rows below the overlay. Guarded and
     * serializable reads see the present without validation ({@code CLOSED}), because no other
     * transaction can write the table. A read without a guard keeps the statement's snapshot if it
     * is not serializable, or if the statement hides its own writes.
     */
    Guard below(Guard guard) {
      return guard == Guard.NONE && (statement.hidesWrites() || !transaction.isValidated())
          ? guard
          : Guard.CLOSED;
    }

    @Override
    public List<Optional<Document>> get(List<Key> keys, Guard guard) {
      return get(keys, guard, statement.markFor(guard));
    }

    /**
     * Reads rows, with the overlay's writes up to {@code mark}, a point in the order of the
     * transaction's writes. Later writes are not seen.
     */
    List<Optional<Document>> get(List<Key> keys, Guard guard, long mark) {
      Map<Key, Optional<Document>> known = statement.prefetched().getOrDefault(spec.id(), Map.of());
      // A locking read uses the statement's prefetched rows, if they include all that the overlay
      // lacks.
      return overlay.get(
          keys,
          mark,
          rest ->
              (guard == Guard.LOCK && known.keySet().containsAll(rest))
                  ? rest.stream().map(key -> requireNonNull(known.get(key))).toList()
                  : stored().get(rest, below(guard)));
    }

    @Override
    public Iterator<Row> scan(RowScan scan, Guard guard) {
      return overlay.scan(scan, statement.markFor(guard), () -> stored().scan(scan, below(guard)));
    }

    @Override
    public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
      // If the table was closed only after the statement's snapshot, another transaction may have
      // given a row a new key in between.
      boolean mayHaveMoved = statement.predatesClosing();
      return get(keys, Guard.LOCK).stream()
          .map(row -> new LockedRow(row, /* isNew= */ false, /* isSkipped= */ false, mayHaveMoved))
          .toList();
    }

    @Override
    public void write(List<Write> writes) {
      overlay.write(writes);
    }

    @Override
    public boolean isHidden(Key key) {
      return overlay.rows().isWrittenSince(key, statement.markFor(Guard.NONE))
          || (!overlay.isWhole() && stored().isHidden(key));
    }
  }

  /**
   * An open table of a large transaction. The store locks its rows, and an overlay has its writes.
   */
  private final class PatchedRows extends OverlaidRows {
    PatchedRows(Overlay overlay) {
      super(overlay);
    }

    @Override
    Guard below(Guard guard) {
      return guard;
    }

    @Override
    public List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked) {
      return Streams.zip(
              keys.stream(),
              stored().lock(keys, mode, onLocked).stream(),
              (key, row) ->
                  overlay
                      .rows()
                      .find(key, Scratch.NEWEST)
                      .map(own ->
                          new LockedRow(
                              own.document(),
                              row.isNew(),
                              row.isSkipped(),
                              /* mayHaveMoved= */ false))
                      .orElse(row))
          .toList();
    }
  }

  /** A multi-master table. It has no locks, so a read for a write remembers what it has seen. */
  private final class MultiMasterRows extends OverlaidRows {
    private final UnsentRows unsent;

    MultiMasterRows(UnsentRows unsent) {
      super(unsent.overlay());
      this.unsent = unsent;
    }

    @Override
    Guard below(Guard guard) {
      return guard;
    }

    @Override
    public List<Optional<Document>> get(List<Key> keys, Guard guard) {
      return guard == Guard.LOCK
          ? unsent.getForWrite(spec, keys, statement.startMark())
          : super.get(keys, guard);
    }

    @Override
    public void write(List<Write> writes) {
      unsent.checkSettled(writes);
      unsent.write(spec, writes);
    }
  }
}
