package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Multiset;

/**
 * A moment between the writes of a transaction. Until the mark is closed, the transaction keeps its
 * rows as they were then, unless it rolls back to an earlier savepoint. Not thread-safe.
 */
public final class WriteMark implements AutoCloseable {
  private final Multiset<Long> open;
  private final long number;
  private boolean isClosed;

  WriteMark(Multiset<Long> open, long number) {
    this.open = open;
    this.number = number;
    open.add(number);
  }

  /** The writes before the mark have lower numbers. */
  long number() {
    return number;
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      open.remove(number);
    }
  }
}
