package dev.isochrone.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, even if that thread begins to wait only after the signal.
 *
 * <p>The threads of Ratis 3.3.1 look for work and then wait, and its own class drops a signal
 * between the two. A committed entry then waits 100 ms until it is applied, and a new entry waits
 * for the next heartbeat until it is sent.
 */
final class LastingSignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);

  private final Duration timeoutMin;

  LastingSignal(Object name) {
    this(name, Duration.ZERO);
  }

  /**
   * Creates a signal on which every timed wait may last at least {@code timeoutMin}. This is for a
   * thread whose timeouts only make up for lost signals, and so can be longer.
   */
  LastingSignal(Object name, Duration timeoutMin) {
    super(name);
    this.timeoutMin = timeoutMin;
  }

  @Override
  public void signal() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return signals.tryAcquire(
        Math.max(unit.toNanos(time), timeoutMin.toNanos()), TimeUnit.NANOSECONDS);
  }
}
