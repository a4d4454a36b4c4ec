package dev.isochrone.region.relocation.grpc;

import dev.isochrone.api.internal.v1.HomeDirectoryGrpc;
import dev.isochrone.api.v1.RelocationsGrpc;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.relocation.RelocationDriver;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.relocation.RelocationWire;

/** The controllers' end of {@code isochrone.v1.Relocations}. */
public record RelocationsService(RelocationDriver driver) {
  public void serve(Services services) {
    services.add(
        HomeDirectoryGrpc.getRelocateMethod(),
        request ->
            driver.begin(
                ClusterIds.read(request.getClusterId()),
                RelocationWire.read(request),
                request.getRequest().getDryRun()),
        RelocationWire::toProto);
    Relays.serve(
        services,
        RelocationsGrpc.getShowMethod(),
        (cluster, request) -> driver.status(cluster),
        RelocationWire::toProto);
    Relays.serve(
        services,
        RelocationsGrpc.getCancelMethod(),
        (cluster, request) -> driver.cancel(cluster, request.getId()),
        RelocationWire::toProto);
  }
}
