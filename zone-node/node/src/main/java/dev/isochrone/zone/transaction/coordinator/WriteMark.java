package dev.isochrone.zone.transaction.coordinator;

import java.util.List;

/**
 * A moment between the writes of a transaction, which a savepoint, cursor or statement holds. The
 * transaction numbers its uncommitted writes. A read as of the mark skips the later writes, and a
 * rollback to the mark removes them.
 *
 * <p>So until the mark is closed, the transaction keeps the values that later writes replace,
 * unless it rolls back to an earlier savepoint. Not thread-safe.
 */
public final class WriteMark implements AutoCloseable {
  /**
   * The numbers of all open marks of the transaction, which its write buffer owns. Several marks
   * can have the same number.
   */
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
