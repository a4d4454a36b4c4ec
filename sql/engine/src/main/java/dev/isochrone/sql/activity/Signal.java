package dev.isochrone.sql.activity;

/** What one session can do to another. */
public enum Signal {
  /** Fails the running statement. */
  CANCEL,
  /** Rolls the transaction back, and closes the connection. */
  TERMINATE
}
