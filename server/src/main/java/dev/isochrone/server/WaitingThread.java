package dev.isochrone.server;

import dev.isochrone.hlc.TimeLimit;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a thread that would only wait for a request do that request's work. The steps of the request
 * then need no other thread to read the disk, and don't hold up the event loop that has delivered
 * their answer.
 *
 * <p>The thread starts the request with {@code run}, and is <b>lent</b> to it until that call
 * returns. The code of the request finds the thread through a thread-local: {@code resume} brings
 * the next steps back to it after an asynchronous wait, and {@code admitRead} says whether a step
 * may block it. On a thread that is not lent, {@code resume} changes nothing and {@code admitRead}
 * is false.
 */
public final class WaitingThread {

  /**
   * The reads of one request that may block the lent thread. Further reads go to pools, where they
   * run in parallel.
   */
  static final int READS_MAX = 16;

  private static final ThreadLocal<@Nullable WaitingThread> CURRENT = new ThreadLocal<>();

  private final Thread thread = Thread.currentThread();
  private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
  private volatile boolean hasLeft;
  private int reads;

  private WaitingThread() {}

  /**
   * Starts a request, and runs its steps on the calling thread until the request ends. After the
   * time limit this method returns, and the request goes on without this thread.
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

  /**
   * Returns a future with the same result, whose dependent steps run on the calling thread as long
   * as that is lent.
   */
  public static <T> CompletableFuture<T> resume(CompletableFuture<T> future) {
    WaitingThread own = CURRENT.get();
    return (own == null || future.isDone())
        ? future
        : future.thenApplyAsync(same -> same, own::add);
  }

  /**
   * Runs work that serves other requests as if the calling thread were not lent. Such work must not
   * block this thread, or wait for it.
   */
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
