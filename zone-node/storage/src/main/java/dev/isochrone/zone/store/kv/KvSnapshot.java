package dev.isochrone.zone.store.kv;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import java.util.Iterator;
import java.util.Optional;

/**
 * A consistent view of all column families of a storage engine, between two batches of writes. A
 * <b>column family</b> is one of the engine's sorted maps. A row's entry has the row's stored key
 * followed by its version as its key. Not thread-safe.
 *
 * <p>Close the snapshot soon: the engine can't reclaim the space of data that a snapshot still
 * sees.
 */
public interface KvSnapshot extends AutoCloseable {
  Optional<Bytes> get(ColumnFamily family, Bytes key);

  /** The entry with the smallest key at or above {@code key}, compared as unsigned bytes. */
  Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key);

  /** The entry of a row in {@link ColumnFamily#ROWS}, whichever version it has. */
  default Optional<KvEntry> row(StoredKey key) {
    return firstAtOrAfter(ColumnFamily.ROWS, key.bytes())
        .filter(entry -> RowKey.belongsTo(key, entry.key()));
  }

  /**
   * The entries of the rows in a range, which is ordered either by slot or by tuple, that is, by
   * primary key across all slots. Lazy.
   */
  default Iterator<KvEntry> rows(StoredKeyRange range, ScanDirection direction) {
    if (range.isByTuple()) {
      return rowsByTuple(range, direction);
    }
    return direction == ScanDirection.ASCENDING ? rowsBySlot(range) : descendingBySlot(range);
  }

  /**
   * Reads the rows of a range straight from the blocks of runs, without copies. Unlike {@code
   * rows}, it also returns the deletions in the runs. Empty if runs don't have the range in the
   * order that is asked for; the caller then uses {@code rows}.
   *
   * @param fillsCache whether a long scan keeps its blocks while the cache has room
   */
  default <T> Optional<Iterator<T>> rowsInPlace(
      StoredKeyRange range, ScanDirection direction, boolean fillsCache, RowReader<T> reader) {
    return Optional.empty();
  }

  /** The entries of the rows in a range by slot, ascending. Lazy. */
  default Iterator<KvEntry> rowsBySlot(StoredKeyRange range) {
    // The version follows the row's key, so the first entry can belong to a row below the range.
    return Streams.stream(from(ColumnFamily.ROWS, range.from()))
        .dropWhile(entry -> RowKey.rowOf(entry.key()).bytes().compareTo(range.from()) < 0)
        .takeWhile(entry -> range.contains(RowKey.rowOf(entry.key())))
        .iterator();
  }

  /** Like {@code rowsBySlot}, but descending. The range must lie within one table. */
  Iterator<KvEntry> descendingBySlot(StoredKeyRange range);

  /** The entries of the rows in a range {@linkplain StoredKeyRange#isByTuple by tuple}. Lazy. */
  default Iterator<KvEntry> rowsByTuple(StoredKeyRange range, ScanDirection direction) {
    return new SlotMerge(this, range, direction);
  }

  /**
   * All entries from {@code key} on, ascending; {@link Bytes#EMPTY} is below every key. The
   * iterator reads lazily and is valid only until the snapshot is closed.
   */
  Iterator<KvEntry> from(ColumnFamily family, Bytes key);

  /** All entries of a family, except those that a damaged run has lost or may have replaced. */
  default Iterator<KvEntry> salvage(ColumnFamily family) {
    return from(family, Bytes.EMPTY);
  }

  /**
   * Whether the family is in files that have checksums, and were verified when they were written.
   */
  default boolean isInRuns(ColumnFamily family) {
    return false;
  }

  /** The entries of a table in one of {@link ColumnFamily#BY_TABLE}, from a key on. Lazy. */
  default Iterator<KvEntry> ofTable(ColumnFamily family, int tableId, Bytes key) {
    Bytes table = new ByteWriter().u32(tableId).toBytes();
    return Streams.stream(from(family, Comparators.max(table, key)))
        .takeWhile(entry -> entry.key().startsWith(table))
        .iterator();
  }

  /** Closes the snapshot. Idempotent. */
  @Override
  void close();
}
