package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts live rows by table and by the origin of their newest version. */
public final class RowCounts implements RowObserver {

  private final SortedMap<RowCountKey, Long> counts;

  public RowCounts(SortedMap<RowCountKey, Long> stored) {
    this.counts = new TreeMap<>(stored);
  }

  /** The counts that are not zero; a view. */
  public SortedMap<RowCountKey, Long> counts() {
    return counts;
  }

  @Override
  public void onRowChange(
      StoredKey key, @Nullable StoredRow before, @Nullable StoredRow after, Cause cause) {
    if (before == null
        || after == null
        || isLive(after) != isLive(before)
        || !after.isOfSameOrigin(before)) {
      add(key, after, 1);
      add(key, before, -1);
    }
  }

  @Override
  public void onTableCleared(int tableId) {
    RowCountKey.ofTable(counts, tableId).clear();
  }

  private void add(StoredKey key, @Nullable StoredRow row, long change) {
    if (row != null && isLive(row)) {
      counts.merge(
          new RowCountKey(key.tableId(), row.version().stamp().origin()),
          change,
          (count, delta) -> count + delta == 0 ? null : Long.valueOf(count + delta));
    }
  }

  private static boolean isLive(StoredRow row) {
    return !RecordCodec.isTombstone(row.record());
  }
}
