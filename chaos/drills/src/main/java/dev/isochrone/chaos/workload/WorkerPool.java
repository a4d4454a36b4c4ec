package dev.isochrone.chaos.workload;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs each worker of a workload on its own thread until it is stopped. A worker waits for an
 * answer before it sends the next request, so there are never more pending operations than workers.
 *
 * <p>Not thread-safe.
 */
final class WorkerPool implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final String name;
  private final List<Worker> workers;
  private final Ticker ticker;
  private final ExecutorService threads;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Future<?>> running = new ArrayList<>();
  private final List<AtomicLong> iterations = new ArrayList<>();
  private volatile int intensity = 1;

  /** One iteration of a worker's loop. */
  interface Iteration {
    /**
     * Runs the iteration.
     *
     * @throws RefusedException if no request could be sent to the cluster
     */
    void run() throws RefusedException;
  }

  /**
   * A worker.
   *
   * @param interval time from the start of one iteration to the next, if iterations are shorter
   */
  record Worker(Duration interval, Iteration iteration) {}

  WorkerPool(String name, List<Worker> workers, Ticker ticker) {
    this.name = name;
    this.workers = List.copyOf(workers);
    this.ticker = ticker;
    this.threads = Executors.newFixedThreadPool(workers.size(), work -> new Thread(work, name));
  }

  void start() {
    for (Worker worker : workers) {
      AtomicLong done = new AtomicLong();
      iterations.add(done);
      running.add(threads.submit(() -> work(worker, done)));
    }
  }

  /** Returns how many iterations the slowest worker has finished, without refused ones. */
  long fewestIterations() {
    return iterations.stream().mapToLong(AtomicLong::get).min().orElse(0);
  }

  /** Runs this many times the normal number of iterations, as far as answers arrive in time. */
  void setIntensity(int factor) {
    intensity = factor;
  }

  /**
   * Returns when the last iteration has ended. Each ends within the timeout of its client's
   * requests.
   *
   * @throws IllegalStateException if a worker failed, which is an error of the workload
   */
  void stop() throws InterruptedException {
    stopped.countDown();
    threads.shutdown();
    var _ = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    for (Future<?> worker : running) {
      try {
        worker.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a worker of workload " + name + " failed", e.getCause());
      }
    }
  }

  /** Interrupts all workers that still run. */
  @Override
  public void close() {
    stopped.countDown();
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs one worker's loop until the pool stops. Missed iterations are not made up for, because
   * they would flood the cluster as soon as it is available again.
   */
  private @Nullable Void work(Worker worker, AtomicLong done) throws InterruptedException {
    long due = ticker.nanos();
    do {
      try {
        worker.iteration().run();
        done.incrementAndGet();
      } catch (RefusedException e) {
        // No operation was sent, so there is nothing to record. Continue with the next iteration.
      }
      due = Math.max(due + worker.interval().toNanos() / intensity, ticker.nanos());
    } while (!stopped.await(due - ticker.nanos(), TimeUnit.NANOSECONDS));
    return null;
  }
}
