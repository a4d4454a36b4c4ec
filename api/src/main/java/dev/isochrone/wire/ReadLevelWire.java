package dev.isochrone.wire;

import dev.isochrone.api.v1.Consistency;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import java.time.Duration;
import java.util.Optional;

/** Converts read levels to and from protobuf. */
public final class ReadLevelWire {
  private ReadLevelWire() {}

  public static Consistency toProto(ReadLevel level) {
    Consistency.Builder proto =
        Consistency.newBuilder()
            .setLevelValue(level.consistency().number())
            .setRegions(level.regions());
    level.stalenessMax().ifPresent(age -> proto.setStalenessMaxMillis(age.toMillis()));
    level.moment().ifPresent(moment -> proto.setAsOfHlc(moment.packed()));
    return proto.build();
  }

  /** Reads a read level; empty if the message does not specify one. */
  public static Optional<ReadLevel> read(Consistency proto, FieldPath path)
      throws RefusedException {
    FieldPath boundPath = path.field("staleness_max_millis");
    Optional<Duration> stalenessMax =
        proto.getStalenessMaxMillis() == 0
            ? Optional.empty()
            : Optional.of(boundPath.millis(proto.getStalenessMaxMillis()));
    FieldPath momentPath = path.field("as_of_hlc");
    if (proto.getLevel() == Consistency.Level.AS_OF) {
      boundPath.require(stalenessMax.isEmpty(), "only valid with bounded-staleness");
      return Optional.of(ReadLevel.asOf(momentPath.hlc(proto.getAsOfHlc())));
    }
    momentPath.require(proto.getAsOfHlc() == 0, "only valid with the level AS_OF");
    if (proto.getLevelValue() == 0) {
      boundPath.require(stalenessMax.isEmpty(), "only valid with bounded-staleness");
      return Optional.empty();
    }
    var consistency =
        path.field("level")
            .enumConstant(
                dev.isochrone.model.request.Consistency.values(),
                dev.isochrone.model.request.Consistency::number,
                proto.getLevelValue());
    if (consistency == dev.isochrone.model.request.Consistency.REGIONS) {
      boundPath.require(stalenessMax.isEmpty(), "only valid with bounded-staleness");
      return Optional.of(
          path.field("regions").construct(() -> ReadLevel.regions(proto.getRegions())));
    }
    return Optional.of(boundPath.construct(() -> new ReadLevel(consistency, stalenessMax)));
  }
}
