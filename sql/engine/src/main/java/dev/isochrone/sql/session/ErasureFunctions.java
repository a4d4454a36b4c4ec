package dev.isochrone.sql.session;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.StoreErasures;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The SQL functions that erase rows, and that create and erase subjects. */
final class ErasureFunctions {
  private static final String SIGNATURE =
      "(regclass, any...) (relation text, action text, rows int8) volatile";

  private ErasureFunctions() {}

  static void define(Overloads functions) {
    functions.generator("erase" + SIGNATURE, call -> erase(call, /* isPreview= */ false));
    functions.generator("erase_preview" + SIGNATURE, call -> erase(call, /* isPreview= */ true));
    functions.scalar(
        "create_subject(text, text, text...) void volatile", ErasureFunctions::createSubject);
    functions.scalar(
        "erase_subject(text) text volatile",
        call -> {
          erasures(call).eraseSubject(call.text(0));
          return "the rows are gone; 'isochrone subject erase' tells when to destroy the wrapping key";
        });
  }

  /**
   * Implements {@code create_subject}. Each argument after the first two names rows: {@code table}
   * for all of them, or {@code table/value} for those with that value in the first column of the
   * key.
   */
  private static String createSubject(FunctionCall call) {
    StoreErasures erasures = erasures(call);
    Context context = (Context) call.environment();
    SetMultimap<TableSpec, ScanRange> rows = LinkedHashMultimap.create();
    for (int i = 2; i < call.size(); i++) {
      String[] parts = call.text(i).split("/", 2);
      Table table = table(context, context.oidOf(Types.REGCLASS.oid(), parts[0]));
      if (parts.length == 1) {
        rows.put(table.spec(), ScanRange.ALL);
      } else if (table.codec().hasHiddenKey()) {
        throw SqlException.notSupported(
            "a subject for a part of a table that is not stored by its primary key");
      } else {
        // With a locality, the stored key begins with the home, so the user's first key column is
        // the second one. The subject then gets a range for the value under each home.
        int first = table.codec().keyColumns().get(table.locality().isPresent() ? 1 : 0);
        Key value = Key.of(parse(context, table, first, parts[1]));
        rows.putAll(
            table.spec(), Lists.transform(HomeKeys.underEach(table.homes(), value), ScanRange::of));
      }
    }
    erasures.createSubject(call.text(0), call.text(1), rows);
    return "";
  }

  private static KeyPart parse(Context context, Table table, int column, String text) {
    Type type = table.columns().get(column).type();
    return KeyValues.encode(type, type.withoutModifier().parse(text, context));
  }

  /**
   * Implements {@code erase} and {@code erase_preview}. The arguments after the table are values of
   * the first columns of its primary key. The result has a row for each effect on a relation.
   */
  private static Iterator<List<Object>> erase(FunctionCall call, boolean isPreview) {
    StoreErasures erasures = erasures(call);
    Context context = (Context) call.environment();
    Table table = table(context, call.integer(0));
    List<Integer> columns = table.primaryKeyColumns();
    if (call.size() - 1 > columns.size()) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("the primary key of \"%s\" has %s columns", table.name(), columns.size())
          .withHint("Pass the values of its first columns.");
    }
    List<KeyPart> values = new ArrayList<>();
    for (int i = 1; i < call.size(); i++) {
      values.add(
          parse(context, table, columns.get(i - 1), call.type(i).format(call.get(i), context)));
    }
    return erasures.erase(table.spec(), new Key(values), isPreview).stream()
        .map(effect -> List.<Object>of(effect.relation(), effect.action(), effect.rows()))
        .iterator();
  }

  private static Table table(Context context, long oid) {
    if (!(context.schema().relation((int) oid).orElse(null) instanceof Table table)
        || Temporary.has(table.spec())) {
      throw SqlState.WRONG_OBJECT_TYPE.error("only the rows of a permanent table can be erased");
    }
    table.checkNotPartitioned("an erasure or subject");
    return table;
  }

  /**
   * Checks that the session may run a function for erasure, and returns the store's interface for
   * them. The call must be a statement of its own: no rollback undoes the work, and the work would
   * wait for the locks of the session's transaction.
   */
  private static StoreErasures erasures(FunctionCall call) {
    if (!(call.environment() instanceof SessionContext context) || !context.isAlone()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION
          .error("functions for erasure cannot run inside a transaction block")
          .withHint("Send the call as a statement of its own, with autocommit.");
    } else if (context.setting(Setting.READ_ONLY).orElseThrow().equals("on")) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute functions for erasure in a read-only transaction");
    }
    Actor actor = context.authority().current();
    // If the current role is the connection's authenticated user, the store checks its grants.
    if (!actor.isSuperuser() && !actor.isCaller() && !actor.may(Action.ADMIN)) {
      throw context.authority().refuse("functions for erasure need grants of the cluster");
    }
    return context.store().erasures(context.activity().pid(), context::checkCancelled);
  }
}
