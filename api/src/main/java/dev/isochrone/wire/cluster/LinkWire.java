package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.AcceptLossAnswer;
import dev.isochrone.api.v1.AcceptLossRequest;
import dev.isochrone.api.v1.PartitionStatus;
import dev.isochrone.api.v1.PauseAnswer;
import dev.isochrone.api.v1.PauseRequest;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.ReplicaStatus.Behind;
import dev.isochrone.wire.cluster.ReplicaStatus.Link;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Converts to and from protobuf: the status of links, the requests to pause them, and the requests
 * to <b>accept a loss</b>, by which an operator lets replication continue although a region has
 * lost changes.
 */
public final class LinkWire {
  private LinkWire() {}

  static PartitionStatus.LinkStatus toProto(Link link) {
    PartitionStatus.LinkStatus.Builder proto =
        PartitionStatus.LinkStatus.newBuilder()
            .setPeerRegion(link.peer().name())
            .setStateValue(number(link.state()))
            .setWhy(link.why())
            .setAcknowledgedSequence(link.acknowledged())
            .setRowsBehind(link.behind().rows())
            .setBytesBehind(link.behind().bytes())
            .setHeldBack(link.heldBack());
    link.behind().lag().ifPresent(lag -> proto.setLagMillis(lag.toMillis()));
    link.wrongCopies().ifPresent(proto::setWrongCopies);
    return proto.build();
  }

  static Link fromProto(PartitionStatus.LinkStatus link, FieldPath path) throws RefusedException {
    Optional<Duration> lag =
        link.hasLagMillis()
            ? Optional.of(path.field("lag_millis").millis(link.getLagMillis()))
            : Optional.empty();
    Behind behind =
        path.construct(() -> new Behind(lag, link.getRowsBehind(), link.getBytesBehind()));
    Optional<Integer> wrongCopies =
        link.hasWrongCopies()
            ? Optional.of(path.field("wrong_copies").nonNegative(link.getWrongCopies()))
            : Optional.empty();
    LinkState state =
        path.field("state")
            .enumConstant(LinkState.values(), LinkWire::number, link.getStateValue());
    return path.construct(() ->
        new Link(
            new Region(link.getPeerRegion()),
            state,
            link.getWhy(),
            link.getAcknowledgedSequence(),
            behind,
            link.getHeldBack(),
            wrongCopies));
  }

  private static int number(LinkState state) {
    return switch (state) {
      case STREAMING -> 1;
      case WAITING -> 2;
      case PAUSED -> 3;
      case PARKED -> 4;
    };
  }

  public static PauseRequest toProto(LinkOrder order) {
    return PauseRequest.newBuilder()
        .setFromRegion(order.from().name())
        .setToRegion(order.to().name())
        .setPaused(order.paused())
        .build();
  }

  public static Outcome<LinkOrder> fromProto(PauseRequest request) {
    return FieldPath.toOutcome(() ->
        new LinkOrder(
            FieldPath.of("from_region").region(request.getFromRegion()),
            FieldPath.of("to_region").region(request.getToRegion()),
            request.getPaused()));
  }

  /** Converts the partitions that have logged a request to pause or resume. */
  public static PauseAnswer toProto(NavigableSet<Integer> partitions) {
    return PauseAnswer.newBuilder().addAllPartition(partitions).build();
  }

  public static Outcome<NavigableSet<Integer>> fromProto(PauseAnswer answer) {
    return Outcome.done(new TreeSet<>(answer.getPartitionList()));
  }

  public static AcceptLossRequest toProto(LossAcceptance acceptance) {
    return AcceptLossRequest.newBuilder()
        .setFromRegion(acceptance.from().name())
        .setToRegion(acceptance.to().map(Region::name).orElse(""))
        .build();
  }

  public static Outcome<LossAcceptance> fromProto(AcceptLossRequest request) {
    return FieldPath.toOutcome(() ->
        new LossAcceptance(
            FieldPath.of("from_region").region(request.getFromRegion()),
            FieldPath.of("to_region").optional(request.getToRegion(), Region::new)));
  }

  /** Converts the partitions that continue after a loss. */
  public static AcceptLossAnswer toAcceptLossAnswer(NavigableSet<Integer> partitions) {
    return AcceptLossAnswer.newBuilder().addAllPartition(partitions).build();
  }

  public static Outcome<NavigableSet<Integer>> fromProto(AcceptLossAnswer answer) {
    return Outcome.done(new TreeSet<>(answer.getPartitionList()));
  }
}
