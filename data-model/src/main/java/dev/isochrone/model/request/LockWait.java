package dev.isochrone.model.request;

/** What a statement does if another transaction has locked a row that it wants. */
public enum LockWait {
  /** Waits until the lock is free. */
  WAIT,
  /**
   * Like {@code WAIT}, but skips a locked row that is not known to exist: a key without a committed
   * row, and possibly a row that is not in memory.
   */
  WAIT_IF_PRESENT,
  /** Fails at once, as SQL's {@code NOWAIT} does. */
  NOWAIT,
  /** Leaves the row out, as SQL's {@code SKIP LOCKED} does. */
  SKIP_LOCKED;

  public boolean neverWaits() {
    return this == NOWAIT || this == SKIP_LOCKED;
  }
}
