package dev.isochrone.chaos.sim.operator;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A thread for a driver that only calls {@link #schedule}. It runs in virtual time. */
final class VirtualThread extends ScheduledThreadPoolExecutor {
  private final BiConsumer<Long, Runnable> timer;

  VirtualThread(Server server) {
    super(0);
    this.timer = server.timer();
  }

  @Override
  @SuppressWarnings("NullAway") // No driver uses the result.
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    timer.accept(unit.toMillis(delay), task);
    return null;
  }
}
