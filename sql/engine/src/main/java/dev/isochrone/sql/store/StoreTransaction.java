package dev.isochrone.sql.store;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.Comparator;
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

/** Reads and writes that take effect together. Reads see earlier writes of the transaction. */
public interface StoreTransaction {
  /**
   * How a transaction runs.
   *
   * @param isReadCommitted whether each statement has a snapshot of its own; otherwise all reads
   *     are validated
   * @param level that of reads; unless it is strong, the transaction can't write
   * @param isSingleStatement whether it ends after one statement, so it may use tables that are not
   *     transactional
   * @param isOneRead whether it only gets rows once, so it needs no snapshot
   * @param isDump whether it may read tables that are not transactional outside its snapshot
   */
  record Options(
      boolean isReadCommitted,
      ReadLevel level,
      WriteConcern concern,
      boolean isSingleStatement,
      boolean isOneRead,
      boolean isDump) {
    public Options(
        boolean isReadCommitted,
        ReadLevel level,
        WriteConcern concern,
        boolean isSingleStatement,
        boolean isOneRead) {
      this(isReadCommitted, level, concern, isSingleStatement, isOneRead, /* isDump= */ false);
    }
  }

  /** What protects a read against other writers. */
  enum Guard {
    /** Nothing beyond the isolation level. */
    NONE,
    /** Reads the present, and keeps the rows that it finds from being removed. Only for gets. */
    PRESENCE,
    /** The commit fails if the rows have changed, at any isolation level. */
    VALIDATE,
    /** Reads the snapshot of the last {@link StoreTransaction#searchChildren}. */
    CHILDREN,
    /** Reads the present of a table that the transaction has closed. Nothing needs validating. */
    CLOSED,
    /** Locks rows in the mode WRITE, and reads their newest versions. Only for gets. */
    LOCK
  }

  record Row(Key key, Document document) {}

  /** The next version of a row. Without a document, it deletes the row. */
  record Write(Key key, Optional<Document> document) {
    private static final int KEY_BYTES_ESTIMATE = 64;

    public static Write put(Row row) {
      return new Write(row.key(), Optional.of(row.document()));
    }

    public static Write delete(Key key) {
      return new Write(key, Optional.empty());
    }

    /** Encodes the document, which keeps its bytes for the store. */
    public int estimateBytes() {
      try {
        return KEY_BYTES_ESTIMATE
            + (document.isEmpty() ? 0 : DocumentCodec.encode(document.get()).length());
      } catch (FormatException e) {
        return DocumentCodec.BYTES_MAX; // The store refuses this write, and says why.
      }
    }
  }

  /** Whether reads see the present. */
  default boolean isStrong() {
    return true;
  }

  /** An entry of a unique index that may be outdated, if finding it takes no request. */
  default Optional<Row> guessEntry(TableSpec table, TableSpec entries, Key key) {
    return Optional.empty();
  }

  /** A leased read differs from a strong one only in how its leader confirms that it leads. */
  static boolean isStrong(ReadLevel level) {
    return level.consistency() == Consistency.STRONG || level.consistency() == Consistency.LEASED;
  }

  /** Whether reads see a moment that the caller has chosen. */
  default boolean isAsOf() {
    return false;
  }

  /** Whether it reads a table at the same moment as all others for which this holds. */
  default boolean hasSnapshotOf(TableSpec table) {
    return isStrong();
  }

  /** Whether reads should avoid an index, because it may disagree with the rows that they see. */
  default boolean isBeforeIndex(TableSpec entries) {
    return false;
  }

  /** Whether it reads a table from the copy in the store's region. */
  default boolean readsCopy(TableSpec table, Store store) {
    return !(isStrong() && table.placement().locality().isHomed()) && store.hasCopy(table);
  }

  /** Begins a statement. With READ COMMITTED, it gets a new snapshot. */
  void nextStatement();

  /**
   * Runs work whose reads without a guard don't see what it writes. Calls can nest: the inner work
   * sees what the outer one has written so far.
   */
  <T> T hideWrites(Supplier<T> work);

  /**
   * Runs a statement within another. It sees all writes, and with READ COMMITTED has a new
   * snapshot. Afterwards the outer statement reads as before.
   */
  <T> T nest(Supplier<T> statement);

  /** Runs gets that only need the keys of their rows, so that updates of these are no conflict. */
  default <T> T locate(Supplier<T> gets) {
    return gets.get();
  }

