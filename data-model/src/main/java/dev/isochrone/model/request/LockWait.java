package dev.isochrone.model.request;

/** What a statement does if another transaction has locked a row that it wants. */
public enum LockWait {
  WAIT,
  NOWAIT,
  SKIP_LOCKED
}
