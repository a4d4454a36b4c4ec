package dev.isochrone.zone.partition.homes;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Departure;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.LossRefusal;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Flushes one partition for the <b>departure</b> of regions, which leave the cluster by a planned
 * removal or because they were declared lost. It writes the departures to the partition's log, and
 * then waits until the other regions have everything that the partition has to send. The rows of a
 * departing region get their new homes only after all partitions are flushed. A flush can be
 * repeated at any time.
 *
 * @param departures all pending departures; at least one
 * @param regions all regions that store data and are not lost
 */
public record DepartureFlush(List<Departure> departures, List<Peer> regions) {

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  public DepartureFlush {
    departures = List.copyOf(departures);
    regions = List.copyOf(regions);
    if (departures.isEmpty()) {
      throw new IllegalArgumentException("a flush without a departure");
    }
  }

  /**
   * Flushes the partition that the replica leads. It writes to the log first, so that a former
   * leader can't answer from an old state. Never blocks.
   *
   * @return why the partition is not flushed yet; empty if it is
   */
  public CompletableFuture<Optional<Refusal>> run(Replica replica, TimeLimit deadline) {
    return runFrom(0, replica, deadline);
  }

  private CompletableFuture<Optional<Refusal>> runFrom(
      int index, Replica replica, TimeLimit deadline) {
    return index == departures.size()
        ? awaitPeers(replica, deadline)
        : replica
            .propose(new OwnershipCommand.Depart(departures.get(index)))
            .thenCompose(outcome ->
                outcome.fold(
                    noted -> runFrom(index + 1, replica, deadline),
                    refusal -> CompletableFuture.completedFuture(Optional.of(refusal))));
  }

  private CompletableFuture<Optional<Refusal>> awaitPeers(Replica replica, TimeLimit deadline) {
    PartitionMetadata metadata = replica.metadata();
    Origin self = metadata.identity().orElseThrow().self().origin();
    List<Peer> peers = regions.stream().filter(region -> !region.origin().equals(self)).toList();
    Optional<Refusal> unsent = checkAllInOutbox(metadata, peers);
    if (unsent.isPresent()) {
      return CompletableFuture.completedFuture(unsent);
    }
    PeerQuorum all =
        new PeerQuorum(
            peers.stream().map(Peer::origin).toList(), peers.size(), metadata.outbox().last());
    return replica
        .awaitPeers(all, deadline)
        .thenApply(reached ->
            peers.stream()
                .filter(peer -> !reached.contains(peer.origin()))
                .findFirst()
                .map(peer -> notYet(peer.region() + " has not received all its changes")));
  }

  /**
   * Refuses while it would prove nothing that the peers have acknowledged the whole outbox, because
   * they may need changes that are not in it. That is so if:
   *
   * <ul>
   *   <li>the partition has started from older disks, and lacks changes that it had already sent.
   *       That lasts until the rows are restored, or an operator accepts the loss;
   *   <li>it has given all its slots away in a merge, so that its identity is empty;
   *   <li>a departure is <b>sealed</b>, so that nothing more is taken from that region, and the
   *       partition is still <b>relaying</b>. Each region may have another part of the sealed
   *       region's last changes, so the partition goes through its rows, and puts that region's
   *       versions into its own outbox;
   *   <li>a peer still needs a copy of all rows. Either the outbox keeps no changes for that peer
   *       (it is unknown, or not {@code ACTIVE}), or the copy has begun, and not all rows are in
   *       the outbox yet.
   * </ul>
   */
  private Optional<Refusal> checkAllInOutbox(PartitionMetadata metadata, List<Peer> peers) {
    if (metadata.lineage().loss().isPresent()) {
      return metadata.lineage().loss().map(LossRefusal::of);
    }
    if (metadata.identity().orElseThrow().isEmpty()) {
      return Optional.of(notYet("it merges into another partition"));
    }
    if (departures.stream().anyMatch(Departure::isSealed)
        && metadata.parts().departures().relayed().isPresent()) {
      return Optional.of(notYet("it still sends the last changes of the lost region"));
    }
    for (Peer peer : peers) {
      PeerProgress progress = metadata.parts().peers().get(peer.origin());
      if (progress == null
          || progress.state() != PeerProgress.State.ACTIVE
          || progress.isCopying()) {
        return Optional.of(notYet(peer.region() + " still needs a copy of its rows"));
      }
    }
    return Optional.empty();
  }

  private static Refusal notYet(String why) {
    return Refusal.later(RefusalCode.NOT_READY, why, RETRY_AFTER);
  }
}
