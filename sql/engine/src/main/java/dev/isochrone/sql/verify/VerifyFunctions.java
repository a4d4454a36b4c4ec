package dev.isochrone.sql.verify;

import dev.isochrone.model.key.KeyText;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Privilege;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The functions of SQL that check the database: {@code verify_indexes}, {@code repair_indexes} and
 * {@code verify_foreign_keys} run a {@link Verification} of one table against its rows, outside the
 * caller's transaction. {@code verify_functions} checks the bodies of functions.
 */
public final class VerifyFunctions {
  private static final String RESULT =
      " (name text, problem text, found int8, repaired int8, example text, hint text) volatile";

  private VerifyFunctions() {}

  public static void define(Overloads functions) {
    functions.generator(BodyErrors.SIGNATURE, BodyErrors::rows);
    functions.generator(
        "verify_indexes(regclass)" + RESULT, call -> checkIndexes(call, /* repairs= */ false));
    functions.generator(
        "repair_indexes(regclass)" + RESULT, call -> checkIndexes(call, /* repairs= */ true));
    functions.generator(
        "verify_foreign_keys(regclass)" + RESULT, VerifyFunctions::checkForeignKeys);
  }

  private static Iterator<?> checkForeignKeys(FunctionCall call) {
    Context context = (Context) call.environment();
    Table table = tableOf(call);
    context
        .schema()
        .referencesFrom(table)
        .forEach(
            key -> context.authority().current().require(key.parent().object(), Privilege.SELECT));
    return toRows(Verification.ofForeignKeys(context, table));
  }

  private static Iterator<?> checkIndexes(FunctionCall call, boolean repairs) {
    Context context = (Context) call.environment();
    if (repairs && context.setting("transaction_read_only").equals(Optional.of("on"))) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute repair_indexes() in a read-only transaction");
    }
    return toRows(Verification.ofIndexes(context, tableOf(call), repairs));
  }

  private static Table tableOf(FunctionCall call) {
    Context context = (Context) call.environment();
    if (context.schema().relation((int) call.integer(0)).orElse(null) instanceof Table table
        && context.store().tables().all().stream().anyMatch(table::hasDefinitionOf)) {
      context.authority().current().requireAllRows(table, Privilege.SELECT);
      table.checkNotPartitioned("a verification");
      return table;
    }
    throw SqlState.WRONG_OBJECT_TYPE
        .error("only tables and materialized views can be verified")
        .withHint("The table must not be temporary, and its definition must be committed.");
  }

  private static Iterator<?> toRows(List<Finding> findings) {
    return findings.stream()
        .map(each ->
            List.<Object>of(
                each.name(),
                each.problem().label(),
                each.found(),
                each.repaired(),
                KeyText.format(each.example()),
                each.remaining() == 0 ? "" : each.problem().next()))
        .iterator();
  }
}
