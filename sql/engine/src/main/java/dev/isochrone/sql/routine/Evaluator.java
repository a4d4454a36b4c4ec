package dev.isochrone.sql.routine;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.DeclaredType;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Pl;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the SQL in one call of a PL/pgSQL function, and assigns its results to variables. A
 * {@code Datum} is a value with its type.
 *
 * @param frame the stack of the call's variables
 */
record Evaluator(FunctionRunner runner, Frame frame) {
  /** Runs an expression as a query. It asks for two rows, to notice a second one. */
  Datum evaluate(EmbeddedSql expression) {
    try (Returned returned = runner.run(expression, frame, 2, /* usesRows= */ true)) {
      if (returned.rowType().fields().size() != 1) {
        throw SqlState.SYNTAX_ERROR.error(
            "query returned %s columns", returned.rowType().fields().size());
      } else if (returned.count() > 1) {
        throw SqlState.CARDINALITY_VIOLATION.error("query returned more than one row");
      }
      return returned.first().field(0);
    }
  }

  boolean isTrue(EmbeddedSql condition) {
    return Boolean.TRUE.equals(
        runner.conversions().convert(evaluate(condition), Types.BOOL).value());
  }

  Optional<String> text(EmbeddedSql expression) {
    Datum datum = evaluate(expression);
    return Optional.ofNullable(datum.value())
        .map(value -> datum.type().format(value, runner.context()));
  }

  long bound(EmbeddedSql expression) {
    if (runner.conversions().convert(evaluate(expression), Types.INT4).value()
        instanceof Long number) {
      return number;
    }
    throw isNull("a bound or step of a FOR loop");
  }

  static SqlException isNull(String what) {
    return SqlState.NULL_VALUE_NOT_ALLOWED.error("%s cannot be null", what);
  }

  /**
   * Runs {@code EXECUTE}. The statements of its text see only their arguments and the transition
   * tables, and no variables. Returns the result of the last statement.
   */
  Returned execute(Pl.Dynamic dynamic, long rowsMax, boolean usesRows) {
    String source = text(dynamic.text()).orElseThrow(() -> isNull("the query string of EXECUTE"));
    Frame arguments = frame.onlyTables();
    Memory none = Memory.withoutFile();
    Returned last = new Returned(Optional.empty(), new RowSpool(none), 0, none);
    try {
      for (int i = 0; i < dynamic.arguments().size(); i++) {
        arguments.set(
            arguments.declare("", "$" + (i + 1), Datum.NULL), evaluate(dynamic.arguments().get(i)));
      }
      // Count the memory for parsing the text. The truncate below releases it.
      arguments.reserveFor(source);
      for (EmbeddedSql sql : EmbeddedSql.ofComputed(source)) {
        last.close();
        last = runner.run(sql, arguments, rowsMax, usesRows);
      }
      return last;
    } finally {
      arguments.truncate(0);
    }
  }

  void declare(String label, Pl.Declare declare, Datum value) {
    Frame.Variable variable =
        frame.declare(
            label,
            declare.name(),
            new Datum(declare.type().map(this::type).orElse(value.type()), null));
    variable.isNotNull = declare.isNotNull();
    set(variable, declare.name(), value);
    variable.isConstant = declare.isConstant();
  }

  Type type(DeclaredType declared) {
    Optional<Frame.Variable> copied =
        declared instanceof DeclaredType.Copied of ? frame.variable(of.parts()) : Optional.empty();
    Type type =
        copied
            .map(variable -> variable.declared)
            .orElseGet(() -> runner.resolver().declaredType(declared));
    if (type.category() == 'P' && !type.isRow()) {
      throw SqlException.notSupported("a variable of the pseudo-type " + type);
    }
    return type;
  }

  Frame.Variable variable(List<String> parts) {
    return frame
        .variable(parts)
        .orElseThrow(() ->
            SqlState.SYNTAX_ERROR.error("\"%s\" is not a known variable", String.join(".", parts)));
  }

  /** Assigns a row to one variable for rows, or its fields to several. */
  void assignRow(List<Pl.Target> targets, Datum row) {
    if (targets.size() == 1
        && frame
            .variable(targets.get(0).parts())
            .filter(found -> found.declared.isRow())
            .isPresent()) {
      assign(targets.get(0), row);
      return;
    }
    for (int i = 0; i < targets.size(); i++) {
      assign(targets.get(i), row.field(i));
    }
  }

  void assign(Pl.Target target, Datum value) {
    List<String> parts = target.parts();
    // The target begins with a variable's name, or with a label and a name. The rest are fields.
    int length = (parts.size() > 1 && frame.variable(parts.subList(0, 2)).isPresent()) ? 2 : 1;
    Frame.Variable variable = variable(parts.subList(0, length));
    set(variable, parts.get(length - 1), replace(variable.content, target, length, value));
  }

  /** Replaces the part of a value that the rest of a target names. */
  private Datum replace(Datum whole, Pl.Target target, int depth, Datum part) {
    if (depth == target.parts().size()) {
      return target
          .index()
          .map(index -> runner.conversions().withElement(whole, evaluate(index), part))
          .orElse(part);
    }
    String name = target.parts().get(depth);
    int position = Iterables.indexOf(whole.type().fields(), field -> field.name().equals(name));
    if (position < 0) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "record \"%s\" has no field \"%s\"", target.parts().get(depth - 1), name);
    }
    @Nullable Object[] fields =
        whole.value() instanceof List<?> old
            ? old.toArray(new Object[0])
            : new Object[whole.type().fields().size()];
    Datum field = whole.field(position);
    fields[position] =
        runner.conversions().convert(replace(field, target, depth + 1, part), field.type()).value();
    return new Datum(whole.type().base(), Arrays.asList(fields));
  }

  private void set(Frame.Variable variable, String name, Datum value) {
    if (variable.isConstant) {
      throw SqlState.ERROR_IN_ASSIGNMENT.error("variable \"%s\" is declared CONSTANT", name);
    } else if (variable.isNotNull && value.value() == null) {
      throw isNull("variable \"" + name + "\"");
    }
    frame.set(variable, runner.conversions().convert(value, variable.declared));
  }
}
