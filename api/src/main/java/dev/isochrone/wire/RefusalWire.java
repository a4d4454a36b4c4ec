package dev.isochrone.wire;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.Refusal.CurrentRow;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;
import java.util.Optional;

/**
 * Converts refusals to and from protobuf. Reading one never fails: a caller must learn of a refusal
 * even if the server is newer or sent invalid fields, which are ignored.
 *
 * <p>The endpoint in a refusal is always the port for clients. A server that needs the port for
 * servers looks it up in its directory by node id.
 */
public final class RefusalWire {
  private RefusalWire() {}

  /**
   * Converts the refusal of a request.
   *
   * @param requestId from the request's header; empty if it has none
   */
  public static dev.isochrone.api.v1.Refusal toProto(Refusal refusal, String requestId) {
    dev.isochrone.api.v1.Refusal.Builder proto =
        dev.isochrone.api.v1.Refusal.newBuilder()
            .setCodeValue(refusal.code().number())
            .setKindValue(refusal.kind().number())
            .setHomeEpoch(refusal.homeEpoch())
            .setRetryAfterMillis(refusal.retryAfter().toMillis())
            .setMessage(refusal.message())
            .setRequestId(requestId);
    refusal.region().ifPresent(region -> proto.setRegion(region.name()));
    refusal.endpoint().ifPresent(endpoint -> proto.setEndpoint(EndpointWire.toProto(endpoint)));
    refusal.current().ifPresent(row -> putCurrentRow(row, proto));
    return proto.build();
  }

  /** Converts the refusal of a unary call, for tools that can't read packed documents. */
  public static dev.isochrone.api.v1.Refusal withCurrentFields(Refusal refusal, String requestId) {
    dev.isochrone.api.v1.Refusal.Builder proto = toProto(refusal, requestId).toBuilder();
    refusal
        .current()
        .flatMap(CurrentRow::document)
        .ifPresent(document -> proto.setCurrentFields(DocumentWire.toFields(document).getFields()));
    return proto.build();
  }

  /**
   * Reads a refusal. A code of a newer release becomes a general code of the same kind. If the kind
   * is unknown too, it becomes {@code OUTCOME_UNKNOWN}, which promises nothing.
   */
  public static Refusal fromProto(dev.isochrone.api.v1.Refusal refusal) {
    Optional<RefusalCode> refusalCode = RefusalCode.numbered(refusal.getCodeValue());
    String message =
        refusalCode.isPresent()
            ? refusal.getMessage()
            : "refusal " + refusal.getCodeValue() + " of a newer release: " + refusal.getMessage();
    return new Refusal(
        refusalCode.orElseGet(() -> generalCode(refusal)),
        message,
        Region.isName(refusal.getRegion())
            ? Optional.of(new Region(refusal.getRegion()))
            : Optional.empty(),
        Math.max(0, refusal.getHomeEpoch()),
        retryAfter(refusal.getRetryAfterMillis()),
        endpoint(refusal),
        refusalCode.equals(Optional.of(RefusalCode.CONDITION_FAILED))
            ? current(refusal)
            : Optional.empty());
  }

  private static void putCurrentRow(CurrentRow row, dev.isochrone.api.v1.Refusal.Builder proto) {
    proto.setShowsCurrent(true);
    row.version().map(VersionWire::toProto).ifPresent(proto::setCurrentVersion);
    row.document()
        .map(DocumentWire::packStored)
        .ifPresent(packed -> proto.setCurrentRow(packed.getPacked()));
  }

  /** Reads the current row. If that fails the row is omitted; the refusal itself is still valid. */
  private static Optional<CurrentRow> current(dev.isochrone.api.v1.Refusal refusal) {
    if (!refusal.getShowsCurrent()) {
      return Optional.empty();
    }
    return FieldPath.toOutcome(() ->
            new CurrentRow(
                refusal.getCurrentVersion().isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                        VersionWire.read(
                            refusal.getCurrentVersion(), FieldPath.of("current_version"))),
                refusal.getCurrentRow().isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                        DocumentWire.shown(refusal.getCurrentRow(), FieldPath.of("current_row")))))
        .toOptional();
  }

  private static RefusalCode generalCode(dev.isochrone.api.v1.Refusal refusal) {
    return switch (refusal.getKind()) {
      case ELSEWHERE -> RefusalCode.NOT_LEADER;
      case LATER -> RefusalCode.NOT_READY;
      case READ_AGAIN -> RefusalCode.CONDITION_FAILED;
      case NEVER -> RefusalCode.INVALID_REQUEST;
      case UNKNOWN, REFUSAL_KIND_UNSPECIFIED, UNRECOGNIZED -> RefusalCode.OUTCOME_UNKNOWN;
    };
  }

  /**
   * Limits the unsigned value to the maximum of {@link Refusal}. A negative number is a very large
   * unsigned one.
   */
  private static Duration retryAfter(long millis) {
    long max = Refusal.RETRY_AFTER_MAX.toMillis();
    return Duration.ofMillis(millis < 0 ? max : Math.min(millis, max));
  }

  private static Optional<Endpoint> endpoint(dev.isochrone.api.v1.Refusal refusal) {
    return refusal.hasEndpoint()
        ? EndpointWire.fromProto(refusal.getEndpoint()).toOptional()
        : Optional.empty();
  }
}
