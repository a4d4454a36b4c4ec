package dev.isochrone.zone.store.memory;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a memtable. They are packed into a few large arrays, because the garbage collector
 * would otherwise stop the node to copy a dozen objects for each row. So a row is named by a {@code
 * long}, its <b>address</b> in these arrays. It keeps its older versions as long as open snapshots
 * may read them.
 *
 * <p>The apply thread writes, any thread reads. A write changes a row in its place, so readers copy
 * it under a lock, which is held for one row at a time.
 *
 * <p>Rows come in two ways. {@code put} adds a single row to a hash index. Those keys are sorted
 * when a scan or flush first needs them. That keeps the work off the apply thread, and sorting many
 * keys at once is cheaper. {@code append} adds a sorted block of new rows, which {@linkplain
 * AppendedRows keeps its order}, and needs no hash index.
 *
 * <p>There are two orders: by stored key, which begins with the slot, and by <i>tuple</i>, which is
 * the primary key without the slot.
 */
public final class RowTable {
  /** The average size of a row's places in the hash index and the lists of addresses. */
  private static final int HASHED_ROW_BYTES = 64;

  private static final int APPENDED_ROW_BYTES = 24;

  private final StampedLock lock = new StampedLock();

  // Guarded by the lock.
  private final PackedRows rows = new PackedRows();
  private final HashIndex index = new HashIndex(rows);
  private final AppendedRows appended = new AppendedRows(rows);

  // Written under the lock, read by any thread.
  private volatile long bytes;

  /**
   * The rows in the order of their stored keys, except the appended ones, which are sorted already.
   */
  private final Order bySlot = new Order(/* isByTuple= */ false);

  /** All rows in the order of their primary keys, across slots. */
  private final Order byTuple = new Order(/* isByTuple= */ true);

