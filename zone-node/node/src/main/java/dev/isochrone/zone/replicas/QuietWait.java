package dev.isochrone.zone.replicas;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Slows a polling thread down while it finds no work, because on an idle node the wake-ups cost
 * more than the polls. Only that thread calls {@link #after}.
 */
final class QuietWait {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * How many polls without work follow each other quickly before the pauses begin. More work often
   * follows soon after work.
   */
  private static final int QUICK_POLLS = 50;

  private final Semaphore wakeUps = new Semaphore(0);
  private int quietPolls;

  /** Waits if many polls have found no work, until {@link #wake} or for half a second. */
  void after(boolean hadWork) {
    quietPolls = hadWork || wakeUps.drainPermits() > 0 ? 0 : Math.min(quietPolls + 1, QUICK_POLLS);
    try {
      if (quietPolls == QUICK_POLLS
          && wakeUps.tryAcquire(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        quietPolls = 0;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes the next polls quick. Thread-safe. */
  void wake() {
    wakeUps.release();
  }
}
