package dev.isochrone.chaos.world.kernel;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the JDK's methods of the same names that read the time or wait. The receiver of an
 * instance method is the first parameter. The JVM's own threads get the real time, and really park.
 */
public final class Jdk {
  private Jdk() {}

  public static long nanoTime() {
    return Thread.currentThread() instanceof SimulatedThread thread
        ? thread.process().scheduler().nanos()
        : System.nanoTime();
  }

  public static long currentTimeMillis() {
    return Thread.currentThread() instanceof SimulatedThread thread
        ? thread.process().millis()
        : System.currentTimeMillis();
  }

  public static void park() {
    parkNanos(Long.MAX_VALUE);
  }

  public static void park(Object unusedBlocker) {
    park();
  }

  public static void parkNanos(Object unusedBlocker, long nanos) {
    parkNanos(nanos);
  }

  public static void parkNanos(long nanos) {
    if (Thread.currentThread() instanceof SimulatedThread thread) {
      thread.park(nanos);
    } else {
      LockSupport.parkNanos(nanos);
    }
  }

  public static void unpark(@Nullable Thread thread) {
    if (thread instanceof SimulatedThread simulated) {
      simulated.unpark();
    } else {
      LockSupport.unpark(thread);
    }
  }

  public static void join(Thread thread) throws InterruptedException {
    ((SimulatedThread) thread).awaitEnd(Long.MAX_VALUE);
  }

  public static void join(Thread thread, long millis) throws InterruptedException {
    ((SimulatedThread) thread).awaitEnd(nanosOrForever(millis));
  }

  private static long nanosOrForever(long millis) {
    return millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
  }

  public static void join(Thread thread, long millis, int nanos) throws InterruptedException {
    ((SimulatedThread) thread).awaitEnd(TimeUnit.MILLISECONDS.toNanos(millis) + nanos);
  }

  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
    return unlessDone(future, unit.toNanos(timeout), () -> future.complete(value));
  }

  public static <T> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, long timeout, TimeUnit unit) {
    return unlessDone(
        future, unit.toNanos(timeout), () -> future.completeExceptionally(new TimeoutException()));
  }

  private static <T> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, long nanos, Runnable onTimeout) {
    if (!future.isDone()) {
      Scheduler.Timer timer = SimulatedProcess.current().afterTimeout(nanos, onTimeout);
      var _ = future.whenComplete((result, failure) -> timer.cancel());
    }
    return future;
  }

  public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
    return task -> {
      var _ =
          SimulatedProcess.current()
              .afterTimeout(unit.toNanos(delay), () -> executor.execute(task));
    };
  }

  /**
   * The hash of a class in a {@code MethodType}. All identity hashes are equal in this JVM, which
   * makes the linking of lambdas slow. Classes that were there before the agent must keep theirs.
   */
  public static int hashOfClass(Object type) {
    String name = ((Class<?>) type).getName();
    return name.startsWith("dev.isochrone.") && !name.startsWith("dev.isochrone.chaos.")
        ? name.hashCode()
        : type.hashCode();
  }

  public static void monitorEnter(Object monitor) {
    Scheduler.current().monitors().enter(monitor, SimulatedThread.current());
  }

  public static void monitorExit(Object monitor) {
    Scheduler.current().monitors().exit(monitor, SimulatedThread.current());
  }

  /** {@code Object.wait}. */
  public static void monitorWait(Object monitor) throws InterruptedException {
    Scheduler.current().monitors().await(monitor, SimulatedThread.current(), Long.MAX_VALUE);
  }

  public static void monitorWait(Object monitor, long millis) throws InterruptedException {
    Scheduler.current()
        .monitors()
        .await(monitor, SimulatedThread.current(), nanosOrForever(millis));
  }

  /** {@code TimeUnit.timedWait}. */
  public static void monitorWait(TimeUnit unit, Object monitor, long timeout)
      throws InterruptedException {
    Scheduler.current().monitors().await(monitor, SimulatedThread.current(), unit.toNanos(timeout));
  }

  /** {@code Object.notifyAll}. */
  public static void monitorNotifyAll(Object monitor) {
    Scheduler.current().monitors().signalAll(monitor);
  }
}
