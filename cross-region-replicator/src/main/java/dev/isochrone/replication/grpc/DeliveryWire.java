package dev.isochrone.replication.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.internal.v1.DeliverAnswer;
import dev.isochrone.api.internal.v1.DeliverRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkTarget;
import java.util.Optional;

/** Converts the messages of the rpc {@code Deliver} to and from protobuf. */
final class DeliveryWire {
  /**
   * A delivery to one partition of a region.
   *
   * @param part empty to query the applied progress only
   */
  record Delivery(int partition, OriginPartition origin, Optional<ChangeBatch> part) {}

  private DeliveryWire() {}

  static DeliverRequest toProto(Delivery delivery, LinkTarget region, long layoutVersion) {
    DeliverRequest.Builder request =
        DeliverRequest.newBuilder()
            .setClusterId(region.cluster().hex())
            .setRegion(region.self().region().name())
            .setRegionOrigin(region.self().origin().number())
            .setLayoutVersion(layoutVersion)
            .setPartition(delivery.partition())
            .setOrigin(delivery.origin().origin().number())
            .setOriginPartition(delivery.origin().partition());
    delivery
        .part()
        .map(part -> UnsafeByteOperations.unsafeWrap(ChangeBatchCodec.encode(part).shared()))
        .ifPresent(request::setPart);
    return request.build();
  }

  /** Returns the validated delivery, or why this node can't accept it. */
  static Outcome<Delivery> fromProto(
      DeliverRequest request, LinkTarget linkTarget, long layoutVersion, BatchValidator validator) {
    try {
      boolean matches =
          new ClusterId(request.getClusterId()).equals(linkTarget.cluster())
              && new Region(request.getRegion()).equals(linkTarget.self().region())
              && new Origin(request.getRegionOrigin()).equals(linkTarget.self().origin());
      if (!matches) {
        return refused(RefusalCode.WRONG_CLUSTER, "this region is " + linkTarget.self());
      }
      if (request.getLayoutVersion() != layoutVersion) {
        return refused(
            RefusalCode.NOT_READY,
            "layout "
                + request.getLayoutVersion()
                + " is requested, this node uses layout "
                + layoutVersion);
      }
      OriginPartition origin =
          new OriginPartition(new Origin(request.getOrigin()), request.getOriginPartition());
      Delivery query = new Delivery(request.getPartition(), origin, Optional.empty());
      return request.getPart().isEmpty()
          ? Outcome.done(query)
          : validator
              .validate(Bytes.wrap(request.getPart().toByteArray()))
              .fold(part -> withPart(query, part), Outcome::refused);
    } catch (IllegalArgumentException e) {
      return refused(RefusalCode.INVALID_REQUEST, "invalid delivery: " + e.getMessage());
    }
  }

  private static Outcome<Delivery> withPart(Delivery query, ChangeBatch part) {
    return part.source().origin().equals(query.origin())
        ? Outcome.done(new Delivery(query.partition(), query.origin(), Optional.of(part)))
        : refused(
            RefusalCode.INVALID_REQUEST,
            "invalid delivery: the part belongs to another origin partition");
  }

  static DeliverAnswer toProto(Inbox.Applied applied) {
    return DeliverAnswer.newBuilder()
        .setAppliedSequence(applied.cursor())
        .setFrontier(applied.frontier().packed())
        .setHasRestarted(applied.hasRestarted())
        .setResolved(applied.resolved().packed())
        .build();
  }

  static Outcome<Inbox.Applied> fromProto(DeliverAnswer answer) {
    return answer.getAppliedSequence() < 0 || answer.getFrontier() < 0 || answer.getResolved() < 0
        ? refused(RefusalCode.NOT_READY, "the partition sent an invalid answer")
        : Outcome.done(
            new Inbox.Applied(answer.getAppliedSequence(), new HlcTimestamp(answer.getFrontier()))
                .withRestart(answer.getHasRestarted())
                .withResolved(new HlcTimestamp(answer.getResolved())));
  }

  private static <T> Outcome<T> refused(RefusalCode code, String message) {
    return Outcome.refused(Refusal.of(code, message));
  }
}
