package dev.isochrone.zone.admin.grpc;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Undrops the objects of SQL, whose definitions the controllers can't read. Never blocks. */
public interface DefinedUndrops {
  /** The kept table with this id, unless the controllers undrop it by themselves. */
  Optional<TableSpec> find(int id);

  /** Returns notes for people. Checks the caller's grants on each table that it changes. */
  CompletableFuture<Outcome<List<String>>> run(Caller caller, TableSpec dropped);

  /** Returns notes for people. Reads and writes the rows with the caller's grants. */
  CompletableFuture<Outcome<List<String>>> undropRows(
      Caller caller, int tableId, HlcTimestamp moment, boolean isCascade, boolean skipsConflicts);

  /** Like {@link #undropRows}, for a dropped column. */
  CompletableFuture<Outcome<List<String>>> undropColumn(Caller caller, int tableId, String column);

  /** Like {@link #undropRows}, for restored rows that must move to the homes of their parents. */
  CompletableFuture<Outcome<List<String>>> gatherRows(Caller caller, int tableId);
}
