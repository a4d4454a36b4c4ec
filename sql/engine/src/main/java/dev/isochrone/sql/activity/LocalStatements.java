package dev.isochrone.sql.activity;

/**
 * Counts which of a session's queries and writes have needed no other region. A statement is
 * counted when the next one begins or its transaction has ended, so that later fetches and the
 * commit count with it. The callers pass the session's round trips so far. Not thread-safe.
 */
public final class LocalStatements {
  private final NodeActivity node;
  private boolean isPending;
  private long roundTripsBefore;

  public LocalStatements(NodeActivity node) {
    this.node = node;
  }

  public void begin(long roundTrips) {
    end(roundTrips);
    isPending = true;
    roundTripsBefore = roundTrips;
  }

  public void end(long roundTrips) {
    if (isPending) {
      (roundTrips == roundTripsBefore ? node.local : node.remote).increment();
      isPending = false;
    }
  }

  /**
   * A failed statement does not count, because it may have waited for a region without reaching it.
   */
  public void discard() {
    isPending = false;
  }
}
