package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.Scheduler;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Stands in for all sources of randomness. It draws from the seed of the calling thread's
 * simulation.
 */
public final class SeededRandom extends SecureRandom {
  private final RandomGenerator source;

  /** A constant outlives its simulation, so it gets numbers that no seed decides on. */
  public SeededRandom() {
    boolean isForConstant =
        StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    source = isForConstant ? new SplittableRandom(0) : Scheduler.current().random();
  }

  /** As {@code ThreadLocalRandom.current}. */
  public static SeededRandom current() {
    return new SeededRandom();
  }

  public static UUID randomUuid() {
    return UUID.nameUUIDFromBytes(bytes(16));
  }

  public static byte[] bytes(int count) {
    byte[] drawn = new byte[count];
    Scheduler.current().random().nextBytes(drawn);
    return drawn;
  }

  @Override
  public void nextBytes(byte[] into) {
    source.nextBytes(into);
  }
}
