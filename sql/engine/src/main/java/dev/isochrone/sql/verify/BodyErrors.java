package dev.isochrone.sql.verify;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Functions;
import dev.isochrone.sql.plan.TriggerCall;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.TriggerShape;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code verify_functions()}: the errors that a check finds in the bodies of the
 * functions that the caller owns. A trigger function is checked once for each of its triggers,
 * because the columns of {@code NEW} and {@code OLD} depend on the trigger's table.
 */
final class BodyErrors {
  static final String SIGNATURE =
      "verify_functions() (name text, line int4, code text, message text, needed_by text) volatile";

  private final Context context;
  private final Schema schema;

  /**
   * By the OIDs of functions, a table whose triggers, defaults, checks or indexes can call them.
   */
  private final Map<Integer, String> neededBy = new HashMap<>();

  /**
   * A call without rows for each trigger of the caller's tables, by the id of the trigger's
   * function.
   */
  private final ListMultimap<Long, TriggerCall> calls = ArrayListMultimap.create();

  private BodyErrors(Context context) {
    this.context = context;
    this.schema = context.schema();
  }

  static Iterator<?> rows(FunctionCall call) {
    Context context = (Context) call.environment();
    BodyErrors errors = new BodyErrors(context);
    Actor caller = context.authority().current();
    context.schema().tables().stream()
        .filter(table -> caller.owns(Guarded.of(table.object())))
        .forEach(errors::addUses);
    Set<List<Object>> rows = new LinkedHashSet<>();
    for (UserFunction function : context.schema().functions()) {
      if (caller.owns(Guarded.of(function.object()))) {
        errors.verify(function, rows);
      }
    }
    return rows.iterator();
  }

  private void addUses(Table table) {
    schema.dependencies().of(table.object()).stream()
        .flatMap(edge -> UserFunction.of(edge.target()).stream())
        .flatMap(function -> Programs.reachableFrom(schema, function))
        .forEach(function ->
            neededBy.putIfAbsent(function.oid(), SqlObject.textOf(table.schema(), table.name())));
    for (Part.Trigger trigger : table.triggers()) {
      TriggerShape shape = trigger.shape();
      Map<String, Iterable<@Nullable Object[]>> transitions = new HashMap<>();
      Stream.concat(shape.oldTable().stream(), shape.newTable().stream())
          .forEach(name -> transitions.put(name, List.of()));
      calls.put(
          trigger.function(),
          new TriggerCall(
              table,
              trigger.name(),
              shape.timing(),
              shape.level(),
              "",
              shape.arguments(),
              null,
              null,
              transitions));
    }
  }

  private void verify(UserFunction function, Set<List<Object>> rows) {
    List<TriggerCall> triggers = calls.get(function.object().id());
    for (Optional<TriggerCall> call :
        triggers.isEmpty()
            ? List.of(Optional.<TriggerCall>empty())
            : Lists.transform(triggers, Optional::of)) {
      for (Functions.BodyError each : context.functions().verify(function, call)) {
        rows.add(
            List.of(
                function.signature(),
                (long) each.line(),
                each.error().code(),
                String.valueOf(each.error().getMessage()),
                neededBy.getOrDefault(function.oid(), "")));
      }
    }
  }
}
