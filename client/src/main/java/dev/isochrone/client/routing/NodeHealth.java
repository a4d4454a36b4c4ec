package dev.isochrone.client.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;

/**
 * What a client knows of one node from its own gets: how long they take, and whether the node's
 * circuit breaker is open, so that the client avoids the node. Times are those of the client's
 * ticker. Thread-safe.
 *
 * <pre>
 * state   event                      next
 * closed  five failures in a row     open
 * open    a second has passed        open; one get may try the node
 * open    an answer                  closed
 * </pre>
 */
public final class NodeHealth {
  private static final int FAILURES_MAX = 5;

  /** A node that is avoided, because it fails or is slow, gets a get again after this time. */
  static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  @GuardedBy("this") private int waiting;

  @GuardedBy("this") private int failures;

  @GuardedBy("this") private long lastSentNanos;

  /** Smoothed as TCP does (RFC 6298); 0 before the first answer. */
  @GuardedBy("this") private long meanNanos;

  @GuardedBy("this") private long deviationNanos;

  /**
   * Whether the estimate is from before a pause without gets. The next answer then replaces it, so
   * a node that has recovered is used at once.
   */
  @GuardedBy("this") private boolean isOld;

  public synchronized void onSent(long nowNanos) {
    isOld |= isDue(nowNanos);
    waiting++;
    lastSentNanos = nowNanos;
  }

  /** Call it once for each get that was sent, whatever became of it. */
  public synchronized void onEnded() {
    waiting--;
  }

  /**
   * Notes how long an answered get has taken. It does not change the breaker; {@code onSuccess} and
   * {@code onFailure} do.
   */
  public synchronized void onAnswered(long nanos) {
    boolean isFirst = meanNanos == 0 || isOld;
    deviationNanos =
        isFirst ? nanos / 2 : deviationNanos + (Math.abs(nanos - meanNanos) - deviationNanos) / 4;
    meanNanos = Math.max(1, isFirst ? nanos : meanNanos + (nanos - meanNanos) / 8);
    isOld = false;
  }

  /** The node has answered before any other. */
  public synchronized void onSuccess() {
    failures = 0;
  }

  /**
   * The node can't be reached or is not ready, or another one was asked later and answered first.
   */
  public synchronized void onFailure() {
    failures = Math.min(failures + 1, FAILURES_MAX);
  }

  /** Opens the breaker without a failure of this client, because other nodes suspect the node. */
  public synchronized void open(long nowNanos) {
    failures = FAILURES_MAX;
    lastSentNanos = nowNanos;
  }

  synchronized boolean isOpen() {
    return failures == FAILURES_MAX;
  }

  /** Whether nothing was sent for so long that the node deserves another try. */
  synchronized boolean isDue(long nowNanos) {
    return nowNanos - lastSentNanos >= RETRY_NANOS;
  }

  synchronized int waiting() {
    return waiting;
  }

  /** How long a further get would take, if gets waited for each other. */
  synchronized long expectedNanos() {
    return meanNanos * (waiting + 1);
  }

  /** A time within which almost all gets are answered; 0 if that is unknown. */
  synchronized long usualNanosMax() {
    return meanNanos == 0 ? 0 : meanNanos + 4 * deviationNanos;
  }
}
