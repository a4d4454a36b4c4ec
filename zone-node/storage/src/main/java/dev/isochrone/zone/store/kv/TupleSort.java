package dev.isochrone.zone.store.kv;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders rows by tuple in an engine that keeps them only by slot: one in memory, or one of an
 * earlier release until it is converted. It reads the table once for each page of keys.
 */
final class TupleSort extends AbstractIterator<KvEntry> {
  private static final int PAGE_KEYS_MAX = 20_000;

  private final KvSnapshot snapshot;
  private final ScanDirection direction;
  private final NavigableMap<Bytes, StoredKey> page;
  private StoredKeyRange rest;
  private boolean isLastPage;

  TupleSort(KvSnapshot snapshot, StoredKeyRange range, ScanDirection direction) {
    this.snapshot = snapshot;
    this.direction = direction;
    this.page = new TreeMap<>(direction.<Bytes>order());
    this.rest = range;
  }

  @Override
  protected @Nullable KvEntry computeNext() {
    if (page.isEmpty() && !isLastPage) {
      fillPage();
    }
    if (page.isEmpty()) {
      return endOfData();
    }
    StoredKey key = page.pollFirstEntry().getValue();
    rest = rest.after(key, direction);
    return snapshot.row(key).orElseThrow();
  }

  private void fillPage() {

    isLastPage = true;
    for (var rows = snapshot.rowsBySlot(StoredKeyRange.ofTable(rest.tableId())); rows.hasNext(); ) {
      StoredKey key = RowKey.rowOf(rows.next().key());
      if (rest.contains(key)) {
        page.put(key.withoutSlot(), key);
      }
      if (page.size() > PAGE_KEYS_MAX) {
        page.pollLastEntry();
        isLastPage = false;
      }
    }
  }
}
