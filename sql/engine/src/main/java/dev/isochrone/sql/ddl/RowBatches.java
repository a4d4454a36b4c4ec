package dev.isochrone.sql.ddl;

import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.RowProgress;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes over all rows of a table, and reports the progress. */
final class RowBatches {

  private RowBatches() {}

  /** Reads at a new snapshot outside the session's transaction. The action also gets its reader. */
  static void forEach(
      Context context, Table table, BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled)) {
      forEach(context, transaction, table, action);
    }
  }

  /** The same as the next statement of a transaction. */
  static void forEach(
      Context context,
      SqlTransaction transaction,
      Table table,
      BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    transaction.statement().renew();
    TableReader reader = new TableReader(transaction, context);
    forEach(
        context,
        table,
        reader.scanToEnd(table, StoreTransaction.Guard.NONE),
        rows -> action.accept(rows, reader));
  }

  static void forEach(
      Context context,
      Table table,
      Iterator<@Nullable Object[]> rows,
      Consumer<List<@Nullable Object[]>> action) {
    RowProgress progress = new RowProgress(context, table, "done");
    while (rows.hasNext()) {
      List<@Nullable Object[]> batch = Batches.take(rows);
      action.accept(batch);
      progress.add(batch.size());
    }
  }
}
