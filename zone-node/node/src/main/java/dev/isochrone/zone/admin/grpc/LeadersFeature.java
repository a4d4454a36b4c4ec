package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;

import dev.isochrone.api.v1.LeadersGrpc;
import dev.isochrone.server.Services;
import dev.isochrone.wire.cluster.LeaderWire;
import dev.isochrone.zone.admin.LeaderTransferHandler;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.grpc.Permissions;
import java.util.List;

/**
 * {@code isochrone.v1.Leaders}: transfers the leadership of partitions, for operators and
 * controllers.
 */
public record LeadersFeature(LeaderTransferHandler handler) implements NodeFeature {
  @Override
  public void declare(Permissions permissions) {
    // A transfer can rescue a node whose disk fails, so it runs even if the audit log can't be
    // written.
    permissions.rescue(
        LeadersGrpc.getTransferMethod(),
        q -> toChange(OPERATE, q.getRegion(), "partition", q.getPartition(), "to", q.getToNode()));
  }

  @Override
  public void serve(Services clients, Services servers) {
    for (Services port : List.of(clients, servers)) {
      port.add(
          LeadersGrpc.getTransferMethod(),
          request -> handler.handle(LeaderWire.fromProto(request).orThrow()),
          LeaderWire::toProto);
    }
  }
}
