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
 * Chooses the path of a client's write outside a transaction. If SQL defines the table, the write
 * goes to {@link DefinedWrites}, which observes the table's constraints and indexes. Any other
 * write goes straight to the gateway.
 *
 * @param defined empty on a node without SQL, whose leaders refuse plain writes to tables of SQL
 */
public record ClientWrites(Gateway gateway, Optional<DefinedWrites> defined) {
  /**
   * Puts or deletes rows.
   *
   * @param caller null if another gateway has forwarded the write. That gateway has found no SQL
   *     definition of the table, so the write takes the plain path here too
   * @param isByColumn whether the request's documents have SQL columns instead of stored fields
   */
  CompletableFuture<Outcome<WriteAnswer>> write(
      @Nullable Caller caller, WriteRequest request, boolean isByColumn, TimeLimit deadline) {
    Optional<TableSpec> table = findDefined(request);
    return caller == null || table.isEmpty()
        ? gateway.write(request, deadline)
        : defined
            .orElseThrow()
            .write(caller, table.get(), request, /* isMerge= */ false, isByColumn, deadline);
  }

  /** Adds the request's fields to those of the row. Chooses the path as {@code write} does. */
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
