package dev.isochrone.cli.demo;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for something that the cluster does by itself. */
final class DemoWait {
  private static final int SECONDS_MAX = 60;
  private static final int POLL_MILLIS = 50;

  interface Check<E extends Exception> {
    boolean holds() throws E, InterruptedException;
  }

  private DemoWait() {}

  /**
   * Repeats the check until it holds.
   *
   * @param failure says what is wrong if it does not hold after a minute
   */
  static <E extends Exception> void until(String failure, Check<E> check)
      throws E, InterruptedException {
    for (int i = 0; i * POLL_MILLIS < SECONDS_MAX * 1_000; i++) {
      if (check.holds()) {
        return;
      }
      var _ = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    throw new IllegalStateException(failure + " within " + SECONDS_MAX + " s");
  }
}
