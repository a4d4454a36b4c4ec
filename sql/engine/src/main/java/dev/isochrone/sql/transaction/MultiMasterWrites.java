package dev.isochrone.sql.transaction;

import com.google.common.collect.Maps;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.MultiMasterStore.Batch;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.workspace.PrivateSchema;
import dev.isochrone.sql.workspace.Workspace;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The writes of a transaction to multi-master tables, and their commit. Each table's writes wait in
 * an {@link UnsentRows}. They can't commit atomically, so they are sent in batches after the rest
 * of the transaction. Not thread-safe.
 */
final class MultiMasterWrites {
  private final Workspace workspace;
  private final StoreTransaction transaction;

  /** By the ids of their tables, in the order of their first use. */
  private final Map<Integer, UnsentRows> tables = new LinkedHashMap<>();

  MultiMasterWrites(Workspace workspace, StoreTransaction transaction) {
    this.workspace = workspace;
    this.transaction = transaction;
  }

  /** Empty during an upgrade, while the store takes the table's writes itself. */
  Optional<UnsentRows> of(TableSpec table) {
    return transaction
        .multiMaster()
        .map(store -> tables.computeIfAbsent(table.id(), id -> new UnsentRows(store, workspace)));
  }

  /**
   * Commits the rest of the transaction, and then sends the multi-master rows. The rest goes first,
   * because only its commit can fail without any effect.
   *
   * @param allowsParts whether the commit may consist of several writes that are not atomic
   *     together
   */
  void commitAfter(boolean allowsParts, Runnable commitRest) {
    Map<Table, UnsentRows> written = tables.isEmpty() ? Map.of() : findWritten();
    if (written.isEmpty()) {
      commitRest.run();
      return;
    }
    MultiMasterStore store = transaction.multiMaster().orElseThrow();
    // The rest is the transaction's DDL and its writes to other tables. If there is none, and the
    // multi-master rows fit one batch, the commit is a single atomic write.
    boolean hasRest = workspace.needsStages() || transaction.size().bytes() > 0;
    boolean isOnlyBatch =
        !hasRest
            && written.size() == 1
            && written.entrySet().stream()
                .allMatch(each -> each.getValue().isOneBatch(each.getKey()));
    if (!isOnlyBatch && !allowsParts) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error(
              "isochrone.partial_commits is off, but this commit of multi-master rows has several parts")
          .withHint(
              "Write one partition key of one table in each transaction, or SET LOCAL isochrone.partial_commits = on.");
    } else if (!isOnlyBatch) {
      written.forEach((table, rows) -> rows.checkNewKeys(table));
    }
    // Deletions come last, so that a row whose key changes is never lost.
    List<Iterator<Batch>> phases = new ArrayList<>();
    for (boolean onlyDelete : List.of(false, true)) {
      written.forEach((table, rows) -> phases.add(rows.batches(table, onlyDelete, isOnlyBatch)));
    }
    try {
      commitRest.run();
    } catch (SqlException e) {
      if (e.refusal().filter(cause -> cause.code() == RefusalCode.TOO_FEW_REGIONS).isPresent()) {
        store.send(phases, hasRest, isOnlyBatch); // The error says that the commit has happened.
      }
      throw e;
    }
    store.send(phases, hasRest, isOnlyBatch);
  }

  /**
   * Returns the written tables with their present definitions. It leaves out a table that this
   * transaction has dropped, and fails if another session has dropped one.
   */
  private Map<Table, UnsentRows> findWritten() {
    Map<Table, UnsentRows> written = new LinkedHashMap<>();
    Maps.filterValues(tables, rows -> !rows.isEmpty())
        .forEach((id, rows) -> {
          PrivateSchema now = workspace.definitions();
          TableSpec spec = now.schema().stored().byId().get(id);
          if (spec != null) {
            written.put(now.schema().table(spec.name()).orElseThrow(), rows);
            // The basis is the committed schema, without this transaction's own DDL.
          } else if (!now.basis().stored().byId().containsKey(id)) {
            throw SqlState.SERIALIZATION_FAILURE.error(
                "a table that the transaction has written was dropped meanwhile");
          }
        });
    return written;
  }
}
