package dev.isochrone.cli.command;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns Ctrl-C into a request to stop and waits for the command to finish. Without it, Ctrl-C ends
 * the process immediately, before the command can report its result.
 */
public final class InterruptHandler implements AutoCloseable {
  private final CountDownLatch finished = new CountDownLatch(1);
  private final Thread hook;

  private InterruptHandler(Runnable stop, long secondsMax) {
    this.hook =
        new Thread(
            () -> {
              stop.run();
              await(secondsMax);
            },
            "interrupted");
  }

  /**
   * Installs the handler.
   *
   * @param stop asks the command to stop; runs on its own thread
   * @param secondsMax how long the process waits for the command to finish
   */
  public static InterruptHandler open(Runnable stop, long secondsMax) {
    InterruptHandler handler = new InterruptHandler(stop, secondsMax);
    Runtime.getRuntime().addShutdownHook(handler.hook);
    return handler;
  }

  private void await(long secondsMax) {
    try {
      var _ = finished.await(secondsMax, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    finished.countDown();
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return; // The JVM is shutting down; the hook no longer waits, because of the countDown above.
    }
  }
}
