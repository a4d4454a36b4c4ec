package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.IndexFormulas;
import dev.isochrone.sql.write.RowWriter;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;

/**
 * Writes any number of rows in small transactions, while their tables stay open to other writers.
 * Undrops of rows and columns use it, as does the validation of a foreign key that moves rows.
 *
 * @param contexts makes the context of a transaction
 */
public record Backfill(Library library, Store store, Function<SqlTransaction, Context> contexts) {

  private static final int ATTEMPTS_MAX = 12;

  /**
   * Returns a context for DDL. Its transaction has ended already, because such DDL begins its own
   * transactions.
   */
  public Context context() {
    SqlTransaction ended = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {});
    ended.rollBack();
    return contexts.apply(ended);
  }

  Context contextOf(SqlTransaction transaction, Schema schema) {
    return new StoredContext(contexts.apply(transaction), schema, List.of(Schema.PUBLIC));
  }

  Editor editor() {
    return new Editor(library, context());
  }

  /** The table with this stored id. */
  Table table(int tableId) {
    return Schema.of(store.tables(), IndexFormulas::bind).tables().stream()
        .filter(each -> each.spec().id() == tableId)
        .findAny()
        .orElseThrow(() ->
            SqlState.UNDEFINED_TABLE.error(
                "this is no table, or it was dropped or replaced meanwhile"));
  }

  /** Returns the table with this stored id, or throws if an undrop can't write it. */
  Table find(int tableId) {
    if (!store.isOn(FormatFeature.UNDROPS_FROM_HISTORY)) {
      throw SqlException.notSupported(
          "an undrop of rows or columns before 'isochrone upgrade finalize'");
    }
    Table table = table(tableId);
    RowWriter.checkNoView(table);
    table.checkNotPartitioned("an undrop of rows or columns");
    if (Border.divides(table.spec())) {
      throw SqlException.notSupported(
          "an undrop of rows or columns in several residency domains; in each domain, copy them from a query AS OF SYSTEM TIME, or from a restored backup");
    }
    if (!table.spec().attributes().isTransactional()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "%s is not transactional; run 'isochrone table alter %1$s --transactional' first",
          table.spec().name());
    }
    return table;
  }

  /**
   * The error for a failure after the first change. A plain refusal would promise that nothing has
   * changed.
   */
  static SqlException unfinished(SqlException cause, String option) {
    // Data exceptions quote values, and refusals reach logs.
    String why =
        cause.state().code().startsWith("22") ? "a value does not fit" : cause.getMessage();
    String message =
        "the undrop is unfinished; to continue, run it again with %s. The cause: %s"
            .formatted(option, why);
    return SqlState.STATEMENT_COMPLETION_UNKNOWN
        .error("%s", message)
        .causedBy(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, message));
  }

  /**
   * Runs the work for some keys and commits it. After a conflict, or if the rows are too large, it
   * takes each half by itself.
   *
   * @return the sum of the committed results
   */
  int write(Schema schema, List<Key> keys, ToIntBiFunction<Context, List<Key>> work) {
    return keys.isEmpty() ? 0 : write(schema, keys, work, 1);
  }

  /**
   * Commits with the write concern {@code STANDBYS}. The heirs must have the rows, or a failover
   * could take back a part of a finished undrop.
   */
  private int write(
      Schema schema, List<Key> keys, ToIntBiFunction<Context, List<Key>> work, int attempt) {
    try (var transaction = SqlTransaction.beginBounded(store, WriteConcern.STANDBYS, () -> {})) {
      int result = work.applyAsInt(contextOf(transaction, schema), keys);
      transaction.commit();
      return result;
    } catch (SqlException e) {
      boolean canRetry = Validation.isConflict(e) || e.state() == SqlState.PROGRAM_LIMIT_EXCEEDED;
      if (!canRetry || attempt == ATTEMPTS_MAX) {
        throw e;
      }
    }
    return Lists.partition(keys, (keys.size() + 1) / 2).stream()
        .mapToInt(half -> write(schema, half, work, attempt + 1))
        .sum();
  }
}
