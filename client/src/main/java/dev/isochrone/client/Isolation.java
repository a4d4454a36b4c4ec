package dev.isochrone.client;

/** What a transaction sees of others. */
public enum Isolation {
  /** All reads show one moment, and the commit fails if any of their rows has changed. */
  SERIALIZABLE,

  /**
   * Each get and scan shows what was committed before it began. The commit validates only locked
   * rows, so read a row with a lock before you change it.
   */
  READ_COMMITTED
}
