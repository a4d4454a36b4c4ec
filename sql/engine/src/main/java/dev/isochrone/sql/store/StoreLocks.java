package dev.isochrone.sql.store;

import dev.isochrone.sql.error.SqlException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The table and advisory locks of one <b>owner</b>: a connection, or a transaction of gRPC. Other
 * nodes keep these locks only as leases, so an owner can lose them if its node is cut off. Not
 * thread-safe.
 */
public interface StoreLocks {
  /** For work that ignores these locks. It gets each one at once. */
  StoreLocks IGNORED = (lock, patience, checkCancelled) -> true;

  /**
   * How long a request waits for other owners.
   *
   * @param timeout zero means no limit
   */
  record Patience(boolean waits, Duration timeout) {}

  /** Takes a lock unless the owner has it. Returns false if it would have to wait, and may not. */
  boolean acquire(NamedLock lock, Patience patience, Runnable checkCancelled);

  default void release(List<NamedLock> locks) {}

  /** Fails if one of the locks may be lost, so that another owner may have got it. */
  default void checkHeld() {}

  /**
   * Sets the listener that is told, on any thread, that the session must end because it can't keep
   * its locks.
   */
  default void onLoss(Consumer<SqlException> listener) {}

  /** Releases all locks. */
  default void close() {}
}
