package dev.isochrone.chaos.sim;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.zone.partition.homes.DepartureRelay;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The links of a replica to all peer regions, which exist only while it leads. Replaces {@code
 * PartitionLinks} and {@code LinkSet}, which use threads.
 */
final class SimulatedLinks implements PartitionReplica.Listener {
  private final SimulatedCluster cluster;
  private final SimulatedReplica simulatedReplica;
  private final PartitionReplica replica;
  private final LinkedOutbox outbox;
  private final DepartureRelay relay;
  private List<SimulatedLink> running = List.of();
  private CompletableFuture<?> copyStep = CompletableFuture.completedFuture(null);

  SimulatedLinks(
      SimulatedCluster cluster, SimulatedReplica simulatedReplica, PartitionReplica replica) {
    this.cluster = cluster;
    this.simulatedReplica = simulatedReplica;
    this.replica = replica;
    this.outbox = new LinkedOutbox(replica, () -> true, Optional::empty);
    this.relay = new DepartureRelay(replica);
  }

  @Override
  public void onAnnounced() {
    running.forEach(SimulatedLink::onOutboxAdvanced);
  }

  @Override
  public void onLeadershipChange(boolean isLeader) {
    running.forEach(SimulatedLink::stop);
    running = List.of();
    if (isLeader) {
      cluster.scheduler().count("led");
      List<SimulatedLink> started = new ArrayList<>();
      for (SimulatedRegion peer : peers()) {
        started.add(
            new SimulatedLink(cluster, this, peer, simulatedReplica.node().clock().now().packed()));
      }
      running = started;
      running.forEach(SimulatedLink::start);
    }
  }

  /**
   * Proposes acknowledgements that the log does not contain yet, and applies pauses that an
   * operator requested.
   */
  void tick() {
    if (replica.isLeader()
        && !running.stream().map(SimulatedLink::peerRegion).toList().equals(peers())) {
      onLeadershipChange(true);
    }
    cluster.mutationPoints().prepare(relay);
    if (copyStep.isDone()) {
      cluster
          .mutationPoints()
          .relay(relay, replica)
          .ifPresent(step -> {
            cluster.scheduler().count("relayed rows");
            copyStep = step;
          });
    }
    for (SimulatedLink link : running) {
      applyPause(link);
      PeerProgress peerProgress = replica.metadata().parts().peers().get(link.peer().origin());
      if (peerProgress != null
          && !isSealed(link.peer().origin())
          && link.acknowledged() > peerProgress.acknowledged()) {
        replica.recordAck(link.peer().origin(), link.acknowledged());
      }
      if (copyStep.isDone()) {
        link.copier()
            .next()
            .ifPresent(step -> {
              cluster.scheduler().count("copied rows");
              copyStep = step;
            });
      }
    }
  }

  private List<SimulatedRegion> peers() {
    return simulatedReplica.node().directory().peersOf(simulatedReplica.partition().region());
  }

  private boolean isSealed(Origin peer) {
    return replica.metadata().parts().departures().isSealed(peer);
  }

  /** Gives up the changes that a peer lacks, as if they were too many. */
  void dropChanges(Origin peer) {
    outbox.dropChanges(peer);
  }

  boolean isPaused(Origin peer) {
    PeerProgress peerProgress = replica.metadata().parts().peers().get(peer);
    return isSealed(peer) || (peerProgress != null && peerProgress.paused());
  }

  /** Proposes a change of the operator's pause request. It takes effect once it is in the log. */
  private void applyPause(SimulatedLink link) {
    Origin peer = link.peer().origin();
    boolean isRequested =
        cluster.wan().isPaused(simulatedReplica.partition().region(), link.peerRegion());
    if (!isSealed(peer) && isPaused(peer) != isRequested) {
      var _ = replica.propose(new OutboxCommand.Pause(peer, isRequested)).isDone();
    }
    link.setPaused(isPaused(peer));
  }

  SimulatedReplica simulatedReplica() {
    return simulatedReplica;
  }

  PartitionReplica replica() {
    return replica;
  }

  LinkedOutbox outbox() {
    return outbox;
  }

  /** Returns the sequence up to which every peer has applied the outbox. */
  long acknowledgedByAll() {
    return running.stream().mapToLong(SimulatedLink::settled).min().orElse(0);
  }

  LinkSource source() {
    SimulatedPartition partition = simulatedReplica.partition();
    return new LinkSource(
        SimulatedCluster.CLUSTER,
        partition.region().peer().region(),
        new ChangeBatch.Source(
            partition.self(),
            partition.identity().layoutVersion(),
            partition.region().partitions().size()),
        FeatureLevels.SUPPORTED);
  }
}
