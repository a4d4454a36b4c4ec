package dev.isochrone.zone.failover.grpc;

import dev.isochrone.api.internal.v1.DeparturesGrpc;
import dev.isochrone.api.internal.v1.FlushAnswer;
import dev.isochrone.api.internal.v1.FlushRequest;
import dev.isochrone.api.internal.v1.SurveyRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.replication.Peer;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.DepartureWire;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.StatusWire;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.homes.DepartureFlush;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * {@code isochrone.internal.v1.Departures}: answers the controller that removes a region. A
 * <b>survey</b> returns this node's status. A <b>flush</b> makes a partition log the pending
 * departures, and waits until the other regions have everything that the partition has to send.
 *
 * @param hasHandedOver whether a partition has put into its outbox all rows that new holders must
 *     get because of these departures
 */
record DeparturesService(
    RegionEntry region,
    Gateway gateway,
    LocalReplicas replicas,
    BiPredicate<Integer, List<Departure>> hasHandedOver,
    ClusterView view) {
  /** Below the controller's timeout, so that it learns what a flush waits for. */
  private static final Duration FLUSH_MAX = Duration.ofSeconds(3);

  private static final Refusal HANDING_OVER =
      Refusal.later(
          RefusalCode.NOT_READY,
          "it still sends rows to regions that get a copy of them",
          Duration.ofMillis(100));

  private static final Refusal SPLIT =
      Refusal.later(RefusalCode.NOT_READY, "it was split meanwhile", Duration.ofMillis(100));

  void serve(Services servers) {
    servers.add(DeparturesGrpc.getSurveyMethod(), this::survey, StatusWire::toProto);
    servers.add(
        DeparturesGrpc.getFlushMethod(),
        request -> flush(request).thenApply(Outcome::done),
        problem ->
            FlushAnswer.newBuilder()
                .setFlushed(problem.isEmpty())
                .setReason(problem.map(Refusal::message).orElse(""))
                .build());
  }

  private CompletableFuture<Outcome<NodeStatus>> survey(SurveyRequest request) {
    return CompletableFuture.completedFuture(
        isOwnCluster(request.getClusterId())
            ? Outcome.done(request.getIsSample() ? view.sampleStatus() : view.status())
            : Outcome.refused(wrongNode()));
  }

  /**
   * Flushes a partition; the result is empty on success. If the request asks for it, refuses until
   * the rows for new holders are in the outbox, so that the flush covers them too.
   */
  private CompletableFuture<Optional<Refusal>> flush(FlushRequest request) throws RefusedException {
    DepartureFlush flush = read(request);
    PartitionReplica leader = findLeader(request);
    // The request says how many partitions the controller flushes in this region; 0 means unknown.
    // If this partition knows of more, it has been split, and the controller does not know of that
    // yet. Refuse, so that the controller later flushes the new partition too.
    if (request.getPartitions() > 0
        && leader.metadata().parts().split().partitions() > request.getPartitions()) {
      return CompletableFuture.completedFuture(Optional.of(SPLIT));
    }
    return request.getHandsOver() && !hasHandedOver.test(request.getPartition(), flush.departures())
        ? CompletableFuture.completedFuture(Optional.of(HANDING_OVER))
        : flush.run(leader, TimeLimit.in(FLUSH_MAX, gateway.ticker()));
  }

  private PartitionReplica findLeader(FlushRequest request) throws RefusedException {
    if (!isOwnCluster(request.getClusterId()) || request.getOrigin() != region.origin().number()) {
      throw wrongNode().asException();
    }
    int partition = request.getPartition();
    Layout layout = gateway.directory().region(region.region()).orElse(region).layout();
    FieldPath.of("partition").require(layout.contains(partition), "unknown");
    return replicas
        .findLeader(partition)
        .orElseThrow(() -> gateway.notLeaderForServers(partition).asException());
  }

  private static DepartureFlush read(FlushRequest request) throws RefusedException {
    FieldPath path = FieldPath.of("departure");
    List<Departure> departures = DepartureWire.read(request.getDepartureList(), path);
    List<Peer> regions =
        FieldPath.of("regions")
            .construct(() ->
                request.getRegionsMap().entrySet().stream()
                    .map(each -> new Peer(new Region(each.getKey()), new Origin(each.getValue())))
                    .toList());
    return path.construct(() -> new DepartureFlush(departures, regions));
  }

  private boolean isOwnCluster(String id) {
    return gateway.directory().cluster().id().hex().equals(id);
  }

  private Refusal wrongNode() {
    return Refusal.of(
        RefusalCode.WRONG_CLUSTER,
        "this node is in " + region.region() + " of cluster " + gateway.directory().cluster().id());
  }
}
