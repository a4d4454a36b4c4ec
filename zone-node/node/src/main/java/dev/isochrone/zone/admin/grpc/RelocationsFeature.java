package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.model.access.Action.SCHEMA;

import dev.isochrone.api.internal.v1.FindFrozenAnswer;
import dev.isochrone.api.internal.v1.FindFrozenRequest;
import dev.isochrone.api.internal.v1.FreezesGrpc;
import dev.isochrone.api.internal.v1.HomeDirectoryGrpc;
import dev.isochrone.api.internal.v1.RelocateScopesRequest;
import dev.isochrone.api.v1.MoveHomeRequest;
import dev.isochrone.api.v1.RelocateRequest;
import dev.isochrone.api.v1.RelocationsGrpc;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.relocation.RelocationOrder;
import dev.isochrone.wire.relocation.RelocationWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.grpc.RowDemands;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Serves {@code isochrone.v1.Relocations} by passing its calls on to the controllers. It also
 * answers the controllers when they ask how far this node has come with a relocation.
 *
 * @param relocatedSlots takes the home version at which a stage of the relocation began, and gives
 *     the slots for which this node has finished that stage
 * @param checkDomainExit refuses a table whose rows may not leave their residency domain
 */
public record RelocationsFeature(
    NodeParts node,
    IntFunction<List<SlotRange>> relocatedSlots,
    Function<TableName, Optional<Refusal>> checkDomainExit)
    implements NodeFeature {
  @Override
  public void declare(Permissions permissions) {
    permissions.needs(RelocationsGrpc.getShowMethod(), Demand.toInspect(MONITOR));
    permissions.needs(RelocationsGrpc.getCancelMethod(), q -> Demand.toChange(OPERATE, q.getId()));
    permissions.declareAll(RelocationsGrpc.getBeginMethod(), RelocationsFeature::demands);
  }

  /**
   * The permissions that a relocation needs, with the details that the audit log records. It can
   * take rows to any region, so a grant for its table is not enough: it also needs {@code SCHEMA},
   * which names no table here.
   */
  private static List<Demand> demands(RowDemands rows, RelocateRequest request) {
    return List.of(
        Demand.toChange(
            SCHEMA,
            request.getLeaveDomain() ? "leave-domain" : "",
            request.getDryRun() ? "dry-run" : ""),
        describe(rows, request));
  }

  private static Demand describe(RowDemands rows, RelocateRequest request) {
    if (request.hasDomain()) {
      return Demand.toChange(
          OPERATE, request.getDomain().getName(), request.getDomain().getRegionList());
    } else if (request.hasMove()) {
      MoveHomeRequest move = request.getMove();
      return Demand.toChange(OPERATE, move.getRuleHome(), "to", move.getTo())
          .on(rows.table(move.getTable()))
          .withKeys(max ->
              rows.encode(
                  move.getTable(), List.of(move.hasKey() ? move.getKey() : move.getValue()), max));
    }
    RelocateRequest.OfTable table = request.getTable();
    return Demand.toChange(
            OPERATE, new TreeMap<>(table.getHomesMap()), table.getPinned(), table.getCopies())
        .on(rows.table(table.getTable()));
  }

  @Override
  public void serve(Services clients, Services servers) {
    Relay relay =
        node.relay(clients, "this cluster has no controllers, so its rows can't be relocated");
    relay.translate(
        RelocationsGrpc.getBeginMethod(), HomeDirectoryGrpc.getRelocateMethod(), this::resolve);
    relay.forward(RelocationsGrpc.getShowMethod());
    relay.forward(RelocationsGrpc.getCancelMethod());
    servers.add(
        FreezesGrpc.getFindRelocatedMethod(),
        request -> FutureOutcomes.done(findRelocated(request)),
        answer -> answer);
  }

  private RelocateScopesRequest resolve(RelocateRequest request) throws RefusedException {
    RelocateScopesRequest resolved = RelocationWire.resolve(request, node.directory().get());
    RelocationOrder order = RelocationWire.read(resolved);
    // An order for a domain never takes rows out of a domain, so this order is for a scope or for a
    // table.
    if (order.mayLeaveDomain()) {
      Checks.require(
          checkDomainExit.apply(
              order instanceof RelocationOrder.OfScope move
                  ? move.table()
                  : ((RelocationOrder.OfTable) order).table()));
    }
    return resolved;
  }

  private FindFrozenAnswer findRelocated(FindFrozenRequest request) throws RefusedException {
    FieldPath.of("cluster_id")
        .require(request.getClusterId().equals(node.cluster().hex()), "another cluster");
    FindFrozenAnswer.Builder answer =
        FindFrozenAnswer.newBuilder().setOrigin(node.region().origin().number());
    relocatedSlots
        .apply(request.getHomeVersion())
        .forEach(slots -> answer.addSlotsBuilder().setFirst(slots.first()).setLast(slots.last()));
    return answer.build();
  }
}
