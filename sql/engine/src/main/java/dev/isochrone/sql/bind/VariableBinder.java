package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Expand;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Binds the names in a statement of a function, which can mean the function's {@link Variables} as
 * well as columns.
 */
final class VariableBinder {
  private VariableBinder() {}

  /**
   * Resolves a name such as {@code x} or {@code r.x} to a variable, a field of a variable, or a
   * column. If both a variable and a column match, the function's {@code #variable_conflict}
   * decides.
   */
  static NamedValue resolve(Scope scope, List<String> parts) {
    Variables variables = scope.variables();
    String name = parts.get(parts.size() - 1);
    Optional<Scalar> row =
        variables.find(parts.subList(0, parts.size() - 1)).filter(found -> found.type().isRow());
    Optional<NamedValue> variable =
        row.filter(
                found -> Iterables.any(found.type().fields(), field -> field.name().equals(name)))
            .map(found -> Composites.field(found, name))
            .or(() -> variables.find(parts))
            .map(value -> new NamedValue(name, value));
    if (variable.isPresent() && variables.onConflict() == Program.NameConflict.USE_VARIABLE) {
      return variable.get();
    }
    NamedValue column;
    try {
      column = scope.column(parts);
    } catch (SqlException e) {
      if (e.state() == SqlState.AMBIGUOUS_COLUMN) {
        throw e;
      }
      return variable.orElseThrow(
          () -> row.map(found -> noField(parts.get(0), found, name)).orElse(e));
    }
    if (variable.isPresent() && variables.onConflict() == Program.NameConflict.ERROR) {
      throw SqlState.AMBIGUOUS_COLUMN
          .error("column reference \"%s\" is ambiguous", String.join(".", parts))
          .withDetail("It could refer to either a PL/pgSQL variable or a table column.");
    }
    return column;
  }

  private static SqlException noField(String variable, Scalar row, String field) {
    return row.type().equals(Types.RECORD)
        ? SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
            "record \"%s\" is not assigned yet", variable)
        : SqlState.UNDEFINED_COLUMN.error("record \"%s\" has no field \"%s\"", variable, field);
  }

  /**
   * Presents a row variable like an item of {@code FROM}, so that {@code name.*} expands to its
   * fields. Each {@link Range} has an expression that is null exactly if it has no row, as after an
   * outer join. Here that is {@code CASE WHEN row IS DISTINCT FROM NULL THEN true END}.
   */
  static Range range(String name, Scalar row) {
    if (row.type().fields().isEmpty()) {
      throw noField(name, row, "*");
    }
    return new Range(
        name,
        fields(row),
        Form.CASE.of(
            Types.BOOL,
            List.of(
                Form.IS_DISTINCT.test(row, new Scalar.Constant(row.type(), null)),
                Scalar.Constant.TRUE,
                new Scalar.Constant(Types.BOOL, null))),
        Optional.empty(),
        /* isOpen= */ false);
  }

  private static List<NamedValue> fields(Scalar row) {
    List<NamedValue> fields = new ArrayList<>();
    for (Type.Field field : row.type().fields()) {
      Scalar position = new Scalar.Constant(Types.INT4, (long) fields.size());
      fields.add(new NamedValue(field.name(), Form.FIELD.of(field.type(), List.of(row, position))));
    }
    return fields;
  }

  /** Plans the rows that a call generates, with a column for each field of the call's result. */
  static Rows rows(Binding binding, Scalar call) {
    ValueSlot row = binding.slot(call.type(), "row");
    return new Rows(
        new Expand(
            Values.oneRow(), List.of(call), List.of(row), binding.slot(Types.INT8, "ordinality")),
        fields(row));
  }
}
