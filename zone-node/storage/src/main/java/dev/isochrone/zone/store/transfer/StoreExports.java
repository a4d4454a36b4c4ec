package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.memory.ReadSource;
import java.io.IOException;
import java.util.Set;

/**
 * Gives the flushed content of one store to other replicas, which install it in place of their own.
 * The whole content at one log position is a <b>state</b>, and a state that is open for another
 * replica is an <b>export</b>. That replica needs the log entries after the state too, so exports
 * hold back the purge of the log. Thread-safe.
 */
public final class StoreExports {
  private final ReadSource source;
  private volatile ActiveExports active;

  public StoreExports(ReadSource source, Ticker ticker) {
    this.source = source;
    this.active = new ActiveExports(ticker);
  }

  /**
   * Replaces this store's own record of its exports by one that all partitions of its Raft log
   * share, because an export of any of them holds back the purge of that log. Call it before the
   * first export.
   */
  public void share(ActiveExports shared) {
    active = shared;
  }

  /**
   * Exports the engine's content at one position, as a stream in the format of {@link StatePieces}.
   * Close it soon.
   */
  public StateSource open() {
    // This call is only a check: it throws while this store is installing a state itself.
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
