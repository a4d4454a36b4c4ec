package dev.isochrone.chaos.run;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.Optional;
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

  /** A question that may be refused at first. */
  public interface Question<E extends Exception> {
    /** Returns what is missing; empty if nothing is. */
    Optional<String> ask() throws RefusedException, E;
  }

  /**
   * Repeats a question until it reports nothing missing, the deadline passes, or the end is
   * requested. Returns what is still missing; a refusal counts as missing.
   */
  public <E extends Exception> Optional<String> await(
      TimeLimit deadline, Duration interval, Question<E> question) throws InterruptedException, E {
    while (true) {
      Optional<String> missing;
      try {
        missing = question.ask();
      } catch (RefusedException e) {
        missing = Optional.of(String.valueOf(e.getMessage()));
      }
      if (missing.isEmpty() || deadline.isExpired() || isRequested()) {
        return missing;
      }
      sleep(interval);
    }
  }

  /** Sleeps for this time, or until the end is requested. */
  public void sleep(Duration duration) throws InterruptedException {
    var _ = requested.await(duration.toNanos(), TimeUnit.NANOSECONDS);
  }
}
