package dev.isochrone.chaos.sim;

import dev.isochrone.replication.driver.LinkLoop;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * A loop of links in virtual time.
 *
 * @param timer runs a task after so many milliseconds, unless its process has ended
 */
record SimulatedLoop(BiConsumer<Long, Runnable> timer) implements LinkLoop {
  @Override
  public void execute(Runnable task) {
    timer.accept(0L, task);
  }

  @Override
  public void executeAfter(Duration delay, Runnable task) {
    timer.accept(Math.max(0, delay.toMillis()) + 1, task);
  }
}
