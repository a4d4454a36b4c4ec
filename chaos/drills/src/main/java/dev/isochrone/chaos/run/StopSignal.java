package dev.isochrone.chaos.run;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Lets another thread end a drill early. Thread-safe. */
public final class StopSignal {
  private final CountDownLatch requested = new CountDownLatch(1);

  /** Requests the end. No new fault is injected; existing faults are removed as usual. */
  public void request() {
    requested.countDown();
  }

  /** Returns whether the end was requested. */
  public boolean isRequested() {
    return requested.getCount() == 0;
  }

  /** Sleeps for this time, or until the end is requested. */
  public void sleep(Duration duration) throws InterruptedException {
    boolean unused = requested.await(duration.toNanos(), TimeUnit.NANOSECONDS);
  }
}
