package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.TransferAnswer;
import dev.isochrone.api.v1.TransferRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;

/** Converts leadership transfers to and from protobuf. */
public final class LeaderWire {
  private LeaderWire() {}

  public static TransferRequest toProto(LeaderOrder order) {
    return TransferRequest.newBuilder()
        .setRegion(order.region().name())
        .setPartition(order.partition())
        .setToNode(order.to().name())
        .build();
  }

  public static Outcome<LeaderOrder> fromProto(TransferRequest request) {
    return FieldPath.toOutcome(() ->
        new LeaderOrder(
            FieldPath.of("region").region(request.getRegion()),
            FieldPath.of("partition").nonNegative(request.getPartition()),
            FieldPath.of("to_node").node(request.getToNode())));
  }

  public static TransferAnswer toProto(LeaderOrder.Result result) {
    return TransferAnswer.newBuilder()
        .setFromNode(result.from().name())
        .setHandedOver(result.handedOver())
        .build();
  }

  public static Outcome<LeaderOrder.Result> fromProto(TransferAnswer answer) {
    return FieldPath.toOutcome(() ->
        new LeaderOrder.Result(
            FieldPath.of("from_node").node(answer.getFromNode()), answer.getHandedOver()));
  }
}
