package dev.isochrone.server;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the threads of a server. Each has a name for thread dumps, and is a daemon, so that it
 * never keeps the process alive.
 */
public final class Threads {
  /** The size of a pool whose reads wait for the disk, which serves many at once. */
  public static final int DISK_READERS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

  private static final long IDLE_SECONDS_MAX = 10;

  private Threads() {}

  /** A thread that has not started yet. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * A daemon thread, not started yet, without which the server can't work. If it dies, the process
   * ends.
   */
  public static Thread vital(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.setUncaughtExceptionHandler(new Vital());
    return thread;
  }

  /**
   * Marks a thread as vital, for {@code isFatal}. It passes the fault on to the handler of the
   * process.
   */
  private record Vital() implements Thread.UncaughtExceptionHandler {
    @Override
    public void uncaughtException(Thread thread, Throwable fault) {
      thread.getThreadGroup().uncaughtException(thread, fault);
    }
  }

  /** Whether a server should exit after a thread has died of this, so that its peers take over. */
  public static boolean isFatal(Thread thread, Throwable fault) {
    return thread.getUncaughtExceptionHandler() instanceof Vital
        || fault instanceof OutOfMemoryError;
  }

  /**
   * One thread for calls that block. It ends when it is idle, and rejects tasks beyond its queue.
   */
  public static ExecutorService worker(String name, int waitingMax) {
    return workers(name, 1, waitingMax);
  }

  /** Like {@link #worker}, with several threads. */
  public static ExecutorService workers(String name, int threads, int waitingMax) {
    ThreadPoolExecutor worker =
        new ThreadPoolExecutor(
            /* corePoolSize= */ threads,
            /* maximumPoolSize= */ threads,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(waitingMax),
            task -> daemon(name, task));
    worker.allowCoreThreadTimeOut(true);
    return worker;
  }

  /** One thread for delayed and periodic tasks. */
  public static ScheduledThreadPoolExecutor scheduler(String name) {
    ScheduledThreadPoolExecutor scheduler =
        new ScheduledThreadPoolExecutor(/* corePoolSize= */ 1, task -> vital(name, task));
    scheduler.setRemoveOnCancelPolicy(true); // Or each cancelled timeout would wake the thread.
    return scheduler;
  }

  /** Runs a task after each pause, until the scheduler shuts down. An exception is logged. */
  public static void every(ScheduledExecutorService scheduler, Duration pause, Runnable task) {
    every(scheduler, pause, pause, task);
  }

  /**
   * Runs a task after the first pause, and then after each further pause. An exception is logged.
   */
  public static void every(
      ScheduledExecutorService scheduler, Duration first, Duration pause, Runnable task) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) { // It would end the schedule without a word.
            LOG.warn("a periodic task failed, and is tried again", e);
          } catch (Error e) {
            Thread.currentThread()
                .getUncaughtExceptionHandler()
                .uncaughtException(Thread.currentThread(), e);
          }
        };
    var _ =
        scheduler.scheduleWithFixedDelay(
            guarded, first.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a task as soon as possible, unless the scheduler was shut down. */
  public static void runUnlessStopped(ScheduledExecutorService scheduler, Runnable task) {
    try {
      scheduler.execute(task);
    } catch (RejectedExecutionException e) {
      // The server stops, so it does not need the result.
    }
  }

  /** Waits for the tasks of an executor that was shut down. An interrupt ends the wait. */
  public static void awaitEnd(ExecutorService executor, Duration waitMax, Runnable onTimeout) {
    try {
      if (!executor.awaitTermination(waitMax.toNanos(), TimeUnit.NANOSECONDS)) {
        onTimeout.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
