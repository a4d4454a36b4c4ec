package dev.isochrone.zone.failover.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;
import static dev.isochrone.zone.grpc.Permissions.dryRun;
import static dev.isochrone.zone.grpc.Permissions.flag;

import dev.isochrone.api.v1.CountUnreceivedRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.api.v1.RegionsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Services;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.failover.FailoverWire;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.comparison.ComparisonThreads;
import dev.isochrone.zone.failover.RevertedCounter;
import dev.isochrone.zone.failover.UnreceivedCounter;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.replicas.ReplicaManager;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves {@code isochrone.v1.Failovers} and {@code Regions}: passes operators' orders on to the
 * controllers, and answers the controllers' calls about departing regions. It also counts the two
 * kinds of writes that a failover would lose. <b>Unreceived</b> writes have not reached the heirs,
 * and a node of the failed region counts them. <b>Reverted</b> writes have reached an heir, but are
 * later than the cut, and a node of that heir counts them.
 *
 * @param threads read the outboxes and the history
 */
public record FailoverFeature(
    NodeParts node,
    Gateway gateway,
    ReplicaManager replicas,
    ClusterView view,
    ComparisonThreads threads)
    implements NodeFeature {
  /** An operator waits for the count while a region is down. */
  private static final Duration COUNT_MAX = Duration.ofSeconds(1);

  @Override
  public void declare(Permissions permissions) {
    permissions.needs(FailoversGrpc.getCountUnreceivedMethod(), toInspect(MONITOR));
    permissions.needs(FailoversGrpc.getCountRevertedMethod(), toInspect(MONITOR));
    permissions.needs(
        FailoversGrpc.getFailOverMethod(),
        q ->
            toChange(
                OPERATE,
                q.getRegion(),
                q.getHeir(),
                flag(q.getIsolated(), "isolated"),
                flag(q.getKeepAll(), "keep-all"),
                dryRun(q.getDryRun())));
    permissions.needs(
        FailoversGrpc.getFailBackMethod(),
        q -> toChange(OPERATE, q.getRegion(), dryRun(q.getDryRun())));
    permissions.needs(
        FailoversGrpc.getLeasesMethod(),
        q ->
            q.hasSettings()
                ? toChange(OPERATE, "lease of", q.getSettings().getLengthMillis(), "ms")
                : toInspect(MONITOR));
    permissions.needs(RegionsGrpc.getListRemovalsMethod(), toInspect(MONITOR));
    permissions.needs(
        RegionsGrpc.getRemoveRegionMethod(),
        q ->
            toChange(
                OPERATE,
                q.getRegion(),
                q.getHeir(),
                flag(q.getLost(), "lost"),
                dryRun(q.getDryRun())));
  }

  @Override
  public void serve(Services clients, Services servers) {
    Relay failovers =
        node.relay(clients, "this cluster has no controllers, so its rows can't get other homes");
    failovers.forward(FailoversGrpc.getFailOverMethod());
    failovers.forward(FailoversGrpc.getFailBackMethod());
    failovers.forward(FailoversGrpc.getLeasesMethod());
    clients.add(
        FailoversGrpc.getCountUnreceivedMethod(),
        request -> threads.read(() -> count(request)),
        FailoverWire::toProto);
    clients.add(
        FailoversGrpc.getCountRevertedMethod(),
        request ->
            threads.read(() -> FailoverWire.fromProto(request).fold(this::count, Outcome::refused)),
        FailoverWire::toProto);
    Relay regions =
        node.relay(clients, "this cluster has no controllers, so its regions can't change");
    regions.forward(RegionsGrpc.getRemoveRegionMethod());
    regions.forward(RegionsGrpc.getListRemovalsMethod());
    new DeparturesService(node.region(), gateway, replicas, replicas::hasHandedOver, view)
        .serve(servers);
  }

  private Outcome<UnreceivedWrites> count(CountUnreceivedRequest request) {
    // The caller's directory is preferred, because this node's may lack the last moves.
    Outcome<Directory> homes =
        request.hasDirectory()
            ? DirectoryWire.fromProto(request.getDirectory())
            : Outcome.done(gateway.directory());
    return FailoverWire.fromProto(request)
        .fold(
            query -> homes.fold(directory -> count(query, directory), Outcome::refused),
            Outcome::refused);
  }

  private Outcome<UnreceivedWrites> count(UnreceivedQuery query, Directory directory) {
    Optional<PartitionReplica> replica = replicas.findReadable(query.partition());
    if (replica.isEmpty()) {
      return noReplica(query.partition(), gateway.localRegion());
    } else if (directory.region(gateway.localRegion()).isEmpty()) {
      return noRegion(gateway.localRegion());
    }
    return Outcome.done(
        UnreceivedCounter.count(
            gateway.localRegion(),
            directory,
            replica.get(),
            query.heirs(),
            TimeLimit.in(COUNT_MAX, gateway.ticker())));
  }

  private Outcome<RevertedWrites> count(RevertedQuery query) {
    Directory directory = gateway.directory();
    Optional<RegionEntry> failed = directory.region(query.cut().region());
    Optional<PartitionReplica> replica = replicas.findReadable(query.partition());
    if (replica.isEmpty() || !query.heir().equals(gateway.localRegion())) {
      return noReplica(query.partition(), query.heir());
    } else if (failed.isEmpty()) {
      return noRegion(query.cut().region());
    }
    TimeLimit limit = TimeLimit.in(COUNT_MAX, gateway.ticker());
    return Outcome.done(
        new RevertedCounter(directory, failed.get(), replica.get(), query, limit).count());
  }

  private static <T> Outcome<T> noReplica(int partition, Region region) {
    return Outcome.refused(
        Refusal.of(
            RefusalCode.INVALID_REQUEST,
            "this node has no replica of partition " + partition + " of " + region));
  }

  private static <T> Outcome<T> noRegion(Region region) {
    return Outcome.refused(
        Refusal.of(RefusalCode.INVALID_REQUEST, "the directory has no region " + region));
  }
}
