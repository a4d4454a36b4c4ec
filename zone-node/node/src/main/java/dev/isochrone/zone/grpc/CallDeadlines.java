package dev.isochrone.zone.grpc;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the remaining time of a unary call. */
public final class CallDeadlines {
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(10);

  private CallDeadlines() {}

  /** The deadline of the call that this thread serves, at most 10 s from now. */
  public static TimeLimit of(Ticker ticker) {
    @Nullable Deadline deadline = Context.current().getDeadline();
    return of(
        ticker,
        deadline == null
            ? TIMEOUT_MAX
            : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
  }

  /** The same for a call that names its remaining time. */
  public static TimeLimit of(Ticker ticker, Duration remaining) {
    return TimeLimit.in(remaining.compareTo(TIMEOUT_MAX) < 0 ? remaining : TIMEOUT_MAX, ticker);
  }
}
