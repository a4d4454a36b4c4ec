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

/**
 * Passes over all rows of a table, and reports the progress. A pass has a name such as "index
 * build", under which {@code isochrone status} lists it.
 */
final class RowBatches {

  private RowBatches() {}

  /**
   * Passes over a table at a new snapshot outside the session's transaction, and gives way to
   * requests after each batch. The action also gets the reader of that snapshot.
   */
  static void forEach(
      Context context,
      String what,
      Table table,
      BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled)) {
      forEach(context, what, transaction, table, action, RowProgress::giveWay);
    }
  }

  /**
   * Passes over a table as the next statement of a transaction. Writers wait for that transaction,
   * so the pass never rests.
   */
  static void forEach(
      Context context,
      String what,
      SqlTransaction transaction,
      Table table,
      BiConsumer<List<@Nullable Object[]>, TableReader> action) {
    forEach(context, what, transaction, table, action, progress -> {});
  }

  private static void forEach(
      Context context,
      String what,
      SqlTransaction transaction,
      Table table,
      BiConsumer<List<@Nullable Object[]>, TableReader> action,
      Consumer<RowProgress> afterBatch) {
    transaction.statement().renew();
    TableReader reader = new TableReader(transaction, context);
    var rows = reader.scanToEnd(table, StoreTransaction.Guard.NONE);
    forEach(context, what, table, rows, batch -> action.accept(batch, reader), afterBatch);
  }

  /**
   * Passes over these rows.
   *
   * @param afterBatch calls {@link RowProgress#giveWay} if no request waits for the pass
   */
  static void forEach(
      Context context,
      String what,
      Table table,
      Iterator<@Nullable Object[]> rows,
      Consumer<List<@Nullable Object[]>> action,
      Consumer<RowProgress> afterBatch) {
    try (RowProgress progress = RowProgress.ofPass(context, table, what, "done")) {
      while (rows.hasNext()) {
        List<@Nullable Object[]> batch = Batches.take(rows);
        action.accept(batch);
        progress.add(batch.size());
        afterBatch.accept(progress);
      }
    }
  }
}
