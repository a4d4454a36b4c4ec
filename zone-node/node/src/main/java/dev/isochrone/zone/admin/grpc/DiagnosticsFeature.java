package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;

import dev.isochrone.api.v1.ServersGrpc;
import dev.isochrone.server.Services;
import dev.isochrone.server.diagnostics.DiagnosticText;
import dev.isochrone.server.diagnostics.ServerDiagnostics;
import dev.isochrone.server.diagnostics.ServersService;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.health.metrics.NodeMetrics;
import java.util.List;

/**
 * {@code isochrone.v1.Servers}: log levels and diagnostic files of this node and its controllers.
 */
public final class DiagnosticsFeature implements NodeFeature {
  private final ServersService service;

  public DiagnosticsFeature(NodeParts node, ClusterView view, NodeMetrics metrics) {
    ServerDiagnostics diagnostics =
        new ServerDiagnostics(
            node.self().id().name(),
            node.self().internal().address(),
            node.config().observability().process(),
            List.of(
                new ServerDiagnostics.DiagnosticSource(
                    "directory.txt", () -> DiagnosticText.of(node.directory().get())),
                new ServerDiagnostics.DiagnosticSource(
                    "status.txt", () -> DiagnosticText.of(view.status())),
                new ServerDiagnostics.DiagnosticSource(
                    "metrics.txt", () -> metrics.metrics().text())));
    this.service = new ServersService(diagnostics, node.controllers());
  }

  @Override
  public void declare(Permissions permissions) {
    // `rescue` lets a call run even if a failing disk keeps the audit log from being written.
    permissions.rescue(
        ServersGrpc.getSetLogLevelMethod(),
        q -> toChange(OPERATE, q.getServer(), q.getLogger(), q.getLevel()));
    permissions.rescue(ServersGrpc.getCollectMethod(), q -> toChange(OPERATE, q.getServer()));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(service);
  }

  @Override
  public void close() {
    service.close();
  }
}
