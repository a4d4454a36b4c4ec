package dev.isochrone.chaos.sim.operator;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.RegionReceiver;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Calls the leaders of a node's region, as {@code RemotePartitionDelivery} does over gRPC. */
record RemoteDelivery(Node node, Layout layout) implements PartitionDelivery {
  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    return callLeader(partition, leader -> leader.deliver(partition, origin, part));
  }

  @Override
  public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> partitions, List<Advance> advances) {
    return callLeader(
            partitions.get(0),
            leader -> leader.advance(partitions, advances).thenApply(Outcome::done))
        .thenApply(
            outcome ->
                outcome.fold(
                    answers -> answers,
                    refusal ->
                        Collections.nCopies(
                            advances.size(), Outcome.<Inbox.Applied>refused(refusal))));
  }

  private <T> CompletableFuture<Outcome<T>> callLeader(
      int partition, Function<PartitionDelivery, CompletableFuture<Outcome<T>>> call) {
    Node leader =
        node.site()
            .findLeader(partition)
            .or(() -> node.site().findLeader(layout.partition(partition).log()))
            .orElse(node);
    return node.call(
        leader,
        () ->
            leader.ifOpen(
                () -> {
                  LocalPartitionDelivery local = leader.replicas().localDelivery();
                  return local.layout().version() == layout.version()
                      ? call.apply(local.forCalls(new RemoteDelivery(leader, local.layout())))
                      : CompletableFuture.completedFuture(
                          Outcome.<T>refused(RegionReceiver.HANDING_OVER));
                }));
  }
}
