package dev.isochrone.replication.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.internal.v1.AdvanceAnswer;
import dev.isochrone.api.internal.v1.AdvanceRequest;
import dev.isochrone.api.internal.v1.DeliverAnswer;
import dev.isochrone.api.internal.v1.DeliverRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.RegionReceiver;
import dev.isochrone.wire.RefusalWire;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the messages of the rpcs {@code Deliver} and {@code Advance} to and from protobuf. With
 * them, the node that receives a link's batch from another region hands it to the partitions of its
 * own region.
 *
 * <p>{@code Deliver} brings one partition its <b>part</b>: its rows of the batch. An <b>advance</b>
 * tells many partitions at once that a batch without rows for them has passed, so that their
 * cursors move. Both are answered with the progress that the partitions have made. A request names
 * the cluster, the region and the version of its layout of partitions, and a node refuses it if its
 * own differ.
 */
final class DeliveryWire {
  /**
   * A delivery to one partition of a region.
   *
   * @param partition the receiving partition
   * @param origin the partition of the other region that has sent the changes
   * @param part empty to query the applied progress only
   */
  record Delivery(int partition, OriginPartition origin, Optional<ChangeBatch> part) {}

  private DeliveryWire() {}

  static DeliverRequest toProto(Delivery delivery, LinkTarget region, long layoutVersion) {
    DeliverRequest.Builder request =
        addressedTo(region, layoutVersion)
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
      Optional<Refusal> misaddressed = checkAddress(request, linkTarget, layoutVersion);
      if (misaddressed.isPresent()) {
        return Outcome.refused(misaddressed.get());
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

  static AdvanceRequest toRequest(
      List<Integer> partitions, List<Advance> advances, LinkTarget region, long layoutVersion) {
    ByteWriter out = new ByteWriter().varint(advances.size());
    advances.forEach(advance -> advance.write(out));
    return AdvanceRequest.newBuilder()
        .setReceiver(addressedTo(region, layoutVersion))
        .addAllPartitions(partitions)
        .setAdvances(UnsafeByteOperations.unsafeWrap(out.toArray()))
        .build();
  }

  /** Returns the validated advances, or why this node can't accept them. */
  static Outcome<List<Advance>> readAdvances(
      AdvanceRequest request, LinkTarget region, long layoutVersion, ClockSkewGuard clock) {
    try {
      byte[] bytes = request.getAdvances().toByteArray();
      List<Advance> advances = new ByteReader(bytes, 0, bytes.length).list(1, Advance::read);
      if (request.getPartitionsCount() == 0
          || advances.stream().map(advance -> advance.sender().origin()).distinct().count() != 1) {
        return refused(
            RefusalCode.INVALID_REQUEST, "advances need partitions, and exactly one origin");
      }
      return checkAddress(request.getReceiver(), region, layoutVersion)
          .or(() -> BatchValidator.tooFarAhead(clock.tooFarAheadMillis(Advance.latest(advances))))
          .map(Outcome::<List<Advance>>refused)
          .orElse(Outcome.done(advances));
    } catch (FormatException | IllegalArgumentException e) {
      return refused(RefusalCode.INVALID_REQUEST, "invalid advances: " + e.getMessage());
    }
  }

  /**
   * Builds the answer from the result of each advance. If all advances that concern the partitions
   * got the same refusal, the whole call is refused with it, so that the caller looks for the
   * leader.
   */
  static Outcome<AdvanceAnswer> toAnswer(List<Outcome<Inbox.Applied>> results) {
    Set<Outcome<Inbox.Applied>> distinct = new HashSet<>(results);
    // A neutral result belongs to an advance that concerned none of the partitions.
    distinct.remove(Outcome.done(Inbox.Applied.NEUTRAL));
    if (distinct.size() == 1
        && distinct.iterator().next() instanceof Outcome.Refused<Inbox.Applied> only) {
      return only.as();
    }
    AdvanceAnswer.Builder answer = AdvanceAnswer.newBuilder();
    for (Outcome<Inbox.Applied> outcome : results) {
      AdvanceAnswer.Result.Builder result =
          outcome.fold(
              applied ->
                  AdvanceAnswer.Result.newBuilder()
                      .setLeast(toProto(applied))
                      .setGreatestSequence(applied.greatestCursor())
                      .setGreatestFrontier(applied.greatestFrontier().packed()),
              refusal ->
                  AdvanceAnswer.Result.newBuilder().setRefused(RefusalWire.toProto(refusal, "")));
      answer.addResults(result);
    }
    return Outcome.done(answer.build());
  }

  /**
   * Reads the result of one advance. It sums up several partitions: "least" is the progress that
   * all of them have made, and "greatest" that of the partition which is furthest ahead.
   */
  static Outcome<Inbox.Applied> readResult(AdvanceAnswer.Result result) {
    return result.hasRefused()
        ? Outcome.refused(RefusalWire.fromProto(result.getRefused()))
        : fromProto(result.getLeast())
            .map(least ->
                new Inbox.Applied(
                    least.cursor(),
                    least.frontier(),
                    result.getGreatestSequence(),
                    new HlcTimestamp(result.getGreatestFrontier()),
                    least.hasRestarted(),
                    least.resolved()));
  }

  private static DeliverRequest.Builder addressedTo(LinkTarget region, long layoutVersion) {
    return DeliverRequest.newBuilder()
        .setClusterId(region.cluster().hex())
        .setRegion(region.self().region().name())
        .setRegionOrigin(region.self().origin().number())
        .setLayoutVersion(layoutVersion);
  }

  private static Optional<Refusal> checkAddress(
      DeliverRequest request, LinkTarget region, long layoutVersion) {
    Peer named = new Peer(new Region(request.getRegion()), new Origin(request.getRegionOrigin()));
    if (!new ClusterId(request.getClusterId()).equals(region.cluster())
        || !named.equals(region.self())) {
      return Optional.of(Refusal.of(RefusalCode.WRONG_CLUSTER, "this region is " + region.self()));
    }
    return request.getLayoutVersion() == layoutVersion
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RegionReceiver.HANDING_OVER.code(),
                "layout "
                    + request.getLayoutVersion()
                    + " is requested, this node uses layout "
                    + layoutVersion));
  }

  private static <T> Outcome<T> refused(RefusalCode code, String message) {
    return Outcome.refused(Refusal.of(code, message));
  }
}
