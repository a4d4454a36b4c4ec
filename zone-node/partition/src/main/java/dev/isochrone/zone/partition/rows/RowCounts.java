package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.SharedMap;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts live rows by table and by the origin of their newest version. */
public final class RowCounts implements RowObserver {

  private SharedMap<RowCountKey, Long> counts;

  /**
   * The changes since the last call of {@code counts()}. They are summed here first, because a log
   * entry may have many rows of one table.
   */
  private final Map<RowCountKey, AtomicLong> changes = new TreeMap<>();

  public RowCounts(SortedMap<RowCountKey, Long> stored) {
    this.counts = SharedMap.copyOf(stored);
  }

  /** The counts that are not zero. */
  public SortedMap<RowCountKey, Long> counts() {
    changes.forEach((key, change) -> {
      long count = counts.getOrDefault(key, 0L) + change.get();
      counts = count == 0 ? counts.without(key) : counts.with(key, count);
    });
    changes.clear();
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
    RowCountKey.ofTable(counts(), tableId).keySet().forEach(key -> counts = counts.without(key));
  }

  @Override
  public void onSlotsDropped(SlotSum.Total total) {
    total.counts().forEach((key, count) -> changeOf(key).addAndGet(-count));
  }

  private void add(StoredKey key, @Nullable StoredRow row, long change) {
    if (row != null && isLive(row)) {
      changeOf(new RowCountKey(key.tableId(), row.origin())).addAndGet(change);
    }
  }

  private AtomicLong changeOf(RowCountKey key) {
    return changes.computeIfAbsent(key, any -> new AtomicLong());
  }

  private static boolean isLive(StoredRow row) {
    return !RecordCodec.isTombstone(row.record());
  }
}
