package dev.isochrone.chaos.world.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Threads that are paused and killed together, and that read one clock. */
public class SimulatedProcess {
  /** The wall clock at the start of each simulation: 2030-01-01. */
  private static final long START_MILLIS = 1_893_456_000_000L;

  private final Scheduler scheduler;
  private final String name;
  private final List<SimulatedThread> threads = new ArrayList<>();
  private final List<SimulatedThread> held = new ArrayList<>();
  private boolean isAlive = true;
  private boolean isPaused;
  private @Nullable Executor timeouts;

  /** The work of a thread. An exception fails the simulation. */
  @FunctionalInterface
  public interface Task {
    void run() throws Exception;
  }

  @SuppressWarnings("this-escape") // The scheduler only notes the process.
  public SimulatedProcess(Scheduler scheduler, String name) {
    this.scheduler = scheduler;
    this.name = name;
    scheduler.add(this);
  }

  /** The process of the calling thread. */
  public static SimulatedProcess current() {
    return SimulatedThread.current().process();
  }

  public final Scheduler scheduler() {
    return scheduler;
  }

  /** The wall clock. */
  public long millis() {
    return START_MILLIS + scheduler.nanos() / 1_000_000;
  }

  /** Starts a thread. */
  public final Thread start(String threadName, Task task) {
    Runnable unchecked =
        () -> {
          try {
            task.run();
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        };
    Thread thread = new SimulatedThread(this, unchecked, threadName, 0);
    thread.start();
    return thread;
  }

  /** Starts a thread that runs tasks in order. Timers may hand it tasks. */
  public final Loop newLoop(String threadName) {
    return new Loop(this, threadName);
  }

  /** Runs a task after a delay, on the one thread that has the timeouts of all futures. */
  final Scheduler.Timer afterTimeout(long nanos, Runnable task) {
    if (timeouts == null) {
      timeouts = newLoop("timeouts");
    }
    Executor thread = timeouts;
    return scheduler.after(nanos, () -> thread.execute(task));
  }

  public final boolean isAlive() {
    return isAlive;
  }

  public final boolean isPaused() {
    return isPaused;
  }

  /** As {@code SIGSTOP}. */
  public final void pause() {
    isPaused = true;
  }

  /** As {@code SIGCONT}. */
  public final void resume() {
    isPaused = false;
    held.forEach(scheduler::onReady);
    held.clear();
  }

  /**
   * Ends all threads wherever they wait. They still run their {@code finally} blocks, so whatever
   * they can reach must ignore a dead process.
   */
  protected final void killThreads() {
    isAlive = false;
    resume();
    for (SimulatedThread thread : threads) {
      thread.wake();
      thread.endStall();
    }
  }

  final void add(SimulatedThread thread) {
    threads.add(thread);
  }

  final void remove(SimulatedThread thread) {
    threads.remove(thread);
  }

  final void hold(SimulatedThread thread) {
    held.add(thread);
  }

  @Override
  public final String toString() {
    return name;
  }
}
