package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.request.SessionSequence;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;

/**
 * The write sessions that a node uses for commits in one phase. A partition remembers the result of
 * each write of a session, so the node can repeat a commit after an election without applying it
 * twice. Each session has one commit at a time. Thread-safe.
 */
public final class WriteSessions {
  /**
   * How long a session is reused. A partition that first hears of a session over ten minutes after
   * its opening refuses it, so this leaves a margin.
   */
  private static final long AGE_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

  private final HybridClock clock;
  private final LongSupplier random;

  /** At most as many as there were commits at once. */
  private final Deque<SessionSequence> idle = new ConcurrentLinkedDeque<>();

  WriteSessions(HybridClock clock, LongSupplier random) {
    this.clock = clock;
    this.random = random;
  }

  /** Takes an idle session that is young enough, or opens a new one. */
  public SessionSequence take() {
    HlcTimestamp now = clock.now();
    for (SessionSequence next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
      if (now.millis() - next.opened().millis() < AGE_MILLIS_MAX) {
        return next;
      }
    }
    // A session's id must not be 0.
    return new SessionSequence(random.getAsLong() | 1, now, 1, 1);
  }

  /**
   * Makes a session available for the next commit, with the next sequence number. That also tells
   * partitions to forget the earlier results, so call it only if the commit's outcome is certain.
   */
  public void giveBack(SessionSequence used) {
    idle.addFirst(
        new SessionSequence(
            used.session(), used.opened(), used.sequence() + 1, used.sequence() + 1));
  }
}
