package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.Expand;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Binds the calls of functions in {@code FROM}, such as {@code generate_series(1, 3) AS g(n)}, and
 * names their columns as PostgreSQL does.
 */
record FunctionRanges(FromBinder from, ExprBinder exprs) {
  private static final Pattern OF_JSON = Pattern.compile("jsonb?_(to|populate)_record(set)?");

  /**
   * Binds one item of {@code FROM}, which has several calls in {@code ROWS FROM (...)}. A call that
   * returns rows gives one column for each field. Any other call gives one column. That column has
   * the name of the function's output parameter if there is one; {@code value} and {@code relid}
   * are those of built-in functions. Otherwise it has the alias if it is the only call, and else
   * the function's name.
   */
  FromBinder.Source bind(From.Function function) {
    Expr.Call first = function.calls().get(0).call();
    From.Alias alias =
        function.alias().orElse(new From.Alias(first.at(), first.name().name(), List.of()));
    List<Scalar> calls = new ArrayList<>();
    List<ValueSlot> results = new ArrayList<>();
    for (From.Call written : function.calls()) {
      for (Scalar call : bind(written.call())) {
        Scalar defined = define(call, written.columns());
        calls.add(defined);
        results.add(exprs.binding().slot(defined.type(), written.call().name().name()));
      }
    }
    List<NamedValue> columns = new ArrayList<>();
    for (ValueSlot result : results) {
      String name = result.name();
      if (result.type().isRow()) {
        columns.addAll(new Composites(exprs).spread(checked(exprs, name, result)));
      } else if (calls.get(results.indexOf(result)) instanceof UserCall call) {
        columns.add(
            new NamedValue(
                call.function().definition().outputs().stream()
                    .map(FunctionDefinition.Parameter::name)
                    .filter(own -> !own.isEmpty())
                    .findAny()
                    .orElse(results.size() == 1 ? alias.name() : name),
                result));
      } else {
        columns.add(
            new NamedValue(
                name.contains("_array_elements")
                    ? "value"
                    : name.equals("pg_partition_ancestors")
                        ? "relid"
                        : results.size() == 1 ? alias.name() : name,
                result));
      }
    }
    ValueSlot ordinality = exprs.binding().slot(Types.INT8, "ordinality");
    if (function.hasOrdinality()) {
      columns.add(new NamedValue("ordinality", ordinality));
    }
    FromBinder.Source source =
        from.derived(
            new Rows(new Expand(Values.oneRow(), calls, results, ordinality), columns), alias);
    // With a single scalar result, the alias used as a value means that value, and not a record
    // with one field: SELECT g FROM generate_series(1, 3) AS g gives integers.
    return columns.size() == 1 && !results.get(0).type().isRow()
        ? new FromBinder.Source(source.node(), List.of(source.ranges().get(0).asScalar()))
        : source.withRowType(Optional.of(results.get(0).type()));
  }

  /** {@code unnest} with several arrays is one call for each. */
  private List<Scalar> bind(Expr.Call call) {
    CallBinder binder = new CallBinder(exprs);
    return call.name().name().equals("unnest") && call.arguments().size() > 1
        ? exprs.bind(call.arguments()).stream()
            .<Scalar>map(array -> binder.resolve("unnest", List.of(array)))
            .toList()
        : List.of(binder.inFrom(call));
  }

  /** Checks the domains in the result of a function that reads rows from JSON. */
  static Scalar checked(ExprBinder exprs, String function, Scalar result) {
    return result.type().isRow() && OF_JSON.matcher(function).matches()
        ? exprs.coercions().checked(result, result.type(), /* isExplicit= */ false)
        : result;
  }

  /**
   * Gives a call that returns {@code record} the type from its column definition list, as in {@code
   * AS t(a int, b text)}.
   */
  private Scalar define(Scalar value, List<Definition.Attribute> columns) {
    if (columns.isEmpty() && value.type().equals(Types.RECORD)) {
      throw SqlState.SYNTAX_ERROR.error(
          "a column definition list is required for functions returning \"record\"");
    } else if (columns.isEmpty()) {
      return value;
    } else if (!value.type().is(Types.RECORD)) {
      throw SqlState.SYNTAX_ERROR.error(
          "a column definition list is only allowed for functions returning \"record\"");
    }
    Resolver resolver = exprs.binding().resolver().within(exprs.scope());
    Type type =
        Types.record(
            columns.stream()
                .map(column -> new Type.Field(column.name(), resolver.type(column.type())))
                .toList());
    // json_to_record and its kin become json_populate_record with a null of the wanted type.
    if (value instanceof Scalar.Call call
        && OF_JSON.matcher(call.routine().name()).matches()
        && call.type().equals(Types.RECORD)) {
      return new CallBinder(exprs)
          .resolve(
              call.routine().name().replace("_to_", "_populate_"),
              List.of(new Scalar.Constant(type, null), Iterables.getLast(call.operands())));
    } else if (value instanceof UserCall call && call.type().equals(Types.RECORD)) {
      return call.withType(type);
    } else if (value instanceof Scalar.Call call && call.type().isLike(type)) {
      Routine old = call.routine();
      return new Scalar.Call(
          new Routine(
              old.name(), old.parameters(), type, old.isStrict(), old.isVolatile(), old.body()),
          call.operands());
    }
    throw SqlState.DATATYPE_MISMATCH.error(
        "function return row and query-specified return row do not match");
  }
}
