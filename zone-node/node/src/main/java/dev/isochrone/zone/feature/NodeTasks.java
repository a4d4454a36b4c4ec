package dev.isochrone.zone.feature;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a node's background tasks on one thread. An exception is reported and does not stop the
 * other tasks. Tasks run at multiples of their period since the start, so that many tasks share one
 * wake-up of the thread. On an idle node, the wake-ups cost more than the tasks.
 */
public final class NodeTasks {
  /** The period of tasks that react to changes. */
  public static final Duration TICK = Duration.ofMillis(200);

  private final ScheduledExecutorService thread;
  private final Ticker ticker;
  private final Consumer<Throwable> onFailure;
  private final Map<Duration, List<Runnable>> byPeriod = new LinkedHashMap<>();

  public NodeTasks(ScheduledExecutorService thread, Ticker ticker, Consumer<Throwable> onFailure) {
    this.ticker = ticker;
    this.thread = thread;
    this.onFailure = onFailure;
  }

  /** Adds periodic tasks. Call it before {@link #start}. */
  public void every(Duration period, Runnable... tasks) {
    byPeriod.computeIfAbsent(period, any -> new ArrayList<>()).addAll(List.of(tasks));
  }

  /** Runs a task as soon as possible, unless the node stops. Thread-safe. */
  public void now(Runnable task) {
    Threads.runUnlessStopped(thread, () -> run(task));
  }

  /** Starts the periodic tasks. */
  public void start() {
    long startNanos = ticker.nanos();
    byPeriod.forEach((period, tasks) -> schedule(startNanos, period, tasks));
  }

  private void schedule(long startNanos, Duration period, List<Runnable> tasks) {
    Runnable round =
        () -> {
          tasks.forEach(this::run);
          schedule(startNanos, period, tasks);
        };
    try {
      var _ =
          thread.schedule(
              round,
              waitNanos(ticker.nanos() - startNanos, period.toNanos()),
              TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The node stops.
    }
  }

  /**
   * The time until the first multiple of the period that is more than half a period away. Missed
   * rounds are not made up for.
   */
  static long waitNanos(long elapsedNanos, long periodNanos) {
    long half = periodNanos / 2;
    return half + periodNanos - (elapsedNanos + half) % periodNanos;
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      onFailure.accept(e);
    }
  }
}
