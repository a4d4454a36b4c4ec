package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Limits how often and how long one request runs again after it has failed without effect. Each
 * statement keeps one timeout over all runs.
 */
final class Repeats {
  private static final int COUNT_MAX = 10;

  /** The store waits for a leader or standby for almost ten seconds. One such wait is enough. */
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(9);

  private final SessionContext context;
  private final long begunNanos;
  private int count;

  /** The statements that this run has completed. */
  private int completed;

  /** The position of the statement that failed last; -1 for none. */
  private int failed = -1;

  /** What that statement has left of its timeout. */
  private Optional<Duration> timeLeft = Optional.empty();

  private OptionalLong outageNanos = OptionalLong.empty();

  Repeats(SessionContext context) {
    this.context = context;
    this.begunNanos = now();
    var _ = context.takeFailedCommit();
  }

  /** Starts the timeout for any step of a statement. */
  void onStep() {
    if (completed == failed && timeLeft.isPresent()) {
      context.resumeTimeout(timeLeft.get());
    } else {
      context.startTimeout();
    }
  }

  void onCompleted() {
    completed++;
  }

  /** Whether another run is worth it. */
  boolean mayPass(SqlException error) {
    long waitNanos = context.takeFailedCommit().orElse(begunNanos);
    return count < COUNT_MAX
        && switch (error.state()) {
          case SERIALIZATION_FAILURE -> error.isConflict() || isOutageShort(waitNanos);
          // A deadlock over a lock of the session would only form again.
          case DEADLOCK_DETECTED -> !context.locks().hasSessionLocks();
          default -> false;
        };
  }

  /**
   * An outage counts from the first commit that it has failed, or else from the request's begin.
   */
  private boolean isOutageShort(long waitNanos) {
    outageNanos = OptionalLong.of(outageNanos.orElse(waitNanos));
    return now() - outageNanos.getAsLong() < OUTAGE_MAX.toNanos();
  }

  void beginNextRun() {
    count++;
    failed = completed;
    completed = 0;
    timeLeft = context.timeLeft();
  }

  private long now() {
    return context.engine().ticker().nanos();
  }
}