  /**
   * Sets the row's newest version.
   *
   * @param replaced the previous version, in this or an older memtable or in the engine, which has
   *     the flushed rows
   * @param entry the log entry that writes it
   */
  void put(
      StoredKey key, StoredRow stored, Optional<StoredRow> replaced, SnapshotTracker.Entry entry) {
    long stamp = lock.writeLock();
    try {
      long row = find(key);
      if (row == PackedRows.NONE) {
        row = rows.add(key.bytes(), replaced, stored, entry);
        index.add(key.bytes(), row);
        bySlot.add(row);
        byTuple.add(row);
      } else {
        // The row keeps the `replaced` version of its first put into this memtable. That is the
        // version which the flush must delete from the engine. The version that this put replaces
        // exists only in this memtable, and never reaches the engine.
        rows.replace(row, stored, entry);
      }
      countBytes();
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /**
   * Adds at least one row. The keys must ascend, and have no state in any memtable or the engine.
   */
  void append(List<KeyedRow> fresh, SnapshotTracker.Entry entry) {
    long stamp = lock.writeLock();
    try {
      long[] addresses = new long[fresh.size()];
      for (int i = 0; i < addresses.length; i++) {
        addresses[i] =
            rows.add(fresh.get(i).key().bytes(), Optional.empty(), fresh.get(i).row(), entry);
        byTuple.add(addresses[i]);
      }
      appended.add(addresses);
      countBytes();
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /**
   * Updates the size. All rows are in {@code byTuple}, and only those from {@code put} are in
   * {@code bySlot}, so the difference of the two counts is the number of appended rows.
   */
  private void countBytes() {
    bytes =
        rows.bytes()
            + (long) bySlot.count * HASHED_ROW_BYTES
            + (long) (byTuple.count - bySlot.count) * APPENDED_ROW_BYTES;
  }

  private long find(StoredKey key) {
    long row = index.find(key.bytes());
    return row == PackedRows.NONE ? appended.find(key.bytes()) : row;
  }

  /**
   * The row's newest state; null if this memtable has none. The state can be a marker that the row
   * was removed from the store.
   */
  public @Nullable StoredRow newest(StoredKey key) {
    long stamp = lock.readLock();
    try {
      long row = find(key);
      return row == PackedRows.NONE ? null : rows.newest(row);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * The rows of a range as of a completed entry, in sorted parts that the caller merges. Lazy. An
   * order keeps its rows in two sorted arrays, its "runs", and each gives a part. The order by slot
   * lacks the appended rows, so their blocks give a third part. The order by tuple includes them.
   */
  List<Iterator<KeyedRow>> range(StoredKeyRange range, ScanDirection direction, long entryNumber) {
    Order order = range.isByTuple() ? byTuple : bySlot;
    List<Iterator<KeyedRow>> parts = new ArrayList<>();
    for (long[] ascending : order.sorted().runs()) {
      int from = order.firstAtOrAfter(ascending, 0, range.from());
      int to = order.firstAtOrAfter(ascending, from, range.to());
      if (from < to) {
        List<Long> part = Longs.asList(ascending).subList(from, to);
        parts.add(
            read(direction == ScanDirection.ASCENDING ? part : Lists.reverse(part), entryNumber));
      }
    }
    List<List<Long>> blocks = range.isByTuple() ? List.of() : appendedIn(range);
    if (!blocks.isEmpty()) {
      parts.add(
          read(
              Iterables.concat(
                  direction == ScanDirection.ASCENDING
                      ? blocks
                      : Lists.reverse(Lists.transform(blocks, Lists::reverse))),
              entryNumber));
    }
    return parts;
  }

  private List<List<Long>> appendedIn(StoredKeyRange range) {
    long stamp = lock.readLock();
    try {
      return appended.in(range);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  private Iterator<KeyedRow> read(Iterable<Long> addresses, long entryNumber) {
    return new AbstractIterator<>() {
      private final Iterator<Long> rest = addresses.iterator();

      @Override
      protected @Nullable KeyedRow computeNext() {
        while (rest.hasNext()) {
          KeyedRow row = asOf(rest.next(), entryNumber);
          if (row != null) {
            return row;
          }
        }
        return endOfData();
      }
    };
  }

  private @Nullable KeyedRow asOf(long row, long entryNumber) {
    long stamp = lock.readLock();
    try {
      StoredRow stored = rows.asOf(row, entryNumber);
      return stored == null ? null : new KeyedRow(new StoredKey(rows.key(row)), stored);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * All rows, ascending; each is copied when it is read. Only for a frozen memtable: one that takes
   * no more writes, so that the returned list can read it without the lock. It starts from the rows
   * that scans have sorted so far, and sorts the rest outside the monitor of {@code bySlot}.
   *
   * @param step called after each small piece of the sorting; scans don't wait while it blocks
   */
  List<RowUpdate> changedRows(Runnable step) {
    SortedIndex known = bySlot.sortedSoFar();
    long[] single = known.all(bySlot.addedAfter(known.size()), bySlot, step);
    // The two counts differ exactly if there are appended rows.
    return Lists.transform(
        Longs.asList(
            bySlot.count == byTuple.count
                ? single
                : SortedIndex.merge(appended.all(), single, bySlot, step)),
        rows::update);
  }

  /** The size in memory. It never shrinks. */
  public long bytes() {
    return bytes;
  }

  /** The rows in one of the orders of {@link StoredKeyRange}. */
  private final class Order implements SortedIndex.Keys {
    private final boolean isByTuple;

    /** The addresses in the order of their first writes. Guarded by the table's lock. */
    private long[] added = new long[16];

    private volatile int count;

    @GuardedBy("this") private SortedIndex sorted = SortedIndex.EMPTY;

    Order(boolean isByTuple) {
      this.isByTuple = isByTuple;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Under the lock.
    void add(long row) {
      added = count < added.length ? added : Arrays.copyOf(added, 2 * count);
      added[count++] = row;
    }

    long[] addedAfter(int first) {
      long stamp = lock.readLock();
      try {
        return Arrays.copyOfRange(added, first, count);
      } finally {
        lock.unlockRead(stamp);
      }
    }

    /**
     * All rows that were added before the call. The sorted rows are always the first ones of {@code
     * added}, so only those after them need sorting.
     */
    synchronized SortedIndex sorted() {
      if (sorted.size() < count) {
        sorted = sorted.with(addedAfter(sorted.size()), this);
      }
      return sorted;
    }

    synchronized SortedIndex sortedSoFar() {
      return sorted;
    }

    private Bytes positionOf(long row) {
      return isByTuple ? new StoredKey(rows.key(row)).withoutSlot() : rows.key(row);
    }

    private int compare(long row, Bytes position) {
      return isByTuple ? positionOf(row).compareTo(position) : rows.compareKey(row, position);
    }

    @Override
    public Bytes keyOf(long row) {
      long stamp = lock.readLock();
      try {
        return positionOf(row);
      } finally {
        lock.unlockRead(stamp);
      }
    }

    @Override
    public int firstAtOrAfter(long[] ascending, int from, Bytes key) {
      long stamp = lock.readLock();
      try {
        return SortedIndex.search(ascending, from, row -> compare(row, key) < 0);
      } finally {
        lock.unlockRead(stamp);
      }
    }
  }
}
