package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.driver.AdvanceAnswers;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.store.record.Cursor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Delivers replicated batches from a node to the partitions of its region. Replaces {@code
 * LocalPartitionDelivery} for partitions the node leads, and {@code RemotePartitionDelivery} for
 * the others.
 */
record SimulatedDelivery(SimulatedCluster cluster, SimulatedNode node)
    implements PartitionDelivery {
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final Refusal NO_ANSWER =
      Refusal.of(RefusalCode.NO_LEADER, "the leader does not answer");

  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    SimulatedReplica simulatedReplica = node.replicas().get(partition);
    if (simulatedReplica.replica().isLeader()) {
      return deliverLocally(simulatedReplica, origin, part);
    }
    Optional<SimulatedNode> leader = simulatedReplica.replica().leader().flatMap(this::otherNode);
    return leader.isPresent()
        ? deliverRemotely(leader.get().replicas().get(partition), origin, part)
        : refused(notLeader(simulatedReplica));
  }

  /**
   * The partitions that this node leads advance in bulk, and the others as below format level 4.
   */
  @Override
  public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> partitions, List<Advance> advances) {
    List<Integer> led =
        partitions.stream()
            .filter(id -> node.replicas().get(id).replica().isReadyForWrites())
            .toList();
    PartitionDelivery queries =
        (partition, origin, part) ->
            node.isUp()
                ? deliverLocally(node.replicas().get(partition), origin, Optional.empty())
                : refused(NO_ANSWER);
    AdvanceAnswers answers = new AdvanceAnswers(advances.size());
    answers.expect(
        PartitionReplica.advance(
                led.stream().map(id -> node.replicas().get(id).replica()).toList(),
                new AdvanceCursors(node.region().layout().version(), advances))
            .thenCompose(refusal ->
                refusal
                    .<PartitionDelivery>map(why -> (partition, origin, part) -> refused(why))
                    .orElse(queries)
                    .advance(led, advances)));
    answers.expect(
        PartitionDelivery.super.advance(
            partitions.stream().filter(id -> !led.contains(id)).toList(), advances));
    return answers.whenComplete();
  }

  private Optional<SimulatedNode> otherNode(MemberId id) {
    return node.region().nodes().stream()
        .filter(other -> other.id().equals(id) && other != node)
        .findAny();
  }

  /** Calls another node of the region. The request or the answer may be lost. */
  private CompletableFuture<Outcome<Inbox.Applied>> deliverRemotely(
      SimulatedReplica simulatedReplica, OriginPartition origin, Optional<ChangeBatch> part) {
    SimulationScheduler scheduler = cluster.scheduler();
    scheduler.count("delivered to another node");
    CompletableFuture<Outcome<Inbox.Applied>> answer = new CompletableFuture<>();
    scheduler.after(TIMEOUT_MILLIS, () -> answer.complete(Outcome.refused(NO_ANSWER)));
    if (scheduler.chance(2)) {
      return answer;
    }
    int incarnation = node.incarnation();
    scheduler.after(
        scheduler.between(1, 10),
        () -> {
          if (simulatedReplica.isUp()) {
            int leaderIncarnation = simulatedReplica.node().incarnation();
            CompletableFuture<?> _ =
                deliverLocally(
                        simulatedReplica, origin, part.map(SimulatedDelivery::encodeAndDecode))
                    .thenAccept(outcome ->
                        scheduler.after(
                            scheduler.between(1, 10),
                            () -> {
                              if (node.isRunning(incarnation)
                                  && simulatedReplica.node().isRunning(leaderIncarnation)) {
                                answer.complete(outcome);
                              }
                            }));
          }
        });
    return answer;
  }

  /** Encodes and decodes the batch, as a network would. */
  private static ChangeBatch encodeAndDecode(ChangeBatch part) {
    try {
      return ChangeBatchCodec.decode(ChangeBatchCodec.encode(part));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static CompletableFuture<Outcome<Inbox.Applied>> deliverLocally(
      SimulatedReplica simulatedReplica, OriginPartition origin, Optional<ChangeBatch> part) {
    if (!simulatedReplica.replica().isLeader()) {
      return refused(notLeader(simulatedReplica));
    }
    if (!simulatedReplica.replica().isReadyForWrites()) {
      return refused(
          Refusal.of(RefusalCode.NOT_READY, "the partition's log is not initialized yet"));
    }
    if (simulatedReplica.replica().metadata().parts().departures().isSealed(origin.origin())) {
      return refused(DepartureRefusals.SEALED);
    }
    return part.map(batch ->
            simulatedReplica
                .receive(batch)
                .thenApply(outcome -> outcome.map(received -> applied(received.cursor()))))
        .orElseGet(() ->
            CompletableFuture.completedFuture(
                Outcome.done(
                    applied(
                        simulatedReplica
                            .replica()
                            .metadata()
                            .parts()
                            .cursors()
                            .getOrDefault(origin, Cursor.NONE)))));
  }

  private static Inbox.Applied applied(Cursor cursor) {
    return new Inbox.Applied(cursor.sequence(), cursor.frontier());
  }

  private static Refusal notLeader(SimulatedReplica simulatedReplica) {
    Optional<Endpoint> leader =
        simulatedReplica
            .replica()
            .leader()
            .flatMap(id ->
                simulatedReplica.partition().region().nodes().stream()
                    .filter(other -> other.id().equals(id) && other != simulatedReplica.node())
                    .findAny())
            .map(SimulatedNode::endpoint);
    return Refusal.notLeader(simulatedReplica.partition().region().peer().region(), leader);
  }

  private static CompletableFuture<Outcome<Inbox.Applied>> refused(Refusal refusal) {
    return CompletableFuture.completedFuture(Outcome.refused(refusal));
  }
}
