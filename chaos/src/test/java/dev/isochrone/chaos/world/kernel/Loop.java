package dev.isochrone.chaos.world.kernel;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs tasks in order, like an event loop. Timers may call {@link #execute}. An
 * exception of such a task fails the simulation, and a dead process ignores it.
 */
public final class Loop extends ScheduledThreadPoolExecutor {
  private final SimulatedProcess process;
  private @Nullable Thread thread;

  Loop(SimulatedProcess process, String name) {
    super(/* corePoolSize= */ 1, new DiscardPolicy());
    this.process = process;
    setThreadFactory(task -> thread = new SimulatedThread(process, task, name, 0));
    setRemoveOnCancelPolicy(true);
    prestartCoreThread();
  }

  public boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  @Override
  public void execute(Runnable task) {
    if (process.isAlive()) {
      super.execute(() -> runChecked(task));
    }
  }

  private void runChecked(Runnable task) {
    try {
      if (process.isAlive()) {
        task.run();
      }
    } catch (RuntimeException | Error e) {
      if (process.isAlive()) {
        process.scheduler().fail(new AssertionError("a task of " + thread + " has failed", e));
      }
    }
  }
}
