package dev.isochrone.zone.store.kv;

import dev.isochrone.hlc.Ticker;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Slows a background job down, so that it leaves the processor to requests. The job calls {@code
 * step} often, and rests 4 ms after each half millisecond of work, unless something waits for it.
 *
 * <p>At full speed, the job would occupy a processor for which the threads of every request then
 * wait. A flush would also fill the young generation several times a second. Not thread-safe.
 */
public final class Pace {
  static final Duration WORK = Duration.ofNanos(500_000);
  static final Duration REST = Duration.ofMillis(4);

  /** A step can be cheaper than reading the clock. */
  static final int STEPS_PER_CHECK = 16;

  private final BooleanSupplier isUrgent;
  private final Ticker ticker;
  private final LongConsumer restNanos;
  private long restsLeft;
  private long workStartNanos;
  private int steps;

  /**
   * Starts the job's first period of work.
   *
   * @param delayMax the sum of all rests; the remainder of a long job runs at full speed
   * @param isUrgent whether something waits for the job, which then does not rest
   */
  public Pace(Duration delayMax, BooleanSupplier isUrgent) {
    this(delayMax, isUrgent, Ticker.system(), LockSupport::parkNanos);
  }

  Pace(Duration delayMax, BooleanSupplier isUrgent, Ticker ticker, LongConsumer restNanos) {
    this.isUrgent = isUrgent;
    this.ticker = ticker;
    this.restNanos = restNanos;
    this.restsLeft = delayMax.dividedBy(REST);
    this.workStartNanos = ticker.nanos();
  }

  /** Counts a small piece of work, such as a row or a page, and may rest. */
  public void step() {
    if (++steps % STEPS_PER_CHECK == 0
        && restsLeft > 0
        && ticker.nanos() - workStartNanos >= WORK.toNanos()) {
      if (!isUrgent.getAsBoolean()) {
        restsLeft--;
        restNanos.accept(REST.toNanos());
      }
      workStartNanos = ticker.nanos();
    }
  }
}
