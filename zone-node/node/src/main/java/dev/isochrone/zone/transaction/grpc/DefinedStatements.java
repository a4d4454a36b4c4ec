package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the writes and index lookups that a gRPC client sends in a transaction, for a table that SQL
 * has defined. Such a table can have constraints and indexes, which only the SQL layer knows. So
 * that layer implements this interface. Never blocks.
 */
public interface DefinedStatements {
  /**
   * What a lookup asks for.
   *
   * @param index the name of an index of the table
   * @param values those of the index's leading columns
   * @param limit 0 for all rows
   */
  record Lookup(TableSpec table, String index, Key values, int limit) {}

  /**
   * Puts or deletes a row in a transaction, and returns its complete key. Access control must
   * already have allowed this write to {@code caller}.
   *
   * @param document empty to delete the row
   * @param isByColumn whether the document has the present names of the SQL columns, instead of the
   *     stored fields. The two differ after {@code RENAME COLUMN}, for example
   */
  CompletableFuture<Outcome<Key>> write(
      Caller caller,
      Transaction transaction,
      TableSpec table,
      KeyForm form,
      Optional<Document> document,
      boolean isByColumn,
      TimeLimit deadline);

  /** Finds rows by an index in a transaction. Checks the caller's grants. */
  CompletableFuture<Outcome<List<Transaction.Row>>> lookUp(
      Caller caller, Transaction transaction, Lookup lookup, TimeLimit deadline);
}
