package dev.isochrone.zone.admin.grpc;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Undrops the objects of SQL. The controllers undrop other tables by themselves, but they can't
 * read SQL's definitions, so the node's SQL layer does this work. Never blocks.
 */
public interface DefinedUndrops {
  /** The dropped table with this id, if it is still kept and SQL must undrop it. */
  Optional<TableSpec> find(int id);

  /**
   * Undrops a table, and returns notes for the user. Checks the caller's grants on each table that
   * it changes.
   */
  CompletableFuture<Outcome<List<String>>> run(Caller caller, TableSpec dropped);

  /**
   * Brings back a table's deleted rows as of a moment, and returns notes for the user. Reads and
   * writes the rows with the caller's grants.
   *
   * @param isCascade whether the rows of the tables that refer to this one return too
   * @param skipsConflicts whether to go on without the rows whose keys or unique values other rows
   *     have now
   */
  CompletableFuture<Outcome<List<String>>> undropRows(
      Caller caller, int tableId, HlcTimestamp moment, boolean isCascade, boolean skipsConflicts);

  /** Brings back a dropped column. Notes and grants are as in {@link #undropRows}. */
  CompletableFuture<Outcome<List<String>>> undropColumn(Caller caller, int tableId, String column);

  /**
   * Moves the rows of a restored table with {@code home_of} to the present homes of their parent
   * rows, which may have moved since the moment of the restore. Notes and grants are as in {@link
   * #undropRows}.
   */
  CompletableFuture<Outcome<List<String>>> gatherRows(Caller caller, int tableId);
}
