package dev.isochrone.zone.health.clocks;

import java.time.Duration;

/**
 * One clock reading from another node, with round-trip time and error bound. Each node reads its
 * wall clock once and measures elapsed time with its monotonic clock.
 *
 * <p>The other clock was read at some time between request and answer. So the true offset differs
 * from {@link #offset} by at most {@link #errorAt}, even if the delays in the two directions
 * differ.
 *
 * @param sent when the request was sent
 * @param reading the answer
 * @param receivedNanos the monotonic time of this node when the answer arrived
 */
record ClockSample(LocalTime sent, RemoteClocks.Reading reading, long receivedNanos) {
  /** Both clocks are read in whole milliseconds. */
  private static final Duration RESOLUTION = Duration.ofMillis(1);

  /** Two clocks that are being slewed drift apart by at most one thousandth of the elapsed time. */
  private static final long DRIFT_DIVISOR = 1_000;

  /**
   * Monotonic and wall-clock time of this node, read together.
   *
   * @param nanos the monotonic time; read first, so that a delay between the reads counts as
   *     round-trip time instead of causing a hidden error
   * @param millis the wall-clock time
   */
  record LocalTime(long nanos, long millis) {}

  /** The time on the network: the whole exchange, less the time that the other node took. */
  Duration roundTrip() {
    return Duration.ofNanos(Math.max(0, receivedNanos - sent.nanos() - reading.heldNanos()));
  }

  /**
   * The offset of the other clock, assuming equal delays in both directions; positive if it is
   * ahead.
   */
  Duration offset() {
    return Duration.ofMillis(reading.millis() - sent.millis()).minus(roundTrip().dividedBy(2));
  }

  /** The maximum error of the offset at the given time. */
  Duration errorAt(long nowNanos) {
    Duration age = Duration.ofNanos(Math.max(0, nowNanos - sent.nanos()));
    return roundTrip().dividedBy(2).plus(RESOLUTION).plus(age.dividedBy(DRIFT_DIVISOR));
  }

  /**
   * Whether this node's wall clock was set between this sample and now.
   *
   * @param stepMax by how much the elapsed wall-clock time may differ from the monotonic one
   *     without counting as a step of the clock
   */
  boolean isBeforeStep(LocalTime now, Duration stepMax) {
    Duration elapsed = Duration.ofNanos(now.nanos() - sent.nanos());
    Duration elapsedOnWall = Duration.ofMillis(now.millis() - sent.millis());
    return elapsedOnWall.minus(elapsed).abs().compareTo(stepMax) > 0;
  }

  /** Whether one of the clocks must have been set between this sample and a later one. */
  boolean contradicts(ClockSample later) {
    long atNanos = later.receivedNanos();
    Duration difference = offset().minus(later.offset()).abs();
    return difference.compareTo(errorAt(atNanos).plus(later.errorAt(atNanos))) > 0;
  }
}
