package dev.isochrone.cli.bench;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of requests in flight: a single thread sends the next request, on a random
 * row, as soon as one is answered. Benchmarks of other databases use the same kind of loop,
 * including the hand-off between threads. Each request allocates only its completion callback and
 * takes no lock.
 */
final class ClosedLoop {
  private static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  /** The significant digits with which latencies are recorded. */
  private static final int DIGITS = 3;

  private final Ticker ticker;
  private final RandomGenerator random;
  private final int rows;
  private final Duration answerMax;

  /**
   * Creates a loop that can run several times.
   *
   * @param rows number of rows; they are numbered from 0
   * @param answerMax time within which every request is answered, or the run fails
   */
  ClosedLoop(Ticker ticker, RandomGenerator random, int rows, Duration answerMax) {
    this.ticker = ticker;
    this.random = random;
    this.rows = rows;
    this.answerMax = answerMax;
  }

  /**
   * Concurrency, duration and request rate of a run.
   *
   * @param outstanding maximum number of requests in flight
   */
  record Run(int outstanding, Duration time, RequestRate rate) {}

  /**
   * Runs for the given time and until all requests are answered.
   *
   * @param progress receives the elapsed nanoseconds once a second
   */
  RunResult run(RequestFactory.Sending requests, Run params, LongConsumer progress)
      throws InterruptedException {
    Answers answers = new Answers(params.outstanding());
    long cpu = MachineCpu.micros();
    long begin = ticker.nanos();
    long end = begin + params.time().toNanos();
    long nextReport = begin;
    for (long sent = 0; ; sent++) {
      long due = params.rate().dueAfter(sent);
      await(begin + due);
      answers.permits.acquire();
      long now = ticker.nanos();
      if (now - end >= 0) {
        answers.permits.release();
        break;
      }
      if (now - nextReport >= 0) {
        progress.accept(now - begin);
        nextReport += TimeUnit.SECONDS.toNanos(1);
      }
      // With a fixed rate, latency counts from when the request was due. So a stalled server also
      // shows in the requests that could not be sent meanwhile.
      var _ =
          requests
              .send(random.nextInt(rows))
              .whenComplete(answers.callback(params.rate().isSet() ? begin + due : now));
    }
    answers.awaitAll(params.outstanding(), answerMax);
    long nanos = ticker.nanos() - begin;
    return new RunResult(
        nanos,
        answers.latencies.getIntervalHistogram(),
        MachineCpu.micros() - cpu,
        answers.rows.sum(),
        answers.refused());
  }

  private void await(long nanos) {
    for (long remaining = nanos - ticker.nanos();
        remaining > 0;
        remaining = nanos - ticker.nanos()) {
      LockSupport.parkNanos(remaining);
    }
  }

  /** Collects the answers; called on the client's threads. */
  private final class Answers {
    final Semaphore permits;
    final Recorder latencies = new Recorder(LATENCY_NANOS_MAX, DIGITS);
    final LongAdder rows = new LongAdder();
    private final ConcurrentMap<RefusalCode, LongAdder> refused = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Throwable> unexpectedFailure = new AtomicReference<>();

    Answers(int outstanding) {
      this.permits = new Semaphore(outstanding);
    }

    /** Returns the callback for a request that was sent at this time. */
    BiConsumer<Object, @Nullable Throwable> callback(long sent) {
      return (answer, failure) -> {
        if (failure == null) {
          latencies.recordValue(Math.min(ticker.nanos() - sent, LATENCY_NANOS_MAX));
          if (answer instanceof ScanWorkload.Scanned scanned) {
            rows.add(scanned.rows());
          }
        } else {
          count(failure);
        }
        permits.release();
      };
    }

    private void count(Throwable failure) {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      if (cause instanceof RefusedException refusal) {
        refused.computeIfAbsent(refusal.refusal().code(), code -> new LongAdder()).increment();
      } else {
        unexpectedFailure.compareAndSet(null, cause);
      }
    }

    void awaitAll(int outstanding, Duration max) throws InterruptedException {
      if (!permits.tryAcquire(outstanding, max.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("a request was not answered within " + max);
      }
      Throwable first = unexpectedFailure.get();
      if (first != null) {
        throw new IllegalStateException(first);
      }
    }

    SortedMap<RefusalCode, Long> refused() {
      SortedMap<RefusalCode, Long> counts = new TreeMap<>();
      refused.forEach((code, count) -> counts.put(code, count.sum()));
      return counts;
    }
  }
}
