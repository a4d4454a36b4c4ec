package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.record.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * Keeps state that follows from the rows of a partition. It sees every change of a row, also those
 * of splits and merges, on the apply thread. Within one command, the order of rows can differ
 * between replicas. A start or an installed state repeats no changes, so an observer's state must
 * be stored with the rows.
 */
public interface RowObserver {

  /** Why a row changes. */
  enum Cause {
    /**
     * This region made a version: for a client, for an operator, or as an heir to override a late
     * write.
     */
    WRITE,
    /** A version came from another region, by a link or by a restore. */
    REPLICATION,
    /** A split or merge brought the row, or took it away. */
    TRANSFER,
    /** No region needs the row any more: it is an old deletion, or its table was dropped. */
    RETENTION,
    /** Other regions hold the row now. */
    RELOCATION
  }

  /**
   * Called after the store has the change. A deletion is a version like any other. The rows are
   * nullable instead of optional, so that a write allocates nothing for its observers.
   *
   * @param before null if the partition had no such row
   * @param after null if the row was removed without a trace
   */
  void onRowChange(
      StoredKey key, @Nullable StoredRow before, @Nullable StoredRow after, Cause cause);

  /** All rows of a dropped table are gone, without a call for each. */
  default void onTableCleared(int tableId) {}

  /** A split has taken these rows away, without a call for each. */
  default void onSlotsDropped(SlotSum.Total total) {}
}
