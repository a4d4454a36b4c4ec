package dev.isochrone.zone.comparison.grpc;

import dev.isochrone.api.internal.v1.CopiesGrpc;
import dev.isochrone.api.internal.v1.CopySubject;
import dev.isochrone.api.internal.v1.DigestRequest;
import dev.isochrone.api.internal.v1.ListCopiesRequest;
import dev.isochrone.api.internal.v1.RestoreRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.zone.comparison.ComparisonThreads;
import dev.isochrone.zone.comparison.RowScope;
import dev.isochrone.zone.comparison.RowSource;
import dev.isochrone.zone.comparison.StoredRows;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.loss.RestorePage;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import dev.isochrone.zone.routing.LocalReplicas;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * {@code isochrone.internal.v1.Copies}: tells the home regions of rows about the copies in the
 * partitions that this node leads. It serves digests and lists for comparisons, a partition's
 * progress, and pages of rows for a home that has lost them. A request's {@code CopySubject} names
 * the partition with the copies and the home partition; it is no subject of encryption.
 */
record CopiesService(Gateway gateway, LocalReplicas replicas, ComparisonThreads threads) {

  void serve(Services servers) {
    servers.add(CopiesGrpc.getDigestMethod(), this::digest, CopiesWire::toProto);
    servers.add(CopiesGrpc.getListMethod(), this::list, CopiesWire::toProto);
    servers.add(CopiesGrpc.getProgressMethod(), this::progress, CopiesWire::toProto);
    servers.add(CopiesGrpc.getRestoreMethod(), this::restore, CopiesWire::toProto);
  }

  private CompletableFuture<Outcome<RowSource.Digests>> digest(DigestRequest request)
      throws RefusedException {
    List<StoredKeyRange> ranges = CopiesWire.ranges(request).orThrow();
    RowSource copies = copies(request.getSubject());
    return threads.read(() -> copies.digests(ranges, HlcTimestamp.MAX));
  }

  private CompletableFuture<Outcome<RowSource.RowList>> list(ListCopiesRequest request)
      throws RefusedException {
    StoredKeyRange range = CopiesWire.fromProto(request.getRange());
    RowSource copies = copies(request.getSubject());
    return threads.read(() -> copies.list(range));
  }

  private CompletableFuture<Outcome<PartitionProgress>> progress(CopySubject subject)
      throws RefusedException {
    return CompletableFuture.completedFuture(
        Outcome.done(PartitionProgress.of(leader(subject).metadata())));
  }

  private CompletableFuture<Outcome<RestorePage>> restore(RestoreRequest request)
      throws RefusedException {
    Directory directory = gateway.directory();
    RestorePage.Query query = CopiesWire.fromProto(request, directory).orThrow();
    PartitionReplica leader = leader(request.getSubject());
    // Both regions must know the same number of removed regions. Otherwise they disagree about
    // which partition is responsible for a removed region's rows. The method copies makes the same
    // check.
    if (RowScope.countRemoved(directory.departures()) != request.getSubject().getRemovedRegions()) {
      throw RowScope.CHANGING.asException();
    }
    return RestorePage.read(leader, directory, query, threads::read);
  }

  private RowSource copies(CopySubject subject) throws RefusedException {
    RowScope scope = RowScope.of(gateway.directory(), CopiesWire.origin(subject).orThrow());
    PartitionReplica leader = leader(subject);
    if (scope.removedRegions() != subject.getRemovedRegions()) {
      throw RowScope.CHANGING.asException();
    }
    return new StoredRows(leader.store(), scope);
  }

  private PartitionReplica leader(CopySubject subject) throws RefusedException {
    ClusterId cluster = gateway.directory().cluster().id();
    Region region = gateway.localRegion();
    if (!subject.getClusterId().equals(cluster.hex())
        || !subject.getRegion().equals(region.name())) {
      throw Refusal.of(
              RefusalCode.WRONG_CLUSTER, "this node is in " + region + " of cluster " + cluster)
          .asException();
    }
    return replicas
        .find(subject.getPartition())
        .filter(PartitionReplica::isReadyForWrites)
        .orElseThrow(() -> gateway.notLeader(subject.getPartition()).asException());
  }
}
