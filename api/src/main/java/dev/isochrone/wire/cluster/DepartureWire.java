package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.RegionDeparture;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.wire.FieldPath;
import java.util.List;
import java.util.Optional;

/** Converts departures of regions to and from protobuf. */
public final class DepartureWire {

  private DepartureWire() {}

  public static RegionDeparture toProto(Departure departure) {
    return RegionDeparture.newBuilder()
        .setRegion(departure.region().name())
        .setOrigin(departure.origin().number())
        .setStageValue(departure.stage().number())
        .setSharedUpTo(departure.sharedUpTo().packed())
        .build();
  }

  /** Reads the departures of a repeated field. */
  public static List<Departure> read(List<RegionDeparture> entries, FieldPath path)
      throws RefusedException {
    return path.list(entries, DepartureWire::departure);
  }

  private static Departure departure(RegionDeparture entry, FieldPath path)
      throws RefusedException {
    Optional<Departure.Stage> stage = Departure.Stage.numbered(entry.getStageValue());
    path.field("stage").require(stage.isPresent(), "unknown");
    return path.construct(() ->
        new Departure(
            new Region(entry.getRegion()),
            new Origin(entry.getOrigin()),
            stage.orElseThrow(),
            new HlcTimestamp(entry.getSharedUpTo())));
  }
}
