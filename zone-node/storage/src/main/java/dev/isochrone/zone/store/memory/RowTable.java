package dev.isochrone.zone.store.memory;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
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
 * would otherwise stop the node to copy a dozen objects for each row.
 *
 * <p>The apply thread writes, any thread reads. A write changes a row in its place, so readers copy
 * it under a lock, which is held for one row at a time.
 *
 * <p>Keys are sorted when a scan or flush first needs them. That keeps the work off the apply
 * thread, and sorting many keys at once is cheaper.
 */
public final class RowTable {
  /** The average size of a row's places in the hash index and the two lists of addresses. */
  private static final int INDEX_BYTES = 64;

  private final StampedLock lock = new StampedLock();

  // Guarded by the lock.
  private final PackedRows rows = new PackedRows();
  private final HashIndex index = new HashIndex(rows);

  /** The addresses of all rows, in the order of their first writes. */
  private long[] added = new long[16];

  // Written under the lock, read by any thread.
  private volatile int count;
  private volatile long bytes;

  private final Order bySlot = new Order(/* isByTuple= */ false);
  private final Order byTuple = new Order(/* isByTuple= */ true);

  /** A row as a flush needs it. */
  record ChangedRow(StoredKey key, StoredRow newest, Optional<Version> versionBefore) {}

  /**
   * Sets the row's newest version.
   *
   * @param replaced the previous version, in this or an older memtable or in the engine
   * @param entry the log entry that writes it
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Under the lock.
  void put(
      StoredKey key, StoredRow stored, Optional<StoredRow> replaced, SnapshotTracker.Entry entry) {
    long stamp = lock.writeLock();
    try {
      long row = index.find(key.bytes());
      if (row == PackedRows.NONE) {
        row = rows.add(key.bytes(), replaced.map(StoredRow::version), stored, entry);
        index.add(key.bytes(), row);
        added = count < added.length ? added : Arrays.copyOf(added, 2 * count);
        added[count++] = row;
      } else {
        // The replaced version never reaches the engine; the one to delete there is older.
        rows.replace(row, stored, entry);
      }
      bytes = rows.bytes() + (long) count * INDEX_BYTES;
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /** The row's newest state, which may be removed; null if there is none. */
  public @Nullable StoredRow newest(StoredKey key) {
    long stamp = lock.readLock();
    try {
      long row = index.find(key.bytes());
      return row == PackedRows.NONE ? null : rows.newest(row);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /** The rows of a range as of a completed entry, in sorted parts that the caller merges. Lazy. */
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
    return parts;
  }

  private Iterator<KeyedRow> read(List<Long> addresses, long entryNumber) {
    return new AbstractIterator<>() {
      private int next;

      @Override
      protected @Nullable KeyedRow computeNext() {
        while (next < addresses.size()) {
          KeyedRow row = asOf(addresses.get(next++), entryNumber);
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
   * All rows, ascending; each is copied when it is read. Only for a frozen memtable.
   *
   * @param step called after each small piece of the sorting; scans don't wait while it blocks
   */
  List<ChangedRow> changedRows(Runnable step) {
    SortedIndex known = bySlot.sortedSoFar();
    return Lists.transform(
        Longs.asList(known.all(addedAfter(known.size()), bySlot, step)),
        row ->
            new ChangedRow(
                new StoredKey(rows.key(row)), rows.newest(row), rows.versionBefore(row)));
  }

  /** The size in memory. It never shrinks. */
  public long bytes() {
    return bytes;
  }

  private long[] addedAfter(int first) {
    long stamp = lock.readLock();
    try {
      return Arrays.copyOfRange(added, first, count);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /** The rows in one of the orders of {@link StoredKeyRange}. */
  private final class Order implements SortedIndex.Keys {
    private final boolean isByTuple;

    @GuardedBy("this") private SortedIndex sorted = SortedIndex.EMPTY;

    Order(boolean isByTuple) {
      this.isByTuple = isByTuple;
    }

    /** All rows that were added before the call. */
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
        int low = from;
        int high = ascending.length;
        while (low < high) {
          int middle = (low + high) >>> 1;
          if (compare(ascending[middle], key) < 0) {
            low = middle + 1;
          } else {
            high = middle;
          }
        }
        return low;
      } finally {
        lock.unlockRead(stamp);
      }
    }
  }
}
