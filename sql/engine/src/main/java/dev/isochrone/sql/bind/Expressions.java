package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Binds the expressions in definitions: checks, defaults, indexes and {@code USING}. Binding
 * resolves the names and types of a parsed expression. Each column of the row gets a slot, from
 * which the expression reads its value.
 */
public final class Expressions {
  private Expressions() {}

  /**
   * Binds an expression over the columns of one row, and converts it as for an assignment. If the
   * wanted type is unknown, it keeps its own.
   */
  public static RowExpression over(
      Library library,
      Context context,
      String tableName,
      List<Type.Field> columns,
      Expr expr,
      Type wanted,
      String clause) {
    Binding binding = new Binding(new Resolver(library, context), List.of(), Set.of());
    List<ValueSlot> slots =
        columns.stream()
            .map(column -> binding.slot(column.type(), tableName, column.name()))
            .toList();
    Range row =
        new Range(
            tableName,
            slots.stream().map(slot -> new NamedValue(slot.name(), slot)).toList(),
            Scalar.Constant.TRUE,
            Optional.empty(),
            /* isOpen= */ true);
    return over(binding, List.of(row), slots, expr, wanted, clause);
  }

  /**
   * Binds a trigger's {@code WHEN} condition. The values on which it is evaluated come in this
   * order: each column of {@code old}, {@code old} as one row value, each column of {@code new},
   * and {@code new} as one row value.
   *
   * @param whole the type of a whole row
   */
  public static RowExpression overVersions(
      Library library, Context context, List<Type.Field> columns, Type whole, Expr expr) {
    Binding binding = new Binding(new Resolver(library, context), List.of(), Set.of());
    List<ValueSlot> slots = new ArrayList<>();
    List<Range> versions = new ArrayList<>();
    for (String name : List.of("old", "new")) {
      List<NamedValue> values = new ArrayList<>();
      for (Type.Field column : columns) {
        slots.add(binding.slot(column.type(), name, column.name()));
        values.add(new NamedValue(column.name(), slots.get(slots.size() - 1)));
      }
      slots.add(binding.slot(whole, name, ValueSlot.WHOLE_ROW));
      versions.add(
          new Range(
              name, values, slots.get(slots.size() - 1), Optional.empty(), /* isOpen= */ true));
    }
    return over(binding, versions, slots, expr, Types.BOOL, "trigger WHEN conditions");
  }

  private static RowExpression over(
      Binding binding,
      List<Range> rows,
      List<ValueSlot> slots,
      Expr expr,
      Type wanted,
      String clause) {
    Context context = binding.resolver().context();
    Scalar scalar =
        new ExprBinder(binding, Scope.EMPTY.with(rows), clause)
            .bind(
                expr,
                value ->
                    wanted.is(Types.UNKNOWN)
                        ? binding.coercions().typed(value)
                        : binding.coercions().argument(value, wanted, clause));
    if (Scalars.hasSubquery(scalar)) {
      throw SqlException.notSupported("a subquery in " + clause).at(expr.at());
    } else if (Scalars.parts(scalar).anyMatch(Scalar.Let.class::isInstance)) {
      // A Let computes an operand once for several uses. The expression is stored as text, which
      // would have to repeat that operand.
      throw SqlException.notSupported(
              "a volatile or very long operand of CASE, NULLIF or a comparison in " + clause)
          .at(expr.at());
    } else if (Scalars.parts(scalar).anyMatch(Scalar.Parameter.class::isInstance)) {
      throw SqlState.UNDEFINED_PARAMETER
          .error("there are no parameters in %s", clause)
          .at(expr.at());
    }
    if (Scalars.parts(scalar)
        .anyMatch(part ->
            part instanceof UserCall call && Temporary.has(call.function().object().spec()))) {
      throw SqlException.notSupported("a temporary function in " + clause).at(expr.at());
    } else if (binding.site().effect() != CallSite.Effect.NONE) {
      // The expression calls functions that use tables. Their results may be written to the table
      // that has this definition, so that table counts as their target.
      context.schema().tables().stream()
          .filter(table ->
              context
                  .owner()
                  .map(owner -> owner.oid() == table.oid())
                  .orElse(table.name().equals(rows.get(0).name())))
          .forEach(binding.site().targets()::add);
    }
    return new RowExpression(scalar, slots, binding.slotCount(), context);
  }
}
