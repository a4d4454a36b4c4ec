package dev.isochrone.sql.dml;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.isochrone.sql.bind.Composites;
import dev.isochrone.sql.bind.ExprBinder;
import dev.isochrone.sql.bind.SubqueryBinder;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Binds the {@code SET} of one update: it resolves names and types, and builds the expressions that
 * compute the new row from the old one. A <b>slot</b> is a variable of the plan. The old row has
 * one for each of its values.
 */
final class SetClause {
  private final Target target;
  private final ExprBinder exprs;

  /**
   * The new row, by position. It begins as the old row's slots, so a column that is not assigned
   * keeps its value.
   */
  private final List<Scalar> row;

  /** For each assigned position, whether only elements of it are assigned. */
  private final Map<Integer, Boolean> assigned = new HashMap<>();

  /** The subqueries that set several columns, by the slots that keep their rows. */
  private final Map<ValueSlot, Scalar> subqueries = new LinkedHashMap<>();

  SetClause(Target target, ExprBinder exprs) {
    this.target = target;
    this.exprs = exprs;
    this.row = new ArrayList<>(target.scan().outputs());
  }

  /** Returns the new row: one scalar for each slot. They must be evaluated in order. */
  List<Scalar> bind(List<Write.Assignment> assignments) {
    for (Write.Assignment assignment : assignments) {
      List<Optional<Scalar>> values =
          assignment.isList() ? values(assignment.value()) : List.of(value(assignment.value()));
      if (values.size() != assignment.columns().size()) {
        throw SqlState.SYNTAX_ERROR
            .error("number of columns does not match number of values")
            .at(assignment.value().at());
      }
      try {
        Streams.forEachPair(assignment.columns().stream(), values.stream(), this::assign);
      } catch (SqlException e) {
        throw e.at(assignment.value().at());
      }
    }
    // A subquery that sets several columns runs once, in the first column that reads it. The later
    // columns read its slot.
    subqueries.forEach((slot, subquery) -> {
      int first = Iterables.indexOf(row, value -> Scalars.readsAny(value, List.of(slot)));
      row.set(first, new Scalar.Let(slot, subquery, row.get(first)));
    });
    return row;
  }

  /** Empty for {@code DEFAULT}. */
  private Optional<Scalar> value(Expr expr) {
    return expr instanceof Expr.Default ? Optional.empty() : Optional.of(exprs.bind(expr));
  }

  private List<Optional<Scalar>> values(Expr list) {
    if (list instanceof Expr.Row written) {
      return written.fields().stream().anyMatch(Expr.Star.class::isInstance)
          ? new Composites(exprs).fields(written).stream().map(Optional::of).toList()
          : written.fields().stream().map(this::value).toList();
    } else if (list instanceof Expr.Subquery query && query.kind() == Expr.Subquery.Kind.SCALAR) {
      Scalar subquery = new SubqueryBinder(exprs).row(query.query());
      ValueSlot slot = exprs.binding().slot(subquery.type(), "", "row");
      subqueries.put(slot, subquery);
      List<Type.Field> fields = slot.type().fields();
      return IntStream.range(0, fields.size())
          .mapToObj(i ->
              Optional.<Scalar>of(
                  Form.FIELD.of(
                      fields.get(i).type(),
                      List.of(slot, new Scalar.Constant(Types.INT4, (long) i)))))
          .toList();
    }
    throw SqlException.notSupported(
            "setting several columns to anything but a list of values or a subquery")
        .at(list.at());
  }

  private void assign(Write.Target column, Optional<Scalar> given) {
    int position = target.position(column);
    boolean isElement = !column.subscripts().isEmpty();
    Boolean wasElement = assigned.put(position, isElement);
    if (wasElement != null && !(wasElement && isElement)) {
      throw SqlState.SYNTAX_ERROR
          .error("multiple assignments to same column \"%s\"", column.name())
          .at(column.at());
    } else if (isElement && given.isEmpty()) {
      throw SqlException.notSupported("setting an element to DEFAULT");
    }
    Scalar value =
        given
            .map(each ->
                isElement
                    ? new Composites(exprs)
                        .withElement(row.get(position), column.subscripts(), each)
                    : each)
            .map(each -> target.assigned(position, each, /* isOverriding= */ false))
            .orElseGet(() -> target.defaultValue(position));
    row.set(position, target.mergeable(position, value));
  }
}
