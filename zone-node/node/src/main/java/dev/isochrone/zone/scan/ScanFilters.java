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

/** Applies the filters of scans, which only SQL understands. Thread-safe; blocks on the disk. */
@FunctionalInterface
public interface ScanFilters {
  /** Selects all rows, which is correct for every filter. */
  ScanFilters NONE =
      (store, range, filter) -> new Selection(store.snapshot(), Optional.empty(), row -> true);

  /** Takes a snapshot, and selects at least its rows in a range that pass a filter. */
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
