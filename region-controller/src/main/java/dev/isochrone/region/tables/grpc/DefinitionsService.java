package dev.isochrone.region.tables.grpc;

import dev.isochrone.api.internal.v1.BeginLoadRequest;
import dev.isochrone.api.internal.v1.ChangeTablesAnswer;
import dev.isochrone.api.internal.v1.ChangeTablesRequest;
import dev.isochrone.api.internal.v1.CheckFenceAnswer;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.v1.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.LoadDriver;
import dev.isochrone.region.tables.TableCheck;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.TableWire;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The controllers' end of {@code isochrone.internal.v1.Definitions}, through which the nodes carry
 * out DDL. It changes several tables at once, begins a load whose tables get new definitions (their
 * <b>successors</b>), and says whether a fence is complete.
 *
 * <p>A request's <b>basis</b> is a digest of the tables that the caller knew. A change is refused
 * if its basis is outdated.
 */
public record DefinitionsService(ControlPlane controlPlane, LoadDriver loads, PhysicalClock clock) {
  public void serve(Services services) {
    services.add(DefinitionsGrpc.getChangeMethod(), this::change, DefinitionsService::versions);
    services.add(DefinitionsGrpc.getBeginLoadMethod(), this::beginLoad, LoadsService::toProto);
    services.add(
        DefinitionsGrpc.getCheckFenceMethod(),
        request ->
            loads.checkFence(
                ClusterIds.read(request.getClusterId()),
                request.getTableIdList(),
                request.getHomeVersion()),
        time -> CheckFenceAnswer.getDefaultInstance());
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> change(ChangeTablesRequest request)
      throws RefusedException {
    // Nodes of release 0.3.0 send no time, so this controller's clock dates their changes.
    long now =
        request.getHlc() == 0 ? HlcTimestamp.of(clock.millis(), 0).packed() : request.getHlc();
    return controlPlane.change(
        ClusterIds.read(request.getClusterId()), read(request.toBuilder().setHlc(now).build()));
  }

  DefinitionCommand read(ChangeTablesRequest request) throws RefusedException {
    List<TableSpec> created = tables("created", request.getCreatedList());
    List<TableSpec> changed = tables("changed", request.getChangedList());
    HlcTimestamp at = FieldPath.of("hlc").hlc(request.getHlc());
    return FieldPath.of("request")
        .construct(() ->
            new DefinitionCommand(
                request.getRequest(),
                request.getBasis(),
                created,
                changed,
                request.getDroppedList(),
                at));
  }

  public static ChangeTablesAnswer versions(GlobalDirectoryState state) {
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
        ClusterIds.read(request.getClusterId()),
        FieldPath.of("load").construct(() -> new LoadCommand(request.getLoad(), successors)));
  }

  /** Parses table definitions, without the attributes that the format level can't store. */
  private List<TableSpec> tables(String field, List<Table> tables) throws RefusedException {
    int level = controlPlane.global().formatLevel();
    return FieldPath.of(field)
        .list(
            tables,
            (proto, path) -> {
              TableSpec table = TableWire.fromProto(proto).orThrow();
              return table.with(TableCheck.storable(table.attributes(), level));
            });
  }
}
