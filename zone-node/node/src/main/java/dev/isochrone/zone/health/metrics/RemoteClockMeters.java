package dev.isochrone.zone.health.metrics;

import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.function.Function;

/** Exports round trips and clock offsets as metrics. */
final class RemoteClockMeters {
  private static final double NANOS_PER_SECOND = 1e9;

  private final MultiGauge roundTrips;
  private final MultiGauge offsets;
  private final MultiGauge errors;

  RemoteClockMeters(MeterRegistry registry) {
    roundTrips =
        MultiGauge.builder("isochrone_region_round_trip_seconds")
            .description("Round-trip time to the nearest measured node of a region")
            .register(registry);
    offsets =
        MultiGauge.builder("isochrone_clock_offset_seconds")
            .description("Another node's physical clock minus this node's")
            .register(registry);
    errors =
        MultiGauge.builder("isochrone_clock_offset_error_seconds")
            .description("Maximum error of the clock offset")
            .register(registry);
  }

  void update(NodeStatus status) {
    Measured measured = status.around().measured();
    roundTrips.register(
        measured.roundTrips().entrySet().stream()
            .map(trip ->
                MultiGauge.Row.of(
                    Tags.of("src", status.region().name(), "dst", trip.getKey().name()),
                    seconds(trip.getValue())))
            .toList(),
        /* overwrite= */ true);
    update(offsets, measured, Measured.Offset::ahead);
    update(errors, measured, Measured.Offset::error);
  }

  private static void update(
      MultiGauge gauge, Measured measured, Function<Measured.Offset, Duration> value) {
    gauge.register(
        measured.offsets().entrySet().stream()
            .map(peer ->
                MultiGauge.Row.of(
                    Tags.of("peer", peer.getKey().name()), seconds(value.apply(peer.getValue()))))
            .toList(),
        /* overwrite= */ true);
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / NANOS_PER_SECOND;
  }
}
