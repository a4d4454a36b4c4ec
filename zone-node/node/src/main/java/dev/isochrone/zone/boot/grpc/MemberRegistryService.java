package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.RegisterNodeAnswer;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.server.disk.MemberDisks;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code isochrone.internal.v1.Directories.RegisterNode} in a cluster without controllers. This
 * node remembers the id of the data directory of each other node of its region. So it refuses an
 * empty data directory under a known name. It also refuses a node with another region key. All
 * other methods are unimplemented.
 */
public final class MemberRegistryService extends DirectoriesGrpc.DirectoriesImplBase {
  private final ClusterId cluster;
  private final RegionEntry region;
  private final NodeId self;
  private final MemberDisks disks;

  /** A fingerprint of the region's keys for encryption at rest, which all its nodes must share. */
  private final String keyFingerprint;

  public MemberRegistryService(
      ClusterId cluster,
      RegionEntry region,
      NodeId self,
      MemberDisks disks,
      String keyFingerprint) {
    this.cluster = cluster;
    this.region = region;
    this.self = self;
    this.disks = disks;
    this.keyFingerprint = keyFingerprint;
  }

  @Override
  public void registerNode(
      RegisterNodeRequest request, StreamObserver<RegisterNodeAnswer> observer) {
    UnaryResponses.send(
        register(request),
        observer,
        /* requestId= */ "",
        id -> RegisterNodeAnswer.newBuilder().setClusterId(id.hex()).build());
  }

  private CompletableFuture<Outcome<ClusterId>> register(RegisterNodeRequest request) {
    Optional<NodeId> node =
        region.nodes().keySet().stream()
            .filter(id -> id.name().equals(request.getNode().getId()) && !id.equals(self))
            .findAny();
    if (!request.getClusterId().equals(cluster.hex())
        || !request.getRegion().equals(region.region().name())
        || node.isEmpty()) {
      return CompletableFuture.completedFuture(
          wrong(
              "node %s of region %s in cluster %s does not know %s of region %s in cluster %s"
                  .formatted(
                      self,
                      region.region(),
                      cluster,
                      request.getNode().getId(),
                      request.getRegion(),
                      request.getClusterId())));
    } else if (!request.getKeyFingerprint().equals(keyFingerprint)) {
      return CompletableFuture.completedFuture(
          Outcome.refused(
              Refusal.of(
                  RefusalCode.INVALID_REQUEST,
                  "the nodes %s and %s don't have the same key. Give all nodes of the region copies of one file in 'security.encryption.region-keys': that of the nodes that have started with one, if any"
                      .formatted(self, node.get()))));
    } else if (request.getAcceptedDisk()) {
      // The node's data directory was accepted before, so only the keys had to be compared.
      return CompletableFuture.completedFuture(Outcome.done(cluster));
    }
    return disks
        .registerAsync(node.get(), request.getInstanceId())
        .thenApply(isKnown ->
            isKnown
                ? Outcome.done(cluster)
                : wrong(
                    "node %s knows %s with another data directory than %s, which lacks its votes and rows"
                        .formatted(self, node.get(), request.getInstanceId())));
  }

  private static Outcome<ClusterId> wrong(String message) {
    return Outcome.refused(Refusal.of(RefusalCode.WRONG_CLUSTER, message));
  }
}
