package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Converts the measurements in a node's status to and from protobuf. */
final class MeasuredWire {
  private MeasuredWire() {}

  static void put(Measured measured, StatusAnswer.Builder status) {
    measured
        .roundTrips()
        .forEach((region, trip) ->
            status.addRoundTripBuilder().setRegion(region.name()).setNanos(nanos(trip)));
    measured
        .offsets()
        .forEach((node, offset) ->
            status
                .addClockOffsetBuilder()
                .setNode(node.name())
                .setAheadNanos(nanos(offset.ahead()))
                .setErrorNanos(nanos(offset.error())));
    measured
        .apart()
        .ifPresent(localOffset ->
            status
                .getClockApartBuilder()
                .setAheadNanos(nanos(localOffset.ahead()))
                .setLastedMillis(localOffset.lasted().toMillis()));
  }

  static Measured read(StatusAnswer status) throws RefusedException {
    SortedMap<Region, Duration> trips = new TreeMap<>();
    for (StatusAnswer.RoundTrip trip : status.getRoundTripList()) {
      FieldPath path = FieldPath.of("round_trip").element(trips.size());
      trips.put(
          path.field("region").region(trip.getRegion()),
          Duration.ofNanos(path.field("nanos").nonNegative(trip.getNanos())));
    }
    SortedMap<NodeId, Measured.Offset> offsets = new TreeMap<>();
    for (StatusAnswer.ClockOffset offset : status.getClockOffsetList()) {
      FieldPath path = FieldPath.of("clock_offset").element(offsets.size());
      offsets.put(
          path.field("node").node(offset.getNode()),
          new Measured.Offset(
              Duration.ofNanos(offset.getAheadNanos()),
              Duration.ofNanos(path.field("error_nanos").nonNegative(offset.getErrorNanos()))));
    }
    return new Measured(trips, offsets, readLocalOffset(status));
  }

  private static Optional<Measured.Apart> readLocalOffset(StatusAnswer status)
      throws RefusedException {
    if (!status.hasClockApart()) {
      return Optional.empty();
    }
    StatusAnswer.ClockApart localOffset = status.getClockApart();
    return Optional.of(
        new Measured.Apart(
            Duration.ofNanos(localOffset.getAheadNanos()),
            FieldPath.of("clock_apart")
                .field("lasted_millis")
                .millis(localOffset.getLastedMillis())));
  }

  /** Converts to nanoseconds and saturates, because a clock can be wrong by centuries. */
  private static long nanos(Duration duration) {
    return TimeUnit.NANOSECONDS.convert(duration);
  }
}
