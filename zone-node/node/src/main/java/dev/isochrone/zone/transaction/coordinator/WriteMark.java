package dev.isochrone.zone.transaction.coordinator;

import java.util.List;

/**
 * A moment between the writes of a transaction. Until the mark is closed, the transaction keeps its
 * rows as they were then, unless it rolls back to an earlier savepoint. Not thread-safe.
 */
public final class WriteMark implements AutoCloseable {
  private final List<Long> open;
  private final long number;
  private boolean isClosed;

  WriteMark(List<Long> open, long number) {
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
      open.remove(open.lastIndexOf(number));
    }
  }
}
