package dev.isochrone.model.request;

/** What a statement does if another transaction has locked a row that it wants. */
public enum LockWait {
  WAIT,
  /** Skips a key without a committed row, and may skip a row that is not in memory. */
  WAIT_IF_PRESENT,
  NOWAIT,
  SKIP_LOCKED;

  public boolean neverWaits() {
    return this == NOWAIT || this == SKIP_LOCKED;
  }
}
