package dev.isochrone.zone.sql.fragment;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The threads that run fragments, the parts of queries that execute at the partitions, one page for
 * each task. Fragments give way to writes. If a thread had to wait for a processor during a task,
 * and the node is writing, the thread rests afterwards in proportion. It does so because Java's
 * priorities have no effect on Linux.
 */
public final class FragmentThreads implements Executor, AutoCloseable {
  public static final int COUNT = Runtime.getRuntime().availableProcessors();

  /** Even on one processor, a page that waits for the disk must not hold up all others. */
  private static final int THREADS_MIN = 2;

  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
  private static final ThreadMXBean CLOCKS = ManagementFactory.getThreadMXBean();

  /** A thread rests for this multiple of the time that it has waited. */
  private static final int REST_PER_WAIT = 8;

  private static final Duration REST_MAX = Duration.ofMillis(100);

  /** Even an idle machine causes shorter waits. */
  private static final Duration WAIT_MIN = Duration.ofMillis(1);

  /**
   * A task that ends later than this after it was queued is followed by no rest. The queue is then
   * long, and calls time out after seconds.
   */
  private static final Duration QUEUE_MAX = Duration.ofMillis(1_500);

  /** A node counts as writing for this long after a change of a row. */
  private static final Duration WRITING_FOR = Duration.ofMillis(100);

  private final NodeParts node;
  private final Supplier<Collection<PartitionReplica>> replicas;
  private final ExecutorService threads;

  public FragmentThreads(NodeParts node, Supplier<Collection<PartitionReplica>> replicas) {
    this.node = node;
    this.replicas = replicas;
    this.threads =
        Threads.workers(
            "fragments-" + node.self().id(),
            Math.max(COUNT, THREADS_MIN),
            TransactionLimits.OPEN_MAX);
  }

  @Override
  public void execute(Runnable task) {
    TimeLimit due = TimeLimit.in(QUEUE_MAX, node.ticker());
    threads.execute(() -> {
      long before = notRunningNanos();
      task.run();
      long waited = notRunningNanos() - before;
      if (waited > WAIT_MIN.toNanos() && !due.isExpired() && isWriting()) {
        LockSupport.parkNanos(Math.min(REST_PER_WAIT * waited, REST_MAX.toNanos()));
      }
    });
  }

  /** A time whose differences tell how long this thread has not been running. */
  private long notRunningNanos() {
    return node.ticker().nanos() - threadNanos();
  }

  /** The processor time of the calling thread. */
  public static long threadNanos() {
    return CLOCKS.getCurrentThreadCpuTime();
  }

  private boolean isWriting() {
    long since = node.physicalClock().millis() - WRITING_FOR.toMillis();
    return replicas.get().stream().anyMatch(replica -> replica.lastChange().millis() > since);
  }

  /** Waits for the pages, because a store can't close before them. */
  @Override
  public void close() {
    threads.shutdown();
    Threads.awaitEnd(threads, CLOSE_WAIT, () -> {});
  }
}