  /** Whether the running work of {@link #hideWrites} has written a row. */
  boolean isHidden(TableSpec table, Key key);

  /**
   * Lets {@link #undoAttempt} return to this point, until {@link #endAttempts}. It does not nest.
   */
  default void beginAttempts() {}

  /**
   * Undoes the writes of a statement that has met a conflict. Its rows stay locked, so that they
   * can't fail the next attempt.
   *
   * @return false if the statement can't run again
   */
  default boolean undoAttempt() {
    return false;
  }

  /** Frees the rows that only the undone attempts have locked. */
  default void endAttempts() {}

  /** Reads any number of rows, and returns them in the order of the keys. */
  List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard);

  /**
   * Locks rows, and returns them in the order of the keys. It may use a stronger mode.
   *
   * @param onLocked the rows for which it does not wait are skipped
   */
  default List<LockedRow> lock(
      TableSpec table, List<Key> keys, RowLockMode mode, LockWait onLocked) {
    return Lists.transform(get(table, keys, Guard.LOCK), LockedRow::held);
  }

  /** Whether {@link #unlock} has an effect, and the mode NONE takes no lock. */
  default boolean canUnlock(TableSpec table) {
    return false;
  }

  /**
   * Gives back the statement's last lock of each of these rows, unless the transaction has written
   * it.
   */
  default void unlock(TableSpec table, List<Key> keys) {}

  /** Limits each later wait for a lock. Zero means no limit. */
  default void setLockTimeout(Duration timeout) {}

  /** Notes that an update has given rows other keys than these. */
  default void onKeysChanged(TableSpec table, List<Key> former) {}

  /**
   * Locks keys of several tables at once, if all are free and have no rows. It only saves the
   * requests of later locks.
   */
  default void lockAhead(Map<TableSpec, List<Key>> keys) {}

  /**
   * Prepares the search for the children of rows that the transaction has locked and removed. With
   * the guard that it returns, reads find all children, and no further one survives the commit.
   *
   * @param hasOrphans searches again with a guard, if the commit is in doubt
   */
  default Guard searchChildren(
      TableSpec table, List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans) {
    return Guard.VALIDATE;
  }

  /** Locks rows of a transactional table. Returns the keys whose newest version is no erasure. */
  default List<Key> lockUnerased(TableSpec table, List<Key> keys) {
    var unused = get(table, keys, Guard.LOCK);
    return keys;
  }

  /** Reads a range lazily, in no useful order. It is cheap only within a partition key. */
  Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard);

  /** Reads at least the rows of disjoint ranges, each once. */
  default Iterator<Row> scan(TableSpec table, List<ScanRange> ranges, Guard guard) {
    return Iterators.concat(
        Iterators.transform(ranges.iterator(), range -> scan(table, range, guard)));
  }

  /** Reads at least the rows of a multi-master table that pass a filter, each once. */
  default Iterator<Row> scan(TableSpec table, IndexFilter filter, Guard guard) {
    return scan(table, ScanRange.ALL, guard);
  }

  /**
   * How {@link #scanInOrder} orders rows.
   *
   * @param skipped the number of leading key components that the order ignores, such as an index's
   *     bucket. The prefix of each range has them
   * @param rowsExpected how many rows the caller probably takes; it may take more
   */
  record Order(int skipped, ScanDirection direction, int rowsExpected) {
    public Comparator<Row> comparator() {
      return Comparator.comparing(row -> position(row.key().parts()), direction.<Bytes>order());
    }

    private Bytes position(List<KeyPart> key) {
      return KeyTuple.encode(new Key(key.subList(skipped, key.size())));
    }
  }

  /** Whether {@link #scanInOrder} costs only as much as the rows that its caller takes. */
  default boolean canScanInOrder(TableSpec table) {
    return true;
  }

  /** Reads the rows of disjoint ranges lazily, ordered by key. A range needs no partition key. */
  default Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> ranges, Order order, Guard guard) {
    return ranges.stream()
        .flatMap(range -> Streams.stream(scan(table, range, guard)))
        .sorted(order.comparator())
        .iterator();
  }

  /** Whether the commit validates all reads. */
  boolean isValidated();

  /**
   * Lets the statement's snapshot suit all these rows. Call it before its first read. A weak read
   * also names its indexes, without ranges.
   */
  void announce(Map<TableSpec, List<ScanRange>> reads);

  /** Announces weak reads, and takes their moment back unless a check, which may read, holds. */
  default boolean announceIf(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier check) {
    return false;
  }

  /** Whether the local copy of a range would make the moment of a weak read old. */
  default boolean isLagging(TableSpec table, ScanRange range) {
    return false;
  }

  /**
   * Keeps the snapshot of a statement that could still run again from moving later, in the regions
   * that it has read. It asks no others.
   *
   * @return whether the rest of the statement can read in these homes without a conflict
   */
  default boolean pinSnapshot(Supplier<Set<Region>> homes) {
    return true;
  }

  /** Takes a snapshot that suits all tables, or only their rows in this region. Call it first. */
  default void pinAll(boolean isLocal) {}

  /** Whether the partitions have the table's rows as this transaction sees them. */
  boolean canCompute(TableSpec table);

  /** Runs a fragment at the partitions. It needs {@link #canCompute} for all its tables. */
  Computation.Pages compute(Computation computation);

  /** The time of the statement's snapshot, once it has read at one. */
  Optional<HlcTimestamp> moment();

  /** Adds the requests from now on to these figures, or to none. */
  void measure(Optional<Traffic> traffic);

  /**
   * Puts or deletes rows in this order. After an exception, the first of them may be written. Long
   * lists belong in a {@link WriteBatcher}.
   */
  void write(TableSpec table, List<Write> writes);

  default void put(TableSpec table, Row row) {
    write(table, List.of(Write.put(row)));
  }

  default void delete(TableSpec table, Key key) {
    write(table, List.of(Write.delete(key)));
  }

  /**
   * Gets the chunks of rows that are read with a guard, even if their table is rewritten meanwhile.
   */
  default Function<List<Key>, List<Optional<Document>>> chunkSource(TableSpec table, Guard guard) {
    return keys -> get(table, keys, guard);
  }

  /**
   * The keys of the rows, in any table, that it has read with large values. Rows are read before
   * they change, so no other write needs to look for old chunks. Callers add to it.
   */
  Set<Key> largeRows();

  /** Empty until an upgrade is final. Then all writes of multi-master tables go there. */
  default Optional<MultiMasterStore> multiMaster() {
    return Optional.empty();
  }

  void savepoint(String name);

  /** Undoes the writes after a savepoint, and frees the locks. */
  void rollBackTo(String savepoint);

  void release(String savepoint);

  /** False after a failure that no savepoint undoes, such as a serializable conflict. */
  boolean isOpen();

  /** The round trips between regions so far. */
  int roundTrips();

  /** Says that the statement will write a table, so that its reads may close tables. */
  default void expectWrites(TableSpec table) {}

  /**
   * How many more rows of a table it can write without {@link #enlarge}; empty if that is useless.
   */
  default OptionalLong room(TableSpec table) {
    return OptionalLong.empty();
  }

  /** Closes tables, which lifts their limits. The statement may have to run again. */
  default void enlarge(List<TableSpec> tables) {}

  /** Runs the statement again, if that is possible and gives it {@link #readsNewest}. */
  default void renewSnapshot(TableSpec table) {}

  /** Whether no other transaction can write a table. */
  default boolean isClosed(TableSpec table) {
    return false;
  }

  /**
   * Whether a table is closed, and the statement's snapshot has the newest versions of its rows.
   */
  default boolean readsNewest(TableSpec table) {
    return false;
  }

  /** Reads stored rows of a closed table, and keeps them for the statement's next locks. */
  default List<Row> prefetch(TableSpec table, List<Key> keys) {
    return List.of();
  }

  /** What counts against the limits of an ordinary commit. */
  record Size(long rows, long bytes) {}

  Size size();

  /** The last write of each row of a table, for a {@link StagedCommit}. */
  List<Write> written(TableSpec table);

  /**
   * Fails with 40001 where a commit would, because a row, range or definition has changed. It keeps
   * the locks, and moves a validated snapshot to the present.
   */
  void validate();

  /**
   * Commits. As in PostgreSQL, the work of a commit has no timeout.
   *
   * @param checkTimeout throws to end a wait between two attempts. A staged commit ignores it
   */
  void commit(Runnable checkTimeout);

  default void commit() {
    commit(() -> {});
  }

  /** Does nothing if the transaction has ended. */
  void rollBack();
}
