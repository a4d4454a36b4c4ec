package dev.isochrone.server;

import java.time.Duration;

/**
 * The pauses of a starting server between its questions. They begin short, because the server that
 * it waits for is often starting too. Not thread-safe.
 */
public final class GrowingPause {
  private final long nanosMax;
  private long nanos = Duration.ofMillis(20).toNanos();

  public GrowingPause(Duration max) {
    this.nanosMax = max.toNanos();
  }

  /**
   * Returns the next pause. Each pause is a twentieth longer than the last, up to the maximum, so
   * the pauses prolong a long wait by about a twentieth.
   */
  public long nextNanos() {
    nanos = Math.min(nanosMax, nanos + nanos / 20);
    return nanos;
  }
}
