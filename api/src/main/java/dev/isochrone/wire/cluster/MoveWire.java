package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.Move;
import dev.isochrone.api.v1.MovesAnswer;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Converts moves of replicas to and from protobuf. */
public final class MoveWire {
  private MoveWire() {}

  public static MovesAnswer toProto(Collection<ReplicaMove> moves) {
    MovesAnswer.Builder answer = MovesAnswer.newBuilder();
    for (ReplicaMove move : moves) {
      answer
          .addMoveBuilder()
          .addAllPartition(move.partitions())
          .addAllFromNode(move.from().stream().map(NodeId::name).toList())
          .addAllToNode(move.to().stream().map(NodeId::name).toList());
    }
    return answer.build();
  }

  public static Outcome<List<ReplicaMove>> fromProto(MovesAnswer answer) {
    return FieldPath.toOutcome(
        () -> FieldPath.of("move").list(answer.getMoveList(), MoveWire::read));
  }

  private static ReplicaMove read(Move move, FieldPath path) throws RefusedException {
    return path.construct(() ->
        new ReplicaMove(
            new TreeSet<>(move.getPartitionList()),
            new TreeSet<>(move.getFromNodeList().stream().map(NodeId::new).toList()),
            new TreeSet<>(move.getToNodeList().stream().map(NodeId::new).toList())));
  }
}
