package dev.isochrone.zone.store.memory;

import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.StoreException;

/** The current memtables and engine that a read starts from. Thread-safe. */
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
