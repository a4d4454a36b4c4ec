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

/**
 * Serves {@code isochrone.internal.v1.FollowDirectory}: the controllers' side of tables whose rows
 * move to the regions that use them. It changes a table's settings for that, and lists the
 * candidates for a move. {@link FollowRequests} does the work.
 */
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
