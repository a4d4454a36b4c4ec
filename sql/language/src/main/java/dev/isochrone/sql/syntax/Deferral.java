package dev.isochrone.sql.syntax;

/** Whether the check of a constraint can wait for the commit, and whether it does by default. */
public enum Deferral {
  NOT_DEFERRABLE,
  INITIALLY_IMMEDIATE,
  INITIALLY_DEFERRED;

  public boolean isDeferrable() {
    return this != NOT_DEFERRABLE;
  }

  public boolean isInitiallyDeferred() {
    return this == INITIALLY_DEFERRED;
  }
}
