package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.write.SessionTransaction;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes over all rows of a table, and reports the progress. */
final class RowBatches {
  private static final int BATCH_ROWS_MAX = 2_000;
  private static final int ROWS_PER_NOTICE = 100 * BATCH_ROWS_MAX;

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
    for (long done = 0; rows.hasNext(); done += BATCH_ROWS_MAX) {
      if (done > 0 && done % ROWS_PER_NOTICE == 0) {
        context.notice(
            SqlState.SUCCESSFUL_COMPLETION.error("%s rows of \"%s\" are done", done, table.name()));
      }
      action.accept(Lists.newArrayList(Iterators.limit(rows, BATCH_ROWS_MAX)));
    }
  }
}
