package dev.isochrone.server;

import dev.isochrone.hlc.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Limits the log to one line per minute for each rejected caller. Thread-safe. */
public final class RejectedCallerLog {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /**
   * Maximum number of remembered callers. Older ones are dropped and may be logged again earlier.
   */
  static final int CALLERS_MAX = 1_024;

  private final Ticker ticker;
  private final Map<String, Long> loggedNanos = new LinkedHashMap<>();

  public RejectedCallerLog(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Whether to log this rejection of the caller. */
  public synchronized boolean shouldLog(String caller) {
    long now = ticker.nanos();
    Long loggedAt = loggedNanos.get(caller);
    if (loggedAt != null && now - loggedAt < LOG_INTERVAL.toNanos()) {
      return false;
    }
    loggedNanos.remove(caller);
    loggedNanos.put(caller, now);
    if (loggedNanos.size() > CALLERS_MAX) {
      loggedNanos.remove(loggedNanos.keySet().iterator().next());
    }
    return true;
  }
}
