package dev.isochrone.zone.store.kv;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Returns rows by tuple, that is, in the order of their primary keys, where they are stored only by
 * slot. It merges the slots, within each of which rows have that order. This serves engines in
 * memory, stores of an earlier release until they are converted, and index tables in runs. It seeks
 * twice for each used slot, and for each row.
 */
final class SlotMerge extends AbstractIterator<KvEntry> {
  private final KvSnapshot snapshot;
  private final StoredKeyRange range;
  private final ScanDirection direction;

  /**
   * The next key of each slot, ordered by tuple. Only keys are kept, because one row for each slot
   * could fill the heap.
   */
  private final NavigableMap<Bytes, StoredKey> heads;

  SlotMerge(KvSnapshot snapshot, StoredKeyRange range, ScanDirection direction) {
    this.snapshot = snapshot;
    this.range = range;
    this.direction = direction;
    this.heads = new TreeMap<>(direction.<Bytes>order());
    StoredKeyRange table = StoredKeyRange.ofTable(range.tableId());
    Optional<StoredKey> next = first(snapshot.rowsBySlot(table));
    while (next.isPresent()) {
      Slot slot = next.get().slot().orElseThrow();
      addHead(inSlot(slot));
      Bytes end = StoredKeyRange.ofSlots(range.tableId(), slot, slot).to();
      next = first(snapshot.rowsBySlot(table.atOrAbove(end)));
    }
  }

  @Override
  protected @Nullable KvEntry computeNext() {
    if (heads.isEmpty()) {
      return endOfData();
    }
    StoredKey key = heads.pollFirstEntry().getValue();
    addHead(inSlot(key.slot().orElseThrow()).after(key, direction));
    return snapshot.row(key).orElseThrow();
  }

  private void addHead(StoredKeyRange rest) {
    first(snapshot.rows(rest, direction)).ifPresent(key -> heads.put(key.tuple(), key));
  }

  private StoredKeyRange inSlot(Slot slot) {
    return new StoredKeyRange(
        StoredKey.row(range.tableId(), slot, new StoredKey(range.from()).tuple()).bytes(),
        StoredKey.row(range.tableId(), slot, new StoredKey(range.to()).tuple()).bytes());
  }

  private static Optional<StoredKey> first(Iterator<KvEntry> rows) {
    return rows.hasNext() ? Optional.of(RowKey.rowOf(rows.next().key())) : Optional.empty();
  }
}
