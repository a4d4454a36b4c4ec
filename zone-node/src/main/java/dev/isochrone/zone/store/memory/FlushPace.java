package dev.isochrone.zone.store.memory;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Spreads a flush over a few seconds while nothing waits for it. Most objects of a flush live until
 * its commit. At full speed they fill the young generation several times a second, and requests
 * queue up behind the collector's pauses. Only the flusher's thread may use it.
 */
final class FlushPace {
  /** About a millisecond of work. */
  static final int STEPS_BETWEEN_RESTS = 256;

  private static final Duration REST = Duration.ofMillis(4);

  private final BooleanSupplier isUrgent;
  private final LongConsumer restNanos;
  private int steps;

  FlushPace(BooleanSupplier isUrgent, LongConsumer restNanos) {
    this.isUrgent = isUrgent;
    this.restNanos = restNanos;
  }

  /** Counts a row or change, and may rest. */
  void step() {
    if (++steps % STEPS_BETWEEN_RESTS == 0 && !isUrgent.getAsBoolean()) {
      restNanos.accept(REST.toNanos());
    }
  }
}
