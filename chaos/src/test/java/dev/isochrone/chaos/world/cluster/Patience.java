package dev.isochrone.chaos.world.cluster;

import dev.isochrone.chaos.world.kernel.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions in simulated time. */
public final class Patience {
  /** For whatever must happen in a healthy cluster. */
  public static final Duration USUAL = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private Patience() {}

  public static void await(String what, BooleanSupplier condition) {
    await(() -> what, USUAL, condition);
  }

  /** The same with a description that can name the last result. */
  public static void await(Supplier<String> what, BooleanSupplier condition) {
    await(what, USUAL, condition);
  }

  /**
   * Waits until a condition holds.
   *
   * @throws AssertionError it does not hold within this time
   */
  public static void await(Supplier<String> what, Duration timeMax, BooleanSupplier condition) {
    Scheduler scheduler = Scheduler.current();
    long deadline = scheduler.nanos() + timeMax.toNanos();
    while (!condition.getAsBoolean() && scheduler.nanos() <= deadline) {
      scheduler.sleep(PAUSE);
    }
    if (scheduler.nanos() > deadline) {
      throw new AssertionError("no progress in " + timeMax.toSeconds() + " s: " + what.get());
    }
  }
}
