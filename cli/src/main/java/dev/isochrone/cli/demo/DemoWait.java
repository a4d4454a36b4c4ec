package dev.isochrone.cli.demo;

import dev.isochrone.model.refusal.RefusedException;
import java.util.Optional;

/** Waits for something that the cluster does by itself. */
final class DemoWait {
  private static final int SECONDS_MAX = 60;
  private static final int POLL_MILLIS = 50;

  /** Looks for a result. */
  interface Attempt<T> {
    Optional<T> run() throws RefusedException;
  }

  private DemoWait() {}

  /**
   * Repeats the attempt until it has a result.
   *
   * @param failure says what is wrong if it has none after a minute
   */
  static <T> T until(String failure, Attempt<T> attempt)
      throws RefusedException, InterruptedException {
    InterruptibleSleep sleep = new InterruptibleSleep();
    for (int i = 0; i * POLL_MILLIS < SECONDS_MAX * 1_000; i++) {
      Optional<T> result = attempt.run();
      if (result.isPresent()) {
        return result.get();
      }
      sleep.sleep(POLL_MILLIS);
    }
    throw new IllegalStateException(failure + " within " + SECONDS_MAX + " s");
  }
}
