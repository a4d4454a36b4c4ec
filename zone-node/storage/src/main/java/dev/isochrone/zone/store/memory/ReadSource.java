package dev.isochrone.zone.store.memory;

import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.StoreException;

/**
 * What a read of a partition's store starts from: the <b>view</b>, which is the present set of
 * memtables, and the engine, which has the older rows on disk. Neither can be read during an
 * <b>install</b>, in which the store's whole content is replaced by that of another replica.
 * Thread-safe.
 *
 * @param snapshotTracker knows which old versions the memtables must keep for open snapshots
 * @param flusher writes memtables to the engine, and so knows the view
 * @param deadRanges the ranges of keys with only tombstones, which scans can skip
 */
public record ReadSource(
    SnapshotTracker snapshotTracker, Flusher flusher, KvEngine engine, DeadRanges deadRanges) {
  /** The current view, even during an install. */
  public MemtableView view() {
    return flusher.view();
  }

  /**
   * The current view.
   *
   * @throws StoreException {@code INSTALLING} during an install
   */
  public MemtableView readableView() {
    MemtableView view = view();
    if (view.isInstalling()) {
      throw new StoreException(StoreException.Problem.INSTALLING, "store");
    }
    return view;
  }
}
