package dev.isochrone.sql.session;

import dev.isochrone.model.Region;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a statement of READ COMMITTED again after a conflict, within its transaction. At this level,
 * a client should not see a conflict with a concurrent commit. So this class undoes the attempt's
 * writes and locks, and runs the statement on a newer snapshot. A conflict comes either from the
 * engine itself, or as a refusal from the cluster.
 */
final class Attempts {
  /**
   * Limits all repeats. It is high because each ordinary repeat follows the commit of another
   * transaction.
   */
  private static final int REPEATS_MAX = 1_000;

  /**
   * Limits the repeats after refusals. It is low because a conflict that the cluster reports may
   * last.
   */
  private static final int REFUSALS_MAX = 20;

  private final SessionContext context;
  private boolean isRunning;

  /** Null until the statement uses a table. */
  private @Nullable SqlTransaction transaction;

  Attempts(SessionContext context) {
    this.context = context;
  }

  /**
   * Call it before each use of the transaction. The statement's first use marks the point to which
   * a repeat returns.
   */
  void onUse(SqlTransaction used) {
    if (isRunning && transaction == null) {
      transaction = used;
      used.statement().beginAttempts();
    }
  }

  /** Returns the result of the first attempt that succeeds. Each has a new snapshot. */
  <T> T run(Supplier<T> attempt, Runnable beforeRepeat) {
    if (isRunning) {
      return attempt.get(); // Its conflict repeats the outer statement.
    }
    isRunning = true;
    long lockMark = context.locks().mark();
    try {
      for (int repeats = 0, refusals = 0; ; repeats++) {
        try {
          return attempt.get();
        } catch (SqlException e) {
          refusals += e.refusal().isPresent() ? 1 : 0;
          // Repeats only a conflict, within the limits, and only if the attempt's locks and writes
          // can be undone.
          if (!e.isConflict()
              || repeats == REPEATS_MAX
              || refusals > REFUSALS_MAX
              || !context.locks().undoSince(lockMark)
              || (transaction != null && !transaction.statement().repeat())) {
            throw e;
          }
        }
        context.checkCancelled();
        beforeRepeat.run();
      }
    } finally {
      end();
    }
  }

  /**
   * Tries to make the rest of a query safe from conflicts, and returns whether it is. A query can't
   * be repeated once rows have gone to the client, so it calls this before. {@link Snapshot#pin}
   * then keeps the snapshot fixed in the regions that the query has read.
   *
   * @param homes the regions that the rest of the query may read
   */
  boolean pinSnapshot(Supplier<Set<Region>> homes) {
    return transaction == null || transaction.snapshot().pin(homes);
  }

  private void end() {
    SqlTransaction used = transaction;
    isRunning = false;
    transaction = null;
    if (used != null) {
      used.statement().endAttempts();
    }
  }
}
