package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * How a statement locks rows.
 *
 * @param onLocked whether to wait for a row that another transaction has locked. Rows for which the
 *     statement does not wait are skipped
 * @param timeout how long the statement waits for the rows of one call; zero for no limit
 * @param deadline gives the deadline of the next call, including its repetitions. The wait stops
 *     when that deadline is near
 */
public record LockRequest(
    RowLockMode mode, LockWait onLocked, Duration timeout, Supplier<TimeLimit> deadline) {
  /** A request that waits until the deadline for the right to write. */
  static LockRequest toWrite(TimeLimit deadline) {
    return new LockRequest(RowLockMode.WRITE, LockWait.WAIT, Duration.ZERO, () -> deadline);
  }

  /** A request that skips the rows which others have locked. */
  static LockRequest ifFree(RowLockMode mode, TimeLimit deadline) {
    return new LockRequest(mode, LockWait.SKIP_LOCKED, Duration.ZERO, () -> deadline);
  }
}
