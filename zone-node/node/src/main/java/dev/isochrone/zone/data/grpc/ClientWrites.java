package dev.isochrone.zone.data.grpc;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.gateway.Gateway;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends a plain write to the gateway, or through the constraints of its table.
 *
 * @param defined empty on a node without SQL, whose leaders refuse such writes
 */
public record ClientWrites(Gateway gateway, Optional<DefinedWrites> defined) {
  /** Puts or deletes rows. The caller is null for another gateway, which has seen no definition. */
  CompletableFuture<Outcome<WriteAnswer>> write(
      @Nullable Caller caller, WriteRequest request, boolean isByColumn, TimeLimit deadline) {
    Optional<TableSpec> table = findDefined(request);
    return caller == null || table.isEmpty()
        ? gateway.write(request, deadline)
        : defined
            .orElseThrow()
            .write(caller, table.get(), request, /* isMerge= */ false, isByColumn, deadline);
  }

  CompletableFuture<Outcome<WriteAnswer>> merge(
      @Nullable Caller caller, WriteRequest request, boolean isByColumn, TimeLimit deadline) {
    Optional<TableSpec> table = findDefined(request);
    return caller == null || table.isEmpty()
        ? gateway.merge(request, deadline)
        : defined
            .orElseThrow()
            .write(caller, table.get(), request, /* isMerge= */ true, isByColumn, deadline);
  }

  private Optional<TableSpec> findDefined(WriteRequest request) {
    return gateway
        .directory()
        .table(request.table())
        .filter(table -> table.attributes().hasDefinition() && defined.isPresent());
  }
}
