package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permission;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import java.util.Optional;
import java.util.function.Supplier;

/** The requests for rows: those of clients, and those that other gateways forward. */
public final class DataFeature implements NodeFeature {
  private final OperationStreams.Context context;
  private final OperationStreams streams;
  private final ScanManager scans;
  private final ScanForwarder scanForwarder;

  public DataFeature(
      NodeParts node,
      Gateway gateway,
      ScanManager scans,
      DefinedWrites defined,
      Supplier<String> requestIds) {
    String name = node.self().id().name();
    this.context =
        new OperationStreams.Context(
            gateway,
            requestIds,
            node.replicaContext().responseBatch(),
            node.ticker(),
            node.stats(),
            new SlowRequestLog(name, node.config().observability().slowRequest(), node.ticker()),
            new ClientWrites(gateway, Optional.of(defined)),
            new RowViews(node.directory(), node::formatLevel));
    this.streams = new OperationStreams(context);
    this.scans = scans;
    var self = new ForwardingGateway(node.cluster(), node.self().id(), gateway.localRegion());
    this.scanForwarder =
        new ScanForwarder(self, node.channels()::to, scans.limits(), node.ticker());
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.put(DataGrpc.getConverseMethod(), new Permission.EachOperation());
    permissions.needs(DataGrpc.getOpenSessionMethod(), Demand.KNOWN_CALLER);
    permissions.declare(DataGrpc.getGetMethod(), RowDemands::get);
    permissions.declare(DataGrpc.getScanMethod(), RowDemands::scan);
    permissions.declare(
        DataGrpc.getScanInOrderMethod(), (rows, request) -> rows.scan(request.getScan()));
    permissions.declare(DataGrpc.getPutMethod(), RowDemands::put);
    permissions.declare(DataGrpc.getMergeMethod(), RowDemands::merge);
    permissions.declare(DataGrpc.getPatchMethod(), RowDemands::patch);
    permissions.declare(DataGrpc.getDeleteMethod(), RowDemands::delete);
    permissions.declare(DataGrpc.getWriteMethod(), RowDemands::write);
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(new DataService(streams, scans, scanForwarder));
    servers.add(new ForwardingService(streams, scans, scanForwarder));
  }

  @Override
  public void closeStreams() {
    streams.close();
    scanForwarder.close();
  }
}
