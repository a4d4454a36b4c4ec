package dev.isochrone.zone.health.clocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.cluster.Measured;
import java.time.Duration;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

/** Measures clocks whose true offset the test knows. */
class ClockSamplesTest {
  private static final double NANOS_PER_MILLI = 1e6;

  /** A wall clock with an offset and a drift from true time. */
  private record SimulatedClock(double aheadMillis, double drift) {
    double at(long trueNanos) {
      return aheadMillis + trueNanos / NANOS_PER_MILLI * (1 + drift);
    }

    long read(long trueNanos) {
      return (long) Math.floor(at(trueNanos));
    }

    static SimulatedClock any(RandomGenerator random) {
      return new SimulatedClock(
          random.nextDouble(1e6, 1e6 + 2_000), random.nextDouble(-5e-4, 5e-4));
    }
  }

  private final long tickerBegins = -7_000_000_000L;
  private long now;

  @ForSeeds
  void offset_asymmetricDelays_errorBoundsTrueOffset(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    SimulatedClock local = SimulatedClock.any(random);
    SimulatedClock remote = SimulatedClock.any(random);
    ClockSamples samples = ClockSamples.NONE;
    for (int i = 0; i < 40; i++) {
      advance(random.nextInt(6_000));
      boolean isLost = random.nextInt(4) == 0;
      ClockSample sample = measure(local, remote, random);
      samples = isLost ? samples : samples.with(sample);
      advance(random.nextInt(100));

      assertTruth(samples, local, remote);
      assertThat(samples.latest()).hasSizeLessThanOrEqualTo(ClockSamples.SAMPLES_MAX);
    }
  }

  @ForSeeds
  void with_clockWasSet_dropsEarlierSamples(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    SimulatedClock local = SimulatedClock.any(random);
    SimulatedClock remote = SimulatedClock.any(random);
    ClockSamples samples = ClockSamples.NONE;
    for (int i = 0; i < 40; i++) {
      advance(3_000);
      if (random.nextInt(5) == 0) { // By more than the error of a measurement.
        double step = random.nextDouble(2_000, 1e7) * (random.nextBoolean() ? 1 : -1);
        boolean isLocal = random.nextBoolean();
        local = isLocal ? new SimulatedClock(local.aheadMillis() + step, local.drift()) : local;
        remote = isLocal ? remote : new SimulatedClock(remote.aheadMillis() + step, remote.drift());
      }
      samples = samples.with(measure(local, remote, random));

      assertTruth(samples, local, remote);
    }
  }

  @Test
  void with_delayedAnswer_keepsRoundTripAndOffset() {
    SimulatedClock local = new SimulatedClock(5_000, 0);
    ClockSamples samples = ClockSamples.NONE;
    for (int i = 0; i < 3; i++) {
      samples = samples.with(measure(local, local, 40, 40));
    }

    samples = samples.with(measure(local, local, 900, 40));

    assertThat(samples.roundTrip()).contains(Duration.ofMillis(80));
    assertThat(samples.offset(nanos()).map(Measured.Offset::error).orElseThrow())
        .isLessThan(Duration.ofMillis(43));
  }

  @Test
  void withoutExpired_oldSamples_areRemoved() {
    SimulatedClock local = new SimulatedClock(5_000, 0);
    ClockSamples samples = ClockSamples.NONE.with(measure(local, local, 1, 1));

    advance(ClockSamples.SAMPLE_AGE_MAX.toMillis());
    assertThat(samples.withoutExpired(nanos()).offset(nanos())).isPresent();

    advance(1);
    assertThat(samples.withoutExpired(nanos())).isEqualTo(ClockSamples.NONE);
    assertThat(ClockSamples.NONE.roundTrip()).isEmpty();
    assertThat(ClockSamples.NONE.offset(nanos())).isEmpty();
  }

  private void assertTruth(ClockSamples samples, SimulatedClock local, SimulatedClock remote) {
    samples
        .withoutExpired(nanos())
        .offset(nanos())
        .ifPresent(offset ->
            assertThat(offset.ahead().toNanos() / NANOS_PER_MILLI)
                .isBetween(
                    remote.at(now) - local.at(now) - offset.error().toNanos() / NANOS_PER_MILLI,
                    remote.at(now) - local.at(now) + offset.error().toNanos() / NANOS_PER_MILLI));
  }

  private ClockSample measure(SimulatedClock local, SimulatedClock remote, RandomGenerator random) {
    return measure(local, remote, random.nextInt(300), random.nextInt(300));
  }

  /** Measures a clock. Both ends are delayed between reading their clocks. */
  private ClockSample measure(
      SimulatedClock local, SimulatedClock remote, int outMillis, int backMillis) {
    long sentNanos = nanos();
    advance(outMillis / 10);
    ClockSample.LocalTime sent = new ClockSample.LocalTime(sentNanos, local.read(now));
    advance(outMillis - outMillis / 10);
    long received = remote.read(now);
    advance(backMillis / 10);
    long heldFrom = now;
    advance(5);
    long held = now - heldFrom;
    advance(backMillis - backMillis / 10);
    return new ClockSample(sent, new RemoteClocks.Reading(received, held), nanos());
  }

  private void advance(long millis) {
    now += Duration.ofMillis(millis).toNanos();
  }

  private long nanos() {
    return tickerBegins + now;
  }
}
