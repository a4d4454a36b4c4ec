package dev.isochrone.sql.session;

import dev.isochrone.model.Region;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a statement of READ COMMITTED again after a conflict, within its transaction. */
final class Attempts {
  /** Each of these repeats follows the commit of another transaction. */
  private static final int REPEATS_MAX = 1_000;

  /** A conflict that the cluster reports may last. */
  private static final int REFUSALS_MAX = 20;

  private final SessionContext context;
  private boolean isRunning;

  /** Null until the statement uses a table. */
  private @Nullable StoreTransaction store;

  Attempts(SessionContext context) {
    this.context = context;
  }

  /** Call it before each use of the store's transaction. */
  void onUse(StoreTransaction used) {
    if (isRunning && store == null) {
      store = used;
      used.beginAttempts();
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
          if (!e.isConflict()
              || repeats == REPEATS_MAX
              || refusals > REFUSALS_MAX
              || !context.locks().undoSince(lockMark)
              || !undo()) {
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

  /** See {@link StoreTransaction#pinSnapshot}. */
  boolean pinSnapshot(Supplier<Set<Region>> homes) {
    return store == null || store.pinSnapshot(homes);
  }

  private boolean undo() {
    StoreTransaction used = store;
    if (used != null) {
      if (!used.undoAttempt()) {
        return false;
      }
      used.nextStatement();
    }
    return true;
  }

  private void end() {
    StoreTransaction used = store;
    isRunning = false;
    store = null;
    if (used != null) {
      used.endAttempts();
    }
  }
}
