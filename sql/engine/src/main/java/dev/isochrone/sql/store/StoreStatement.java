package dev.isochrone.sql.store;

import java.util.function.Supplier;

/**
 * A statement of a {@link StoreTransaction}. It has a snapshot, can hide its own writes from its
 * reads, and can run again after a conflict; each such run is an <b>attempt</b>. Statements that
 * follow each other share one object, and each nested one has its own.
 */
public interface StoreStatement {
  /** Begins the next statement or attempt. With READ COMMITTED, it gets a new snapshot. */
  void renew();

  Snapshot snapshot();

  /**
   * Runs work whose plain reads ({@code Guard.NONE}) don't see what it writes. So {@code INSERT
   * INTO t SELECT * FROM t} does not read its own rows. Calls can nest: the inner work sees what
   * the outer one has written so far.
   */
  <T> T hideWrites(Supplier<T> work);

  /** Runs gets that only need the keys of their rows, so that updates of these are no conflict. */
  <T> T readKeysOnly(Supplier<T> gets);

  /**
   * Lets {@link #undoAttempt} return to this point, until {@link #endAttempts}. Nested statements
   * are part of the attempt, and begin none of their own.
   */
  void beginAttempts();

  /**
   * Undoes the writes of an attempt that has met a conflict. Its rows stay locked, so that they
   * can't fail the next attempt.
   *
   * @return false if the statement can't run again
   */
  boolean undoAttempt();

  /** Frees the rows that only the undone attempts have locked. */
  void endAttempts();
}
