package dev.isochrone.zone.replicas.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import java.nio.ByteBuffer;

/** Finds the replica of this node that another member of its Raft group addresses. Thread-safe. */
public record GroupMembers(ClusterId cluster, NodeId self, LocalReplicas replicas) {
  private static final int UUID_BYTES = 16;

  /** The addressed replica; refused if the request is for another node, cluster or group. */
  Outcome<PartitionReplica> findReplica(CurrentTermRequest.Subject subject) {
    if (!subject.getClusterId().equals(cluster.hex()) || !subject.getToNode().equals(self.name())) {
      return Outcome.refused(
          Refusal.of(RefusalCode.WRONG_CLUSTER, "this node is " + self + " of cluster " + cluster));
    }
    return replicas
        .find(subject.getPartition())
        .filter(partitionReplica -> bytes(partitionReplica.groupId()).equals(subject.getGroupId()))
        .map(Outcome::done)
        .orElseGet(() ->
            Outcome.refused(
                Refusal.of(RefusalCode.NOT_READY, self + " does not have this replica yet")));
  }

  static ByteString bytes(GroupId group) {
    ByteBuffer bytes = ByteBuffer.allocate(UUID_BYTES);
    bytes.putLong(group.value().getMostSignificantBits());
    bytes.putLong(group.value().getLeastSignificantBits()).flip();
    return ByteString.copyFrom(bytes);
  }
}
