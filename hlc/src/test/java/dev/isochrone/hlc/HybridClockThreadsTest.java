package dev.isochrone.hlc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many threads use one clock while its wall clock jitters. */
class HybridClockThreadsTest {
  private static final int THREADS = 8;

  private final AtomicLong wallClockReads = new AtomicLong();
  private final HybridClock clock =
      HybridClock.unbounded(
          () -> 1_000_000 + wallClockReads.getAndIncrement() % 3, Duration.ofMillis(500));
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final CyclicBarrier start = new CyclicBarrier(THREADS);

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Test
  void tick_eightThreads_ascendsPerThreadAndNeverRepeats() throws Exception {
    int each = 125_000;

    List<long[]> all =
        runInAllThreads(() -> {
          long[] readings = new long[each];
          for (int i = 0; i < each; i++) {
            readings[i] = ((TickResult.Issued) clock.tick()).reading().at().packed();
          }
          return readings;
        });

    for (long[] readings : all) {
      assertStrictlyAscending(readings);
    }
    long[] allReadings = all.stream().flatMapToLong(LongStream::of).sorted().toArray();
    assertThat(allReadings).hasSize(THREADS * each);
    assertStrictlyAscending(allReadings);
  }

  @Test
  void tickAndIssueAfter_eightThreads_neverShareATimestamp() throws Exception {
    int rounds = 20_000;
    int timestampCount = 3;

    List<long[]> all =
        runInAllThreads(() -> {
          long[] timestamps = new long[rounds * (timestampCount + 1)];
          int n = 0;
          for (int i = 0; i < rounds; i++) {
            HlcTimestamp floor = clock.latest();
            HlcTimestamp first = clock.issueAfter(floor, timestampCount);
            assertThat(first.isAfter(floor)).isTrue();
            for (int t = 0; t < timestampCount; t++) {
              timestamps[n++] = first.plus(t).packed();
            }
            clock.ratchet(first.plus(2));
            timestamps[n++] = ((TickResult.Issued) clock.tick()).reading().at().packed();
          }
          return timestamps;
        });

    for (long[] timestamps : all) {
      assertStrictlyAscending(timestamps);
    }
    assertStrictlyAscending(all.stream().flatMapToLong(LongStream::of).sorted().toArray());
  }

  private List<long[]> runInAllThreads(Callable<long[]> work) throws Exception {
    List<Future<long[]>> running = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      running.add(
          threads.submit(() -> {
            start.await(60, TimeUnit.SECONDS);
            return work.call();
          }));
    }
    List<long[]> results = new ArrayList<>();
    for (Future<long[]> future : running) {
      results.add(future.get(60, TimeUnit.SECONDS));
    }
    return results;
  }

  private static void assertStrictlyAscending(long[] values) {
    for (int i = 1; i < values.length; i++) {
      if (values[i] <= values[i - 1]) {
        throw new AssertionError(values[i] + " after " + values[i - 1] + " at " + i);
      }
    }
  }
}
