package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.memory.ReadSource;
import java.io.IOException;
import java.util.Set;

/** Gives the flushed content of one store to other replicas. Thread-safe. */
public final class StoreExports {
  private final ReadSource source;
  private volatile ActiveExports active;

  public StoreExports(ReadSource source, Ticker ticker) {
    this.source = source;
    this.active = new ActiveExports(ticker);
  }

  /** Before the first export: sets the record of exports that partitions of one log share. */
  public void share(ActiveExports shared) {
    active = shared;
  }

  /**
   * Exports the engine's content at one position, as a stream in the format of {@link StatePieces}.
   * Close it soon.
   */
  public StateSource open() {
    source.readableView();
    return active.open(this, StateExport.of(source.engine()));
  }

  /**
   * Sends the same content piece by piece; see {@link ActiveExports#send}.
   *
   * @param held the pieces whose content the receiver does not need
   */
  public void send(Set<Bytes> held, StateReceiver receiver) throws IOException {
    source.readableView();
    active.send(this, () -> StateExport.of(source.engine()), held, receiver);
  }

  /** Limits a purge position so that replicas that fetch a state find the entries after it. */
  public LogPosition limitPurge(LogPosition upTo) {
    return active.limitPurge(upTo);
  }

  /** Releases what was kept for fetches that have ended. Call it regularly. */
  public void releaseIdle() {
    active.releaseIdle();
  }

  /** Releases the state that was kept of this store, before the store is replaced or closed. */
  public void release() {
    active.release(this);
  }
}
