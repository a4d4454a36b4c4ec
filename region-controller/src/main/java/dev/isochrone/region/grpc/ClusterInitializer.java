package dev.isochrone.region.grpc;

import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.InitRequest;
import dev.isochrone.api.internal.v1.JoinRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.api.v1.LeasesRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.failover.LeaseState;
import dev.isochrone.wire.failover.LeaseWire;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the controllers to create the cluster. Thread-safe; never blocks.
 *
 * @param voters controllers that vote in the global directory
 */
public record ClusterInitializer(ControllerClient voters) {
  /**
   * Checks that a controller has the directory of a cluster that was created before. The outcome is
   * true or a refusal, never false.
   */
  public CompletableFuture<Outcome<Boolean>> findCluster() {
    return voters
        .callAny(DirectoriesGrpc.getFetchMethod(), FetchRequest.getDefaultInstance())
        .thenApply(outcome -> outcome.map(answer -> true));
  }

  /**
   * Adds a region to the cluster. Idempotent; refused if a different region has this name. After a
   * refusal that is not final the call may be repeated.
   */
  public CompletableFuture<Outcome<Void>> addRegion(RegionSpec spec) {
    return then(
        voters.callAny(DirectoriesGrpc.getFetchMethod(), FetchRequest.getDefaultInstance()),
        answer -> join(answer.getDirectory().getClusterId(), spec));
  }

  private CompletableFuture<Outcome<Void>> join(String cluster, RegionSpec spec) {
    return voters
        .callLeader(
            DirectoriesGrpc.getJoinMethod(),
            JoinRequest.newBuilder()
                .setClusterId(cluster)
                .setRegion(DirectoriesWire.toProto(spec))
                .build())
        .thenApply(outcome -> outcome.map(answer -> null));
  }

  /** Sets region leases, also before any node runs. Idempotent. */
  public CompletableFuture<Outcome<LeaseState>> setLeases(
      ClusterId cluster, LeasePolicy.Settings settings) {
    LeasesRequest request =
        LeasesRequest.newBuilder().setSettings(LeaseWire.toProto(settings)).build();
    return voters
        .callLeader(
            Relays.methodFor(FailoversGrpc.getLeasesMethod()), Relays.wrap(cluster, request))
        .thenApply(outcome -> outcome.flatMap(LeaseWire::fromProto));
  }

  /**
   * Creates the cluster if it does not exist yet, and returns its id. Refused with {@code
   * WRONG_CLUSTER} if another cluster exists. After any other refusal the call may be repeated.
   */
  public CompletableFuture<Outcome<ClusterId>> createCluster(
      String name, List<RegionSpec> regions) {
    InitRequest.Builder request = InitRequest.newBuilder().setClusterName(name);
    regions.forEach(spec -> request.addRegion(DirectoriesWire.toProto(spec)));
    return voters
        .callLeader(DirectoriesGrpc.getInitMethod(), request.build())
        .thenApply(outcome ->
            outcome.flatMap(
                answer -> FieldPath.toOutcome(() -> ClusterIds.read(answer.getClusterId()))));
  }
}
