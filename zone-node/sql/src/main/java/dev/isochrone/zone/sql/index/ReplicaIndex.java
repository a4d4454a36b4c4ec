package dev.isochrone.zone.sql.index;

import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.sql.schema.CopyIndex;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.IndexFilter;
import dev.isochrone.zone.scan.ScanFilters;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RowChanges;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one index of a multi-master table, for the rows of one replica. An entry maps a
 * <b>position</b>, the encoded values of the indexed columns, to the key of a row. The entries are
 * sorted, and kept in temporary files.
 *
 * <p>A <b>fill</b> builds a new set of entries by reading the table in steps. Changes of rows
 * arrive in a queue from the store. Each lookup and each step takes a snapshot, and first applies
 * the changes up to that snapshot, so the entries cover exactly its rows. Deleted entries pile up,
 * so from time to time a new fill replaces the set that serves lookups. Thread-safe; blocks on the
 * disk.
 *
 * <pre>
 *   served   filling   state
 *   no       no        new, or reset by a failure or by missed changes; lookups scan
 *   no       yes       the first fill; lookups scan
 *   yes      no        lookups use the entries
 *   yes      yes       a fill replaces entries with garbage or erased values; both get all changes
 * </pre>
 */
final class ReplicaIndex {
  /**
   * The files keep the values of an erased row until the next fill, which begins within this time.
   */
  static final Duration ERASURE_DELAY = Duration.ofHours(1);

  private static final int STEP_ROWS = 2_000;
  private static final int STEP_BYTES = 4 << 20;
  private static final long LOCK_WAIT_MILLIS = 1_000;

  /** A lookup whose keys need more memory scans. That is about 20,000 rows. */
  private static final int LOOKUP_BYTES_MAX = 2 << 20;

  private static final int KEY_OVERHEAD_BYTES = 88;

  /** Indexing one row costs about as much as skipping this many deleted entries in a lookup. */
  private static final int ROW_COST = 10;

  /** What the indexes of a node share. */
  record Resources(Supplier<Scratch> scratches, Semaphore queueBytes, Ticker ticker) {}

  /** The entries of one fill. Their files have encryption keys of their own. */
  private final class Entries {
    final Scratch scratch = resources.scratches().get();
    final PrivateRows sorted = scratch.newRows();
    final TimeLimit erasuresDue = TimeLimit.in(ERASURE_DELAY, resources.ticker());
    final long erasedSubjects = positions.erasedSubjects();

    /** The keys that the fill has yet to read. */
    StoredKeyRange unfilled = StoredKeyRange.ofTable(positions.index().table().id());

    long filledRows;
    boolean hasErasedRows;

    /**
     * The cost of the changes so far, and of the deleted entries that lookups have skipped. The
     * unit is one skipped entry.
     */
    long waste;

    /**
     * Moves a row from its former positions to its new ones. An entry's value is the key of its
     * row, and an empty value marks a deleted entry.
     */
    void replace(StoredKey key, Set<Bytes> before, Set<Bytes> after) {
      Sets.difference(before, after)
          .forEach(old -> sorted.put(CopyIndex.entry(old, key), Bytes.EMPTY));
      Sets.difference(after, before)
          .forEach(added -> sorted.put(CopyIndex.entry(added, key), key.bytes()));
    }

    /**
     * Whether a new fill is due: the waste has cost more than a fill would, or the files may still
     * have the values of erased rows or of an erased subject.
     */
    boolean isWornOut() {
      return waste > ROW_COST * (filledRows + STEP_ROWS)
          || (hasErasedRows && erasuresDue.isExpired())
          || erasedSubjects != positions.erasedSubjects();
    }

    void free() {
      scratch.keepOnly(List.of());
    }
  }

  private final PartitionStore store;
  private final Resources resources;

  /** Guards the fields below. It is fair, so that lookups run between the steps of a fill. */
  private final ReentrantLock lock = new ReentrantLock(/* fair= */ true);

  private RowPositions positions;
  private @Nullable RowChanges changes;
  private @Nullable Entries filling;
  private volatile @Nullable Entries served;

  ReplicaIndex(PartitionStore store, RowPositions positions, Resources resources) {
    this.store = store;
    this.positions = positions;
    this.resources = resources;
  }

  /** Whether lookups use entries. Never blocks. */
  boolean isFilled() {
    return served != null;
  }

  /**
   * Applies the waiting changes, and takes a step of a fill. Returns whether the fill needs more
   * steps.
   *
   * @param newest the same index in the newest schema, which may have more labels of enums
   */
  boolean advance(RowPositions newest) throws FormatException, RefusedException {
    lock.lock();
    try {
      positions = newest;
      if (changes == null) {
        changes = store.subscribe(positions.index().table().id(), resources.queueBytes());
      }
      if (filling == null && (served == null || served.isWornOut())) {
        filling = new Entries();
      }
      if (filling != null || !changes.isIdle()) {
        try (StoreSnapshot snapshot = store.snapshot()) {
          step(snapshot);
        }
      }
      return filling != null;
    } finally {
      lock.unlock();
    }
  }

