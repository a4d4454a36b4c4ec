package dev.isochrone.wire.comparison;

import dev.isochrone.api.v1.CompareAnswer;
import dev.isochrone.api.v1.CompareRequest;
import dev.isochrone.api.v1.ResendRequest;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import java.util.List;

/**
 * Converts the messages that compare a partition's rows with their copies in another region, and
 * the request to send a row again, to and from protobuf. An answer is <b>starved</b> if the copies
 * can't be compared, because their region has not received the latest changes.
 */
public final class ComparisonWire {
  private ComparisonWire() {}

  public static CompareRequest toProto(ComparisonQuery query) {
    return CompareRequest.newBuilder()
        .setHomeRegion(query.home().name())
        .setPartition(query.partition())
        .setCopyRegion(query.copy().name())
        .setPage(ProtoBytes.toProto(query.page()))
        .build();
  }

  public static Outcome<ComparisonQuery> fromProto(CompareRequest request) {
    return FieldPath.toOutcome(() ->
        new ComparisonQuery(
            FieldPath.of("home_region").region(request.getHomeRegion()),
            FieldPath.of("partition").nonNegative(request.getPartition()),
            FieldPath.of("copy_region").region(request.getCopyRegion()),
            ProtoBytes.fromProto(request.getPage())));
  }

  public static CompareAnswer toProto(ComparedRows compared) {
    CompareAnswer.Builder proto =
        CompareAnswer.newBuilder()
            .setStarved(compared.starved())
            .setRows(compared.rows())
            .setNextPage(ProtoBytes.toProto(compared.next()));
    for (RowDifference difference : compared.differences()) {
      proto.addDifference(
          dev.isochrone.api.v1.RowDifference.newBuilder()
              .setKey(ProtoBytes.toProto(difference.key().bytes()))
              .setKindValue(difference.kind().number()));
    }
    return proto.build();
  }

  public static Outcome<ComparedRows> fromProto(CompareAnswer answer) {
    return FieldPath.toOutcome(() -> {
      List<RowDifference> differences =
          FieldPath.of("difference").list(answer.getDifferenceList(), ComparisonWire::difference);
      return new ComparedRows(
          answer.getStarved(),
          FieldPath.of("rows").nonNegative(answer.getRows()),
          differences,
          ProtoBytes.fromProto(answer.getNextPage()));
    });
  }

  private static RowDifference difference(
      dev.isochrone.api.v1.RowDifference difference, FieldPath path) throws RefusedException {
    RowDifference.Kind kind =
        path.field("kind")
            .enumConstant(
                RowDifference.Kind.values(), RowDifference.Kind::number, difference.getKindValue());
    return new RowDifference(
        key(ProtoBytes.fromProto(difference.getKey()), path.field("key")), kind);
  }

  public static ResendRequest toResendRequest(StoredKey key) {
    return ResendRequest.newBuilder().setKey(ProtoBytes.toProto(key.bytes())).build();
  }

  public static Outcome<StoredKey> keyOf(ResendRequest request) {
    return FieldPath.toOutcome(
        () -> key(ProtoBytes.fromProto(request.getKey()), FieldPath.of("key")));
  }

  private static StoredKey key(Bytes bytes, FieldPath path) throws RefusedException {
    try {
      return StoredKey.decode(bytes);
    } catch (FormatException e) {
      throw path.refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }
}
