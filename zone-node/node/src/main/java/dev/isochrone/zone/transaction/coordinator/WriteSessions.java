package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.request.SessionSequence;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;

/**
 * The write sessions in which a node commits in one phase, so that it can repeat a commit after an
 * election. Each has one commit at a time. Thread-safe.
 */
public final class WriteSessions {
  /** A partition lets a session begin for ten minutes after its opening. */
  private static final long AGE_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

  private final HybridClock clock;
  private final LongSupplier random;

  /** At most as many as there were commits at once. */
  private final Deque<SessionSequence> idle = new ConcurrentLinkedDeque<>();

  WriteSessions(HybridClock clock, LongSupplier random) {
    this.clock = clock;
    this.random = random;
  }

  public SessionSequence take() {
    HlcTimestamp now = clock.now();
    for (SessionSequence next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
      if (now.millis() - next.opened().millis() < AGE_MILLIS_MAX) {
        return next;
      }
    }
    return new SessionSequence(random.getAsLong() | 1, now, 1, 1);
  }

  /** Returns a session whose commit has a certain outcome. */
  public void giveBack(SessionSequence used) {
    idle.addFirst(
        new SessionSequence(
            used.session(), used.opened(), used.sequence() + 1, used.sequence() + 1));
  }
}
