package dev.isochrone.zone.store.memory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a memtable's rows in an {@link Arena}. A memtable holds a store's recent writes in
 * memory until a flush. A row has a fixed address, and a chain of versions, newest first: the
 * current one and those that open snapshots may still read. Not thread-safe.
 *
 * <pre>
 * row:     newest version's address | version before the memtable | key length | key
 * version: previous version's address | log entry | capacity | record length | version | record
 * </pre>
 *
 * <p>The fields "version" and "version before the memtable" hold a home epoch, a time and an
 * origin. They are encoded as in a {@link RowKey}, with all bits inverted so that newer versions
 * sort first. So a flush copies version and record as they are. The version before the memtable
 * tells the flush what it replaces, and is all zeros if there is none. An empty record removes the
 * row.
 */
final class PackedRows {
  /** The address of no row and of no version. */
  static final long NONE = 0;

  private static final int VERSION_BYTES = RowKey.VERSION_BYTES;

  private static final int NEWEST = 0;
  private static final int BEFORE = NEWEST + Long.BYTES;
  private static final int KEY_LENGTH = BEFORE + VERSION_BYTES;
  private static final int KEY = KEY_LENGTH + Integer.BYTES;

  private static final int PREVIOUS = 0;
  private static final int ENTRY = PREVIOUS + Long.BYTES;
  private static final int CAPACITY = ENTRY + Long.BYTES;
  private static final int RECORD_LENGTH = CAPACITY + Integer.BYTES;
  private static final int VERSION = RECORD_LENGTH + Integer.BYTES;
  private static final int RECORD = VERSION + VERSION_BYTES;

  private final Arena arena = new Arena();

  /**
   * Adds a row with one version and returns its address.
   *
   * @param before the row in older memtables or the engine
   */
  long add(Bytes key, Optional<StoredRow> before, StoredRow stored, SnapshotTracker.Entry entry) {
    long row = arena.allocate(KEY + key.length());
    if (before.isPresent()) {
      putVersion(row + BEFORE, before.get());
    }
    arena.putInt(row + KEY_LENGTH, key.length());
    arena.putBytes(row + KEY, key);
    setNewest(row, allocateVersion(stored.record().length()), NONE, stored, entry);
    return row;
  }

  /**
   * Replaces the newest version, in its place if the new one fits and no snapshot needs the old.
   */
  void replace(long row, StoredRow stored, SnapshotTracker.Entry entry) {
    long newest = arena.getLong(row + NEWEST);
    long retained = retained(newest, entry);
    int length = stored.record().length();
    long version;
    if (length > arena.getInt(newest + CAPACITY)) {
      version = allocateVersion(length + length / 4); // A row that grows may grow again.
    } else {
      version = retained == newest ? allocateVersion(length) : newest;
    }
    setNewest(row, version, retained, stored, entry);
  }

  /**
   * The first version in the row's chain that an open or upcoming snapshot can still read; {@code
   * NONE} if there is no snapshot. Snapshots read as of log entries up to {@code entry.keptUpTo()}.
   * The version that is being replaced is not needed if the same log entry wrote it, or if it is
   * newer than all snapshots. The chain then continues with the version before it.
   */
  private long retained(long newest, SnapshotTracker.Entry entry) {
    if (entry.keptUpTo() == SnapshotTracker.NONE) {
      return NONE;
    }
    long writtenBy = arena.getLong(newest + ENTRY);
    boolean isReachable = writtenBy < entry.number() && writtenBy <= entry.keptUpTo();
    return isReachable ? newest : arena.getLong(newest + PREVIOUS);
  }

  private long allocateVersion(int capacity) {
    long version = arena.allocate(RECORD + capacity);
    arena.putInt(version + CAPACITY, capacity);
    return version;
  }

  private void setNewest(
      long row, long version, long previous, StoredRow stored, SnapshotTracker.Entry entry) {
    arena.putLong(version + PREVIOUS, previous);
    arena.putLong(version + ENTRY, entry.number());
    putVersion(version + VERSION, stored);
    arena.putInt(version + RECORD_LENGTH, stored.record().length());
    arena.putBytes(version + RECORD, stored.record());
    arena.putLong(row + NEWEST, version);
  }

  Bytes key(long row) {
    return arena.getBytes(row + KEY, arena.getInt(row + KEY_LENGTH));
  }

  /** Compares the row's key with another key. */
  int compareKey(long row, Bytes other) {
    return arena.compare(row + KEY, arena.getInt(row + KEY_LENGTH), other);
  }

  StoredRow newest(long row) {
    return read(arena.getLong(row + NEWEST));
  }

  /** The row as of a log entry; null if the memtable did not have it yet. */
  @Nullable StoredRow asOf(long row, long entryNumber) {
    long version = arena.getLong(row + NEWEST);
    while (version != NONE && arena.getLong(version + ENTRY) > entryNumber) {
      version = arena.getLong(version + PREVIOUS);
    }
    return version == NONE ? null : read(version);
  }

  /** What a flush does to the row. */
  RowUpdate update(long row) {
    long newest = arena.getLong(row + NEWEST);
    int length = arena.getInt(newest + RECORD_LENGTH);
    // The time follows the epoch. A real time is never negative, so its inverted bits are never
    // zero, as they are if the row had no version before the memtable.
    boolean hasBefore =
        arena.getLong(row + BEFORE + Integer.BYTES) != 0; // An inverted time is negative.
    return new RowUpdate(
        new StoredKey(key(row)),
        length == 0 ? Bytes.EMPTY : arena.getBytes(newest + VERSION, VERSION_BYTES + length),
        hasBefore ? arena.getBytes(row + BEFORE, VERSION_BYTES) : Bytes.EMPTY);
  }

  /** The size of all rows, including versions that are no longer in a chain. */
  long bytes() {
    return arena.allocatedBytes();
  }

  private StoredRow read(long version) {
    return new StoredRow(
        getVersion(version + VERSION),
        arena.getBytes(version + RECORD, arena.getInt(version + RECORD_LENGTH)));
  }

  private void putVersion(long address, StoredRow row) {
    arena.putInt(address, ~row.homeEpoch());
    arena.putLong(address + Integer.BYTES, ~row.stampedAt().packed());
    arena.putInt(address + Integer.BYTES + Long.BYTES, ~row.origin().number());
  }

  private Version getVersion(long address) {
    HlcTimestamp at = new HlcTimestamp(~arena.getLong(address + Integer.BYTES));
    Origin origin = new Origin(~arena.getInt(address + Integer.BYTES + Long.BYTES));
    return new Version(~arena.getInt(address), new Stamp(at, origin));
  }
}
