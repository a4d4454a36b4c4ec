package dev.isochrone.zone.health.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.testing.ForSeeds;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestStatsTest {
  private static final List<RequestKind> SOME =
      List.of(RequestKind.PUT, RequestKind.GET_STRONG, RequestKind.SCAN);
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  private long nanos = -5; // A ticker may start at any value.
  private int clockReads;
  private final RequestStats stats =
      new RequestStats(() -> {
        clockReads++;
        return nanos;
      });

  @Test
  void outcomes_haveUniqueIndexAndLabel() {
    assertThat(RequestOutcome.all()).hasSize(3 + RefusalCode.values().length);
    for (int i = 0; i < RequestOutcome.all().size(); i++) {
      assertThat(RequestOutcome.all().get(i).index()).isEqualTo(i);
    }
    assertThat(new HashSet<>(RequestOutcome.all().stream().map(RequestOutcome::label).toList()))
        .hasSameSizeAs(RequestOutcome.all());
    for (RefusalCode code : RefusalCode.values()) {
      assertThat(RequestOutcome.of(code)).hasToString(code.name());
    }
  }

  @Test
  void record_countsByKindAndOutcome() {
    RequestOutcome late = RequestOutcome.of(RefusalCode.DEADLINE_PASSED);

    stats.record(RequestKind.PUT, late, stats.nanos());
    stats.record(RequestKind.PUT, RequestOutcome.DONE, stats.nanos());
    stats.record(RequestKind.PUT, late, stats.nanos());

    assertThat(stats.count(RequestKind.PUT, late)).isEqualTo(2);
    assertThat(stats.count(RequestKind.PUT, RequestOutcome.DONE)).isEqualTo(1);
    assertThat(stats.count(RequestKind.PUT)).isEqualTo(3);
    assertThat(Arrays.stream(RequestKind.values()).mapToLong(stats::count).sum()).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({
    "0,0",
    "1000000,0",
    "1000001,1",
    "2000000,1",
    "5000000,2",
    "10000000,3",
    "25000000,4",
    "50000000,5",
    "100000000,6",
    "250000000,7",
    "250000001,8",
    "1000000000,8",
    "1000000001,9",
    "9000000000000,9"
  })
  void record_countsLatencyInBucket(long durationNanos, int bucket) {
    long startNanos = stats.nanos();
    nanos += durationNanos;

    stats.record(RequestKind.SCAN, RequestOutcome.DONE, startNanos);

    long[] counts = stats.latencies(RequestKind.SCAN).counts();
    assertThat(counts).hasSize(LatencyBuckets.BOUNDS_MILLIS.size() + 1);
    assertThat(counts[bucket]).isEqualTo(1);
    assertThat(LongStream.of(counts).sum()).isEqualTo(1);
    assertThat(stats.latencies(RequestKind.SCAN).totalNanos()).isEqualTo(durationNanos);
    assertThat(LongStream.of(stats.latencies(RequestKind.PUT).counts()).sum()).isZero();
  }

  @Test
  void measure_countsOutcomeOnCompletion() {
    CompletableFuture<Outcome<String>> answer = new CompletableFuture<>();
    CompletableFuture<Outcome<String>> counted =
        stats.measure(RequestKind.GET_STRONG, () -> answer);
    assertThat(stats.count(RequestKind.GET_STRONG)).isZero();

    nanos += 3 * MILLI;
    answer.complete(Outcome.done("row"));

    assertThat(counted.join()).isEqualTo(Outcome.done("row"));
    assertThat(stats.count(RequestKind.GET_STRONG, RequestOutcome.DONE)).isEqualTo(1);
    assertThat(stats.latencies(RequestKind.GET_STRONG).totalNanos()).isEqualTo(3 * MILLI);
  }

  @Test
  void measure_refusedOrFailed_countsThatOutcome() {
    Refusal refusal = Refusal.of(RefusalCode.NO_HOME, "none");
    CompletableFuture<Outcome<String>> refused =
        stats.measure(
            RequestKind.PUT, () -> CompletableFuture.completedFuture(Outcome.refused(refusal)));
    CompletableFuture<Outcome<String>> failed =
        stats.measure(
            RequestKind.PUT,
            () -> CompletableFuture.failedFuture(new IllegalStateException("planted")));

    assertThat(refused.join()).isEqualTo(Outcome.refused(refusal));
    assertThatThrownBy(failed::join).isInstanceOf(CompletionException.class);
    assertThat(stats.count(RequestKind.PUT, RequestOutcome.of(RefusalCode.NO_HOME))).isEqualTo(1);
    assertThat(stats.count(RequestKind.PUT, RequestOutcome.DEFECT)).isEqualTo(1);
  }

  @Test
  void messageStats_readsClockOncePerMessage() {
    MessageStats message = new MessageStats(stats);
    message.add(RequestKind.PUT, RequestOutcome.DONE, nanos);
    message.add(RequestKind.PUT, RequestOutcome.DONE, nanos);
    message.add(RequestKind.GET_LEASED, RequestOutcome.DONE, nanos - MILLI);
    assertThat(stats.count(RequestKind.PUT)).isZero();
    assertThat(clockReads).isZero();
    nanos += MILLI;

    message.count(Long.MAX_VALUE, (first, count, outcome, took) -> {});
    message.count(Long.MAX_VALUE, (first, count, outcome, took) -> {});

    assertThat(clockReads).isEqualTo(1);
    assertThat(stats.count(RequestKind.PUT, RequestOutcome.DONE)).isEqualTo(2);
    assertThat(stats.latencies(RequestKind.PUT).totalNanos()).isEqualTo(2 * MILLI);
    assertThat(stats.latencies(RequestKind.GET_LEASED).totalNanos()).isEqualTo(2 * MILLI);
  }

  @ForSeeds(100)
  void messageStats_countsLikeSingleRequests(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    RequestStats expected = new RequestStats(() -> nanos);
    MessageStats message = new MessageStats(stats);
    for (int sent = 0; sent < 5; sent++) {
      long sentNanos = nanos + random.nextInt(50);
      for (int i = random.nextInt(20); i > 0; i--) {
        RequestKind kind = SOME.get(random.nextInt(SOME.size()));
        RequestOutcome outcome = RequestOutcome.all().get(random.nextInt(4));
        long startNanos = nanos - random.nextInt(3);
        message.add(kind, outcome, startNanos);
        expected.record(kind, outcome, 1, sentNanos - startNanos);
      }
      nanos = sentNanos;
      message.count(Long.MAX_VALUE, (first, count, outcome, took) -> {});
    }

    for (RequestKind kind : RequestKind.values()) {
      for (RequestOutcome outcome : RequestOutcome.all()) {
        assertThat(stats.count(kind, outcome)).isEqualTo(expected.count(kind, outcome));
      }
      assertThat(stats.latencies(kind).totalNanos())
          .isEqualTo(expected.latencies(kind).totalNanos());
    }
  }
}
