package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Limits how often and how long one request runs again after it has failed without effect, for
 * example by a conflict. A request is all that a client sends up to its next {@code Sync}, or one
 * simple query, and can have several statements. The statement that has failed keeps one {@code
 * statement_timeout} over all runs.
 */
final class Repeats {
  private static final int COUNT_MAX = 10;

  /**
   * How long a request is repeated after failures that are no conflicts. The store itself waits for
   * a leader or standby for almost ten seconds, and one such wait is enough.
   */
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

  /** When the outage began that this request has met; empty if it has met none. */
  private OptionalLong outageNanos = OptionalLong.empty();

  Repeats(SessionContext context) {
    this.context = context;
    this.begunNanos = now();
    // Forgets a failed commit of an earlier request.
    var _ = context.takeFailedCommit();
  }

  /**
   * Starts the timeout for a step of a statement, such as parsing or executing. The statement that
   * failed last continues with the time that it had left.
   */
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

  /** Whether another run of the request may succeed after this error, and is within the limits. */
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
   * Whether the outage has lasted less than {@code OUTAGE_MAX}. It counts from the start of the
   * first commit that it has made fail, or else from the start of the request.
   */
  private boolean isOutageShort(long waitNanos) {
    outageNanos = OptionalLong.of(outageNanos.orElse(waitNanos));
    return now() - outageNanos.getAsLong() < OUTAGE_MAX.toNanos();
  }

  /**
   * Counts a repetition. The request starts again at its first statement, so this notes the
   * position of the failed statement and the time that it has left.
   */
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
