package dev.isochrone.region.tables.grpc;

import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.LoadCommand.OldTable;
import dev.isochrone.region.tables.LoadCommand.Step;
import dev.isochrone.region.tables.LoadDriver;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import io.grpc.MethodDescriptor;
import java.util.List;

/**
 * The controllers' end of {@code isochrone.v1.Loads}. A client begins a load, fills its hidden
 * tables, prepares it, which stops their writes, and then commits it. Meanwhile it renews the load,
 * or the controllers roll it back.
 */
public record LoadsService(LoadDriver driver) {
  public void serve(Services services) {
    serve(services, LoadsGrpc.getBeginMethod(), Step.BEGIN, driver::change);
    // A renewal applies no step. Its command only names the load.
    serve(services, LoadsGrpc.getRenewMethod(), Step.BEGIN, driver::renew);
    serve(services, LoadsGrpc.getPrepareMethod(), Step.PREPARE, driver::change);
    serve(services, LoadsGrpc.getCommitMethod(), Step.COMMIT, driver::commit);
    serve(services, LoadsGrpc.getRollBackMethod(), Step.ROLL_BACK, driver::change);
  }

  private static void serve(
      Services services,
      MethodDescriptor<LoadRequest, LoadAnswer> method,
      Step step,
      Relays.Handler<LoadCommand, LoadDriver.Progress> handler) {
    Relays.serve(
        services,
        method,
        (cluster, request) -> handler.handle(cluster, read(step, request)),
        LoadsService::toProto);
  }

  static LoadAnswer toProto(LoadDriver.Progress progress) {
    return LoadAnswer.newBuilder()
        .addAllHiddenTable(progress.hidden().stream().map(TableName::toString).toList())
        .setWaitsFor(progress.waitsFor())
        .setCommitted(progress.isCommitted())
        .build();
  }

  private static LoadCommand read(Step step, LoadRequest request) throws RefusedException {
    List<OldTable> tables =
        FieldPath.of("table")
            .list(
                request.getTableList(),
                (table, path) ->
                    new OldTable(
                        path.field("id").nonNegative(table.getId()),
                        path.field("name").construct(() -> TableName.parse(table.getName()))));
    return FieldPath.of("load").construct(() -> new LoadCommand(step, request.getLoad(), tables));
  }
}
