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
 * Takes the statements of a transaction through the constraints and indexes of a table that SQL
 * defines. Never blocks.
 */
public interface DefinedStatements {
  /**
   * What a lookup asks for.
   *
   * @param values those of the index's leading columns
   * @param limit 0 for all rows
   */
  record Lookup(TableSpec table, String index, Key values, int limit) {}

  /**
   * Puts or deletes a row in a transaction, and returns its complete key. The caller must have been
   * admitted to that.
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
