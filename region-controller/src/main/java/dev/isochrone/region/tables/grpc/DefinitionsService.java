package dev.isochrone.region.tables.grpc;

import dev.isochrone.api.internal.v1.BeginLoadRequest;
import dev.isochrone.api.internal.v1.ChangeTablesAnswer;
import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.CheckFenceAnswer;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.RecordLossRequest;
import dev.isochrone.api.v1.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.LoadDriver;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.TableWire;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The controllers' end of {@code isochrone.internal.v1.Definitions}. */
public record DefinitionsService(ControlPlane controlPlane, LoadDriver loads, PhysicalClock clock) {
  public void serve(Services services) {
    services.add(DefinitionsGrpc.getChangeMethod(), this::change, DefinitionsService::versions);
    services.add(
        DefinitionsGrpc.getRecordLossMethod(), this::recordLoss, DefinitionsService::versions);
    services.add(DefinitionsGrpc.getBeginLoadMethod(), this::beginLoad, LoadsService::toProto);
    services.add(
        DefinitionsGrpc.getCheckFenceMethod(),
        request ->
            loads.checkFence(
                cluster(request.getClusterId()),
                request.getTableIdList(),
                request.getHomeVersion()),
        time -> CheckFenceAnswer.getDefaultInstance());
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> recordLoss(RecordLossRequest request)
      throws RefusedException {
    return controlPlane.change(
        cluster(request.getClusterId()),
        new HomeCommand.RecordLoss(
            FieldPath.of("region").construct(() -> new Region(request.getRegion())),
            FieldPath.of("before_hlc").hlc(request.getBeforeHlc()),
            FieldPath.of("now_hlc").hlc(request.getNowHlc())));
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> change(ChangeTablesRequest request)
      throws RefusedException {
    long now =
        request.getHlc() == 0 ? HlcTimestamp.of(clock.millis(), 0).packed() : request.getHlc();
    return controlPlane.change(
        cluster(request.getClusterId()), read(request.toBuilder().setHlc(now).build()));
  }

  DefinitionCommand read(ChangeTablesRequest request) throws RefusedException {
    List<TableSpec> created = tables("created", request.getCreatedList());
    List<TableSpec> changed = tables("changed", request.getChangedList());
    HlcTimestamp at = FieldPath.of("hlc").hlc(request.getHlc());
    return FieldPath.of("request")
        .construct(
            () ->
                new DefinitionCommand(
                    request.getRequest(),
                    request.getBasis(),
                    created,
                    changed,
                    request.getDroppedList(),
                    at));
  }

  static ChangeTablesAnswer versions(GlobalDirectoryState state) {
    return ChangeTablesAnswer.newBuilder()
        .setGlobalVersion(state.version())
        .setHomeVersion(state.homes().versions().current())
        .build();
  }

  private CompletableFuture<Outcome<LoadDriver.Progress>> beginLoad(BeginLoadRequest request)
      throws RefusedException {
    var successors =
        new LoadCommand.Successors(
            request.getBasis(), tables("successor", request.getSuccessorList()));
    return loads.change(
        cluster(request.getClusterId()),
        FieldPath.of("load").construct(() -> new LoadCommand(request.getLoad(), successors)));
  }

  private List<TableSpec> tables(String field, List<Table> tables) throws RefusedException {
    int level = controlPlane.global().formatLevel();
    return FieldPath.of(field)
        .list(
            tables,
            (proto, path) -> {
              TableSpec table = TableWire.fromProto(proto).orThrow();
              return table.with(DirectoriesWire.storable(table.attributes(), level));
            });
  }

  static ClusterId cluster(String hex) throws RefusedException {
    return FieldPath.of("cluster_id").construct(() -> new ClusterId(hex));
  }
}
