package dev.isochrone.zone.links;

import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs loops of links, each on a thread. Tasks that are posted in one unit of work, such as
 * applying a log entry, wake their loop once. They then run in one unit again, so that their
 * messages and proposals leave together. Thread-safe.
 */
public final class LinkThreads implements AutoCloseable {
  private final ResponseBatch units;
  private final Consumer<Throwable> onFailure;
  private final List<ScheduledThreadPoolExecutor> threads = new CopyOnWriteArrayList<>();

  public LinkThreads(ResponseBatch units, Consumer<Throwable> onFailure) {
    this.units = units;
    this.onFailure = onFailure;
  }

  public LinkLoop start(String name) {
    ScheduledThreadPoolExecutor thread = Threads.scheduler(name);
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // The node stops.
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    threads.add(thread);
    return new Loop(thread);
  }

  @Override
  public void close() {
    threads.forEach(ScheduledThreadPoolExecutor::shutdown);
  }

  private final class Loop implements LinkLoop {
    final ScheduledThreadPoolExecutor thread;

    /** The credits of the links limit it. */
    final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    final Runnable wake;

    Loop(ScheduledThreadPoolExecutor thread) {
      this.thread = thread;
      this.wake = () -> thread.execute(this::runQueued);
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      units.defer(wake);
    }

    @Override
    public void executeAfter(Duration delay, Runnable task) {
      var _ = thread.schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    void runQueued() {
      try {
        units.run(() -> IntStream.range(0, tasks.size()).forEach(i -> tasks.remove().run()));
      } catch (RuntimeException | Error e) {
        onFailure.accept(e);
      }
    }
  }
}
