package dev.isochrone.chaos.world.cluster;

import dev.isochrone.chaos.world.kernel.Scheduler;
import java.time.Duration;
import java.util.List;

/** Random choices, from the seed of the calling thread's simulation. */
public final class Draws {
  private Draws() {}

  public static <T> T oneOf(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  public static int below(int bound) {
    return Scheduler.current().random().nextInt(bound);
  }

  public static boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  /** Lets the calling thread wait for a random time. */
  public static void pause(Duration lengthMax) {
    Scheduler scheduler = Scheduler.current();
    scheduler.sleep(Duration.ofNanos(scheduler.random().nextLong(lengthMax.toNanos())));
  }
}
