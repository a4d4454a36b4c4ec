package dev.isochrone.zone.admin;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.wire.cluster.LeaderOrder;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Handles operator requests to transfer the leadership of partitions led by this node. Thread-safe;
 * never blocks.
 */
public record LeaderTransferHandler(
    LocalNode localNode, LocalReplicas replicas, RegionDisks disks) {

  /**
   * Transfers the leadership of a partition. Refused with {@code NOT_LEADER} or {@code NO_LEADER}
   * if this node does not lead it, and with {@code DISK_FULL} if the other node has no room.
   */
  public CompletableFuture<Outcome<LeaderOrder.Result>> handle(LeaderOrder order) {
    Optional<Refusal> refusal = validate(order);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    Optional<PartitionReplica> replica = replicas.find(order.partition());
    if (replica.filter(PartitionReplica::isLeader).isEmpty()) {
      return CompletableFuture.completedFuture(
          Outcome.refused(Refusal.notLeader(localNode.region().region(), leader(replica))));
    }
    if (disks.isFull(order.to())) {
      return CompletableFuture.completedFuture(
          Outcome.refused(
              Refusal.of(
                  RefusalCode.DISK_FULL,
                  "the disk of "
                      + order.to()
                      + " is full; free space there, or choose another node")));
    }
    CompletableFuture<Boolean> transferred =
        order.to().equals(localNode.node())
            ? CompletableFuture.completedFuture(true)
            : replica.get().transferLeadership(order.to());
    return transferred.thenApply(
        done -> Outcome.done(new LeaderOrder.Result(localNode.node(), done)));
  }

  private Optional<Refusal> validate(LeaderOrder order) {
    if (!order.region().equals(localNode.region().region())) {
      return invalid(
          "region: this node is in "
              + localNode.region().region()
              + "; send the request to a node of "
              + order.region());
    }
    Optional<PartitionEntry> partition =
        localNode.region().layout().partitions().stream()
            .filter(partitionEntry -> partitionEntry.id() == order.partition())
            .findAny();
    if (partition.isEmpty()) {
      return invalid(
          "partition: "
              + order.region()
              + " has no partition "
              + order.partition()
              + "; see 'isochrone partition list'");
    } else if (!partition.get().replicas().contains(order.to())) {
      return invalid(
          "to_node: partition "
              + order.partition()
              + " has its replicas on "
              + partition.get().replicas().stream()
                  .map(NodeId::name)
                  .collect(Collectors.joining(", ")));
    }
    return Optional.empty();
  }

  private static Optional<Refusal> invalid(String message) {
    return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }

  private Optional<Endpoint> leader(Optional<PartitionReplica> replica) {
    return replica
        .flatMap(PartitionReplica::leader)
        .flatMap(member ->
            localNode.region().nodes().values().stream()
                .filter(node -> PartitionReplica.member(node.id()).equals(member))
                .findAny())
        .map(NodeEntry::client);
  }
}
