package dev.isochrone.region.load.grpc;

import dev.isochrone.api.internal.v1.FollowDirectoryGrpc;
import dev.isochrone.api.v1.FollowingGrpc;
import dev.isochrone.api.v1.TableAnswer;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.load.FollowRequests;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.FollowUsersWire;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.wire.traffic.CandidatesWire;

/** {@code isochrone.internal.v1.FollowDirectory}; delegates to {@link FollowRequests}. */
public record FollowDirectoryService(FollowRequests requests) {

  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    Relays.serve(
        services,
        FollowingGrpc.getSetFollowUsersMethod(),
        (cluster, request) ->
            requests.configure(
                cluster,
                request.getTableId(),
                FollowUsersWire.read(request.getFollowUsers(), FieldPath.of("follow_users"))),
        table -> TableAnswer.newBuilder().setTable(TableWire.toProto(table)).build());
    services.add(
        FollowDirectoryGrpc.getCandidatesMethod(),
        request ->
            requests.candidates(ClusterIds.read(request.getClusterId()), request.getTableId()),
        CandidatesWire::toProto);
  }
}
