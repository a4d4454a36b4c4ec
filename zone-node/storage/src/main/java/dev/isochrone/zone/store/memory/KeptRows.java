package dev.isochrone.zone.store.memory;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/**
 * A cache of the rows that a transaction's prepare has read, so that its commit need not read them
 * from the runs again. The rows are packed into one array, and identified by their positions in the
 * caller's list.
 *
 * <p>It always answers as the store would. A store writes changes to memtables in memory first, so
 * a row that has changed since it was kept is in the memtables, where this class looks first. That
 * holds only until the memtable that was active at this cache's creation is flushed. From then on
 * the class asks the store. Only for the apply thread.
 */
public final class KeptRows {
  private final ReadSource source;
  private final Function<StoredKey, Optional<StoredRow>> store;
  private final int bytesMax;
  private final long firstMemtable;

  /** For each row its version and record, as in a run. A missing row has no bytes. */
  private byte[] content = {};

  /** Where each kept row begins in {@code content}, and where the last one ends. */
  private int[] bounds = new int[1];

  private int size;

  /** {@code store} reads the newest version of a row. */
  public KeptRows(ReadSource source, Function<StoredKey, Optional<StoredRow>> store, int bytesMax) {
    this.source = source;
    this.store = store;
    this.bytesMax = bytesMax;
    this.firstMemtable = source.readableView().activeNumber();
  }

  /**
   * The newest version of a row. Rows are kept in the order of their positions, from 0, until one
   * does not fit.
   *
   * @param position must always come with the same key
   */
  public Optional<StoredRow> newest(StoredKey key, int position) {
    MemtableView view = source.readableView();
    if (position >= size || !view.has(firstMemtable)) {
      Optional<StoredRow> row = store.apply(key);
      if (position == size) {
        keep(row);
      }
      return row;
    }
    StoredRow changed = view.newest(key);
    if (changed != null) {
      return changed.isRemoved() ? Optional.empty() : Optional.of(changed);
    }
    return bounds[position] == bounds[position + 1]
        ? Optional.empty()
        : Optional.of(new StoredRow(content, bounds[position], bounds[position + 1]).detached());
  }

  private void keep(Optional<StoredRow> row) {
    int from = bounds[size];
    int to = from + row.map(StoredRow::runBytes).orElse(0);
    if (to > bytesMax) {
      return;
    }
    content = to <= content.length ? content : Arrays.copyOf(content, Math.min(2 * to, bytesMax));
    bounds = size + 1 < bounds.length ? bounds : Arrays.copyOf(bounds, 2 * bounds.length);
    row.ifPresent(found -> found.copyTo(content, from));
    bounds[++size] = to;
  }
}
