package dev.isochrone.server;

import dev.isochrone.hlc.TimeLimit;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lends a thread that waits for a request to that request. Its steps then need no other thread to
 * read the disk, and don't hold up the event loop that has delivered their answer.
 */
public final class WaitingThread {

  /** Further reads of a request go to pools, where they run in parallel. */
  static final int READS_MAX = 16;

  private static final ThreadLocal<@Nullable WaitingThread> CURRENT = new ThreadLocal<>();

  private final Thread thread = Thread.currentThread();
  private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
  private volatile boolean hasLeft;
  private int reads;

  private WaitingThread() {}

  /**
   * Starts a request, and runs its steps until it ends. After the limit, it goes on without this
   * thread.
   */
  public static <T> CompletableFuture<T> run(
      TimeLimit limit, Supplier<CompletableFuture<T>> request) {
    WaitingThread own = new WaitingThread();
    CURRENT.set(own);
    try {
      CompletableFuture<T> result = request.get();
      if (!result.isDone()) {
        own.serve(result, limit);
      }
      return result;
    } finally {
      CURRENT.set(null);
      own.hasLeft = true;
      own.runSteps();
    }
  }

  /** Brings the steps after a future back to the calling thread, as long as it is lent. */
  public static <T> CompletableFuture<T> resume(CompletableFuture<T> future) {
    WaitingThread own = CURRENT.get();
    return (own == null || future.isDone())
        ? future
        : future.thenApplyAsync(same -> same, own::add);
  }

  /** Runs work for other requests, which must not block or wait for the calling thread. */
  public static void withhold(Runnable work) {
    WaitingThread own = CURRENT.get();
    CURRENT.set(null);
    try {
      work.run();
    } finally {
      CURRENT.set(own);
    }
  }

  /** Counts a short read, and returns whether it may block the calling thread. */
  public static boolean admitRead() {
    WaitingThread own = CURRENT.get();
    return own != null && own.reads++ < READS_MAX;
  }

  private void serve(CompletableFuture<?> result, TimeLimit limit) {
    var _ = result.whenComplete((value, failure) -> wake());
    for (runSteps(); !result.isDone() && !limit.isExpired(); runSteps()) {
      LockSupport.parkNanos(this, limit.remainingNanos());
    }
  }

  private void add(Runnable step) {
    steps.add(step);
    if (hasLeft) {
      runSteps();
    } else {
      wake();
    }
  }

  private void wake() {
    if (!thread.equals(Thread.currentThread())) {
      LockSupport.unpark(thread);
    }
  }

  private void runSteps() {
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      step.run();
    }
  }
}
