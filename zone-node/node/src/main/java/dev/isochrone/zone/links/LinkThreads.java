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
 * Starts the threads of links, each of which runs one {@link LinkLoop}: a queue of tasks that run
 * one at a time, in order. Thread-safe.
 *
 * <p>A thread can do a <b>unit of work</b>, such as applying a log entry, within the {@link
 * ResponseBatch}. That holds deferred actions back until the unit ends, and runs each only once. So
 * all tasks that are posted in one unit wake their loop only once. The loop runs them in one unit
 * too, so that their messages and proposals leave together.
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

    /**
     * The tasks that wait. The queue needs no limit of its own, because the flow control of the
     * links bounds it.
     */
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
