package dev.isochrone.zone.links;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.LateChangeFinder;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Delivers incoming changes to the partitions that this node leads. Thread-safe; never blocks.
 *
 * @param layout the one by which the batches were split
 * @param leaders finds the leader of a partition that this node does not lead, if known
 */
public record LocalPartitionDelivery(
    Region region,
    Layout layout,
    Supplier<Directory> directory,
    LocalReplicas replicas,
    IntFunction<Optional<Endpoint>> leaders)
    implements PartitionDelivery {

  /** Delivers locally if this node leads the partition, otherwise through the given delivery. */
  public PartitionDelivery orElse(PartitionDelivery remote) {
    return (partition, origin, batch) ->
        replicas.findLeader(partition).isPresent()
            ? deliver(partition, origin, batch)
            : remote.deliver(partition, origin, batch);
  }

  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> batch) {
    Optional<PartitionReplica> replica = replicas.findLeader(partition);
    if (replica.isEmpty()) {
      return refused(Refusal.notLeader(region, leaders.apply(partition)));
    }
    if (replica.get().metadata().parts().departures().isSealed(origin.origin())) {
      return refused(DepartureRefusals.SEALED);
    }
    Optional<Cursor> heldUp =
        batch.isEmpty() ? findBeforeGive(replica.get(), partition, origin) : Optional.empty();
    if (heldUp.isPresent()) {
      return CompletableFuture.completedFuture(progress(replica.get(), origin, heldUp.get()));
    }
    if (!replica.get().isReadyForWrites()) {
      return refused(
          Refusal.of(RefusalCode.NOT_READY, "the new leader is not ready to accept changes yet"));
    }
    // Before a split, a part of the new layout would move the cursor past rows of the child. After
    // it, an answer to one of the old layout would let the sender forget what the child lacks.
    PartitionEntry expected = layout.partition(partition);
    if (OwnSlots.checkSame(replica.get(), expected).isPresent()) {
      return refused(OwnSlots.SPLITTING);
    }
    CompletableFuture<Outcome<Inbox.Applied>> answer =
        batch.isPresent()
            ? receive(replica.get(), batch.get())
            : CompletableFuture.completedFuture(
                progress(replica.get(), origin, cursor(replica.get(), origin)));
    return answer.thenApply(
        outcome ->
            OwnSlots.checkSame(replica.get(), expected).isPresent()
                ? Outcome.refused(OwnSlots.SPLITTING)
                : outcome);
  }

  private CompletableFuture<Outcome<Inbox.Applied>> receive(
      PartitionReplica replica, ChangeBatch batch) {
    long layoutVersion = layout.version() == 1 ? 0 : layout.version(); // For the first release.
    return new LateChangeFinder(region, directory.get())
        .classify(batch, replica.metadata())
        .map(remote -> new RowCommand.Remote(batch, remote.late(), layoutVersion))
        .fold(replica::receive, LocalPartitionDelivery::<ApplyResult.Received>refused)
        .thenApply(
            outcome ->
                outcome.map(
                    received ->
                        applied(received.cursor())
                            .withResolved(promise(replica, batch.source().origin().origin()))));
  }

  /**
   * The time up to which no failover of the sender will revert its versions here. Once the log may
   * have frozen for one, the cut may be chosen.
   */
  private HlcTimestamp promise(PartitionReplica replica, Origin sender) {
    PartitionMetadata metadata = replica.metadata();
    Directory current = directory.get();
    HomeVersions versions = current.overrides().versions();
    boolean mayBeCut =
        metadata.parts().freeze().homeVersion() > versions.current()
            || current
                .regionName(sender)
                .map(name -> versions.isForced(name, HomeVersions.FIRST))
                .orElse(true);
    return mayBeCut ? HlcTimestamp.MIN : OriginFrontier.resolved(metadata, sender);
  }

  /**
   * The cursor of a partition whose split or merge waits for other regions. It has to answer their
   * links, because their own splits can wait for this region in turn. Its rows are still those of
   * the giver, which has a replica on the same nodes.
   */
  private Optional<Cursor> findBeforeGive(
      PartitionReplica replica, int partition, OriginPartition origin) {
    for (PartitionEntry entry : layout.entries()) {
      Optional<PartitionReplica> giver =
          replicas
              .find(entry.id())
              .filter(each -> entry.id() == partition || each.splitPlan().givesTo(partition))
              .filter(PartitionReplica::isGiveHeldUp);
      if (giver.isPresent()) {
        Cursor given = cursor(giver.get(), origin);
        boolean isNew = replica.metadata().identity().isEmpty();
        return Optional.of(isNew ? given : given.lower(cursor(replica, origin)));
      }
    }
    return Optional.empty();
  }

  private static Cursor cursor(PartitionReplica replica, OriginPartition origin) {
    return replica.metadata().parts().cursors().getOrDefault(origin, Cursor.NONE);
  }

  private static Outcome<Inbox.Applied> progress(
      PartitionReplica replica, OriginPartition origin, Cursor cursor) {
    boolean hasRestarted = replica.wasOpenedAfterFrontier(origin.origin());
    return cursor.isMerged()
        ? Outcome.refused(OwnSlots.SENDER_MERGED)
        : Outcome.done(applied(cursor).withRestart(hasRestarted));
  }

  private static Inbox.Applied applied(Cursor cursor) {
    return new Inbox.Applied(cursor.sequence(), cursor.frontier());
  }

  private static <T> CompletableFuture<Outcome<T>> refused(Refusal refusal) {
    return CompletableFuture.completedFuture(Outcome.refused(refusal));
  }
}
