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
 * Reads all rows of a table in batches for DDL, gives each batch to an action, and reports the
 * progress. One such reading is a <b>pass</b>. The parameter {@code what} is its name, such as
 * "index build", under which {@code isochrone status} lists it. A pass <b>gives way</b> by resting
 * for a moment if the node has other requests.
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
   * so the pass never gives way.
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
   * @param afterBatch should call {@link RowProgress#giveWay}, unless requests wait for the pass to
   *     end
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
