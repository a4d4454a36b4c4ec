package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.model.access.Action.SCHEMA;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;
import static dev.isochrone.zone.grpc.Permissions.dryRun;

import dev.isochrone.api.internal.v1.CandidatesRequest;
import dev.isochrone.api.internal.v1.FollowDirectoryGrpc;
import dev.isochrone.api.internal.v1.HomeDirectoryGrpc;
import dev.isochrone.api.internal.v1.ListScopesRequest;
import dev.isochrone.api.v1.FollowingGrpc;
import dev.isochrone.api.v1.HomesGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.server.Services;
import dev.isochrone.wire.home.HomesWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import java.util.List;

/**
 * Serves the operators' calls about homes by passing them on to the controllers. {@code
 * isochrone.v1.Homes} lists and moves homes. {@code Following} sets whether a table's rows move by
 * themselves to the region that writes them, and lists the candidates for such moves.
 */
public record HomesFeature(NodeParts node) implements NodeFeature {
  @Override
  public void declare(Permissions permissions) {
    permissions.needs(HomesGrpc.getListHomesMethod(), toInspect(MONITOR));
    permissions.declare(
        HomesGrpc.getMoveHomeMethod(),
        (rows, q) ->
            toChange(OPERATE, q.getRuleHome(), "to", q.getTo(), dryRun(q.getDryRun()))
                .on(rows.tableAndHome(q.getTable(), q.getTo()))
                .withKeys(max ->
                    rows.encode(
                        q.getTable(), List.of(q.hasKey() ? q.getKey() : q.getValue()), max)));
    permissions.declare(
        FollowingGrpc.getSetFollowUsersMethod(),
        (rows, q) -> toChange(SCHEMA, q.getFollowUsers().getMode()).on(rows.table(q.getTableId())));
    permissions.needs(FollowingGrpc.getListCandidatesMethod(), toInspect(MONITOR));
  }

  @Override
  public void serve(Services clients, Services servers) {
    ClusterId cluster = node.cluster();
    Relay homes = node.relay(clients, "this cluster has no controllers, so its homes can't move");
    // The controllers get no keys of rows, so this node resolves a key to the move's scope: the
    // rows whose home changes.
    homes.translate(
        HomesGrpc.getMoveHomeMethod(),
        HomeDirectoryGrpc.getMoveScopeMethod(),
        request ->
            HomesWire.toProto(
                cluster, HomesWire.resolve(request, node.directory().get()).orThrow()));
    homes.translate(
        HomesGrpc.getListHomesMethod(),
        HomeDirectoryGrpc.getListScopesMethod(),
        request ->
            ListScopesRequest.newBuilder()
                .setClusterId(cluster.hex())
                .setTable(request.getTable())
                .build());
    Relay following =
        node.relay(
            clients, "this cluster has no controllers, so its rows can't follow their users");
    following.forward(FollowingGrpc.getSetFollowUsersMethod());
    following.translate(
        FollowingGrpc.getListCandidatesMethod(),
        FollowDirectoryGrpc.getCandidatesMethod(),
        request ->
            CandidatesRequest.newBuilder()
                .setClusterId(cluster.hex())
                .setTableId(request.getTableId())
                .build());
  }
}
