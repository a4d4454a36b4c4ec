package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.hlc.Ticker;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs tasks that give way to writes. If a thread had to wait for a processor during a task, and
 * the node is writing, the thread rests afterwards in proportion. Java's priorities have no effect
 * on Linux.
 */
record YieldingExecutor(Executor threads, Ticker ticker, BooleanSupplier isWriting)
    implements Executor {
  private static final ThreadMXBean CLOCKS = ManagementFactory.getThreadMXBean();
  private static final int REST_PER_WAIT = 8;
  private static final Duration REST_MAX = Duration.ofMillis(100);

  /** Even an idle machine causes shorter waits. */
  private static final Duration WAIT_MIN = Duration.ofMillis(1);

  @Override
  public void execute(Runnable task) {
    threads.execute(
        () -> {
          long before = notRunningNanos();
          task.run();
          long waited = notRunningNanos() - before;
          if (waited > WAIT_MIN.toNanos() && isWriting.getAsBoolean()) {
            LockSupport.parkNanos(Math.min(REST_PER_WAIT * waited, REST_MAX.toNanos()));
          }
        });
  }

  /** Grows while this thread does not run. */
  private long notRunningNanos() {
    return ticker.nanos() - CLOCKS.getCurrentThreadCpuTime();
  }
}
