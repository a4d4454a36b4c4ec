package dev.isochrone.zone.scan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Applies the filter that a scan request can carry. The filter is opaque bytes here, because only
 * the SQL layer understands it. Thread-safe; blocks on the disk.
 */
@FunctionalInterface
public interface ScanFilters {
  /**
   * Selects all rows. That is correct for every filter, because a selection may have extra rows.
   */
  ScanFilters NONE =
      (store, range, filter) -> new Selection(store.snapshot(), Optional.empty(), row -> true);

  /**
   * Takes a snapshot of the store, and selects its rows in the range that pass the filter. The
   * selection may also have rows that don't pass.
   */
  Selection select(PartitionStore store, StoredKeyRange range, Bytes filter);

  /**
   * The rows that have one of the keys, and pass the test.
   *
   * @param snapshot the caller must close it
   * @param keys absent for all keys of the range
   */
  record Selection(StoreSnapshot snapshot, Optional<SortedSet<StoredKey>> keys, RowTest test) {}

  /** Whether a row is selected. */
  @FunctionalInterface
  interface RowTest {
    boolean accepts(KeyedRow row) throws FormatException, RefusedException;
  }
}
