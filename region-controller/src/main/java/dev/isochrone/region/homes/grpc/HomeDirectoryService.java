package dev.isochrone.region.homes.grpc;

import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.HomeDirectoryGrpc;
import dev.isochrone.api.internal.v1.RecordLossRequest;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeMover;
import dev.isochrone.region.tables.grpc.DefinitionsService;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.home.HomesWire;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC service {@code isochrone.internal.v1.HomeDirectory}, and {@code Definitions.RecordLoss},
 * which also changes homes.
 */
public record HomeDirectoryService(ControlPlane controlPlane, HomeMover mover) {
  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    services.add(
        HomeDirectoryGrpc.getMoveScopeMethod(),
        request ->
            mover.move(
                ClusterIds.read(request.getClusterId()), HomesWire.fromProto(request).orThrow()),
        HomesWire::toProto);
    services.add(
        HomeDirectoryGrpc.getListScopesMethod(),
        request ->
            mover.list(
                ClusterIds.read(request.getClusterId()),
                HomesWire.optionalTable(request.getTable())),
        HomesWire::toProto);
    services.add(
        DefinitionsGrpc.getRecordLossMethod(), this::recordLoss, DefinitionsService::versions);
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> recordLoss(RecordLossRequest request)
      throws RefusedException {
    return controlPlane.change(
        ClusterIds.read(request.getClusterId()),
        new HomeCommand.RecordLoss(
            FieldPath.of("region").construct(() -> new Region(request.getRegion())),
            FieldPath.of("before_hlc").hlc(request.getBeforeHlc()),
            FieldPath.of("now_hlc").hlc(request.getNowHlc())));
  }
}
