package dev.isochrone.wire.failover;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;

/** Converts cuts, and the answers to them, to and from protobuf. */
public final class CutWire {
  private CutWire() {}

  public static dev.isochrone.api.v1.Cut toProto(Cut cut) {
    var proto =
        dev.isochrone.api.v1.Cut.newBuilder().setRegion(cut.region().name()).setSince(cut.since());
    cut.at().ifPresent(time -> proto.setAt(time.packed()));
    cut.endedAt().ifPresent(time -> proto.setEndedAt(time.packed()));
    return proto.build();
  }

  /**
   * Converts a cut.
   *
   * @throws IllegalArgumentException it is invalid
   */
  public static Cut read(dev.isochrone.api.v1.Cut cut) {
    return new Cut(
        new Region(cut.getRegion()),
        cut.getSince(),
        cut.hasAt() ? Optional.of(new HlcTimestamp(cut.getAt())) : Optional.empty(),
        cut.hasEndedAt() ? Optional.of(new HlcTimestamp(cut.getEndedAt())) : Optional.empty());
  }

  public static dev.isochrone.api.internal.v1.CutAnswer toProto(CutAnswer answer) {
    var proto =
        dev.isochrone.api.internal.v1.CutAnswer.newBuilder().setTime(answer.time().packed());
    answer
        .slots()
        .forEach(range -> proto.addSlotsBuilder().setFirst(range.first()).setLast(range.last()));
    return proto.build();
  }

  public static Outcome<CutAnswer> fromProto(dev.isochrone.api.internal.v1.CutAnswer answer) {
    try {
      return Outcome.done(
          FieldPath.of("answer")
              .construct(() ->
                  new CutAnswer(
                      answer.getSlotsList().stream()
                          .map(range -> new SlotRange(range.getFirst(), range.getLast()))
                          .toList(),
                      new HlcTimestamp(answer.getTime()))));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }
}
