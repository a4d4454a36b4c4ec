package dev.isochrone.sql.ddl;

import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.RowProgress;
import dev.isochrone.sql.write.SessionTransaction;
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
    StoreTransaction transaction =
        SessionTransaction.beginOwn(context.store(), WriteConcern.HOME, context::checkCancelled);
    try {
      forEach(context, transaction, table, action);
    } finally {
      transaction.rollBack();
    }
  }

  /** The same as the next statement of a transaction. */
  static void forEach(
      Context context,
      StoreTransaction transaction,
      Table table,
      BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    transaction.nextStatement();
    TableReader reader = new TableReader(transaction, context);
    forEach(
        context,
        table,
        reader.scan(table, StoreTransaction.Guard.NONE),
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