  private void step(StoreSnapshot snapshot) throws FormatException, RefusedException {
    try {
      catchUp(snapshot);
      if (filling != null) {
        fill(filling, snapshot);
      }
    } catch (FormatException | RefusedException | RuntimeException e) {
      reset();
      throw e;
    }
  }

  private void fill(Entries entries, StoreSnapshot snapshot)
      throws FormatException, RefusedException {
    Iterator<KeyedRow> rows = snapshot.rows(entries.unfilled);
    for (int i = 0, bytes = 0; i < STEP_ROWS && bytes < STEP_BYTES && rows.hasNext(); i++) {
      KeyedRow row = rows.next();
      bytes += row.row().record().length();
      entries.replace(row.key(), Set.of(), positions.of(row.key(), row.row()));
      entries.unfilled = entries.unfilled.after(row.key());
      entries.filledRows++;
    }
    if (!rows.hasNext()) {
      entries.sorted.compact();
      if (served != null) {
        served.free();
      }
      served = entries;
      filling = null;
    }
  }

  /**
   * Applies the queued changes up to the snapshot. If the queue has closed, changes were missed,
   * and the index is reset.
   *
   * <p>A fill gets all changes, also of rows that it has not read yet. That is harmless: when it
   * reads such a row, it writes the same entries again.
   */
  private void catchUp(StoreSnapshot snapshot) throws FormatException, RefusedException {
    Optional<List<RowChanges.Change>> taken =
        changes == null ? Optional.empty() : changes.takeUpTo(snapshot);
    if (taken.isEmpty()) {
      reset();
      return;
    }
    List<Entries> all = allEntries();
    for (RowChanges.Change change : taken.get()) {
      Set<Bytes> before =
          change.before().isEmpty() ? Set.of() : positions.of(change.key(), change.before().get());
      Set<Bytes> after = positions.of(change.key(), change.after());
      for (Entries entries : all) {
        entries.replace(change.key(), before, after);
        entries.waste += before.equals(after) ? 0 : ROW_COST;
        entries.hasErasedRows |=
            change.after().isRemoved() || RecordCodec.isErasure(change.after().record());
      }
    }
  }

  /**
   * Takes a snapshot, and finds its keys in a range that may pass a filter. Empty if the index is
   * not filled, or busy.
   */
  Optional<ScanFilters.Selection> select(
      StoredKeyRange range, IndexFilter filter, ScanFilters.RowTest test) {
    if (!isFilled()
        || !Uninterruptibles.tryLockUninterruptibly(
            lock, LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      return Optional.empty();
    }
    try {
      StoreSnapshot snapshot = store.snapshot();
      return Optional.of(
          new ScanFilters.Selection(snapshot, findKeys(snapshot, range, filter), test));
    } finally {
      lock.unlock();
    }
  }

  private Optional<SortedSet<StoredKey>> findKeys(
      StoreSnapshot snapshot, StoredKeyRange range, IndexFilter filter) {
    try {
      catchUp(snapshot);
      return Optional.ofNullable(served).flatMap(entries -> keysIn(entries, range, filter));
    } catch (FormatException | RefusedException | RuntimeException e) {
      reset(); // If the cause lasts, the next fill reports it.
      return Optional.empty();
    }
  }

  /**
   * The keys of the rows in the range whose positions match the filter. Empty if these keys need
   * too much memory, so that the lookup must scan.
   */
  private static Optional<SortedSet<StoredKey>> keysIn(
      Entries entries, StoredKeyRange range, IndexFilter filter) {
    SortedSet<StoredKey> keys = new TreeSet<>();
    long bytes = 0;
    for (Range<Bytes> wanted : filter.positions().asRanges()) {
      Iterator<Bytes> found = entries.sorted.values(wanted.lowerEndpoint(), wanted.upperEndpoint());
      while (found.hasNext()) {
        Bytes key = found.next();
        if (key.isEmpty()) {
          entries.waste++;
          continue;
        }
        bytes += KEY_OVERHEAD_BYTES + key.length();
        if (bytes > LOOKUP_BYTES_MAX) {
          return Optional.empty();
        }
        keys.add(new StoredKey(key));
      }
    }
    keys.removeIf(key -> !range.contains(key));
    return Optional.of(keys);
  }

  private List<Entries> allEntries() {
    return Stream.concat(Stream.ofNullable(served), Stream.ofNullable(filling)).toList();
  }

  /** Frees all entries and changes. Only {@link #advance} begins again. */
  void reset() {
    lock.lock();
    try {
      if (changes != null) {
        changes.close();
      }
      allEntries().forEach(Entries::free);
      changes = null;
      served = null;
      filling = null;
    } finally {
      lock.unlock();
    }
  }
}
