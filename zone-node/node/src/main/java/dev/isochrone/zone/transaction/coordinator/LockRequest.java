package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.request.RowLockMode;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * How a statement locks rows.
 *
 * @param skipsLocked whether it passes over the rows for which it would have to wait
 * @param timeout how long it waits for the rows of one call; zero for no limit
 * @param deadline gives the end of the next call, with its repetitions. An end that is near stops
 *     the wait
 */
public record LockRequest(
    RowLockMode mode, boolean skipsLocked, Duration timeout, Supplier<TimeLimit> deadline) {
  /** A request that waits until the deadline for the right to write. */
  static LockRequest toWrite(TimeLimit deadline) {
    return new LockRequest(
        RowLockMode.WRITE, /* skipsLocked= */ false, Duration.ZERO, () -> deadline);
  }
}
