package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.optimize.Planner;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/**
 * Binds the queries within expressions: it resolves their names and types, plans them, and returns
 * a scalar that runs the plan. An {@code Expr.EachRow} is a comparison with each row of a query,
 * such as {@code a = ANY (SELECT ...)}.
 *
 * @param exprs binds the expression around the subquery, whose names the subquery can see
 */
public record SubqueryBinder(ExprBinder exprs) {
  Scalar bind(Expr.Subquery subquery) {
    Rows rows = rows(subquery.query());
    if (subquery.kind() == Expr.Subquery.Kind.EXISTS) {
      return plan(Subquery.Kind.EXISTS, rows.node(), Scalar.Constant.TRUE);
    } else if (rows.columns().size() != 1) {
      throw SqlState.SYNTAX_ERROR.error("subquery must return only one column");
    }
    return plan(
        subquery.kind() == Expr.Subquery.Kind.SCALAR ? Subquery.Kind.SCALAR : Subquery.Kind.ARRAY,
        rows);
  }

  /**
   * Binds {@code ANY} or {@code ALL} with a subquery. A single value is compared with an array of
   * the query's values. Otherwise the comparison runs inside the subquery, and {@code TRUE} is
   * compared with the array of its results.
   */
  Scalar each(Expr.EachRow each) {
    Comparisons comparisons = new Comparisons(exprs);
    List<Scalar> left = comparisons.fields(each.left());
    Rows rows = rows(each.query());
    if (left.size() == 1
        && rows.columns().size() == 1
        && rows.values().get(0).type().arrayOid() != 0) {
      return comparisons.each(
          left.get(0), each.symbol(), each.isAll(), plan(Subquery.Kind.ARRAY, rows));
    }
    Rows right = rows.project(exprs.binding(), "");
    return comparisons.each(
        Scalar.Constant.TRUE,
        "=",
        each.isAll(),
        plan(
            Subquery.Kind.ARRAY,
            right.node(),
            comparisons.compare(left, each.symbol(), right.values())));
  }

  /**
   * Binds {@code ANY} as an {@code EXISTS}, for a condition in which null counts as false. The
   * planner can then search the query's rows.
   */
  Scalar existsMatch(Expr.EachRow each) {
    Comparisons comparisons = new Comparisons(exprs);
    List<Scalar> left = comparisons.fields(each.left());
    Rows right = rows(each.query()).project(exprs.binding(), "");
    return plan(
        Subquery.Kind.EXISTS,
        new Filter(
            right.node(),
            Scalars.conjuncts(comparisons.compare(left, each.symbol(), right.values()))),
        Scalar.Constant.TRUE);
  }

  /**
   * Binds {@code NOT IN} for a row as a {@code NOT EXISTS}, for a condition in which null counts as
   * false. No row of the query may make the comparison true or null. Such a row is equal, or one of
   * the two rows has a null. These cases are spelled out in an extra condition, so that the planner
   * can search for them.
   */
  Scalar notIn(Expr.EachRow each) {
    Comparisons comparisons = new Comparisons(exprs);
    List<Scalar> left = comparisons.fields(each.left());
    Rows right = rows(each.query()).project(exprs.binding(), "");
    Scalar isEqual = comparisons.compare(left, "=", right.values());
    List<Scalar> cases = new ArrayList<>(List.of(isEqual));
    Scalars.conjuncts(isEqual).stream()
        .flatMap(pair -> pair.operands().stream())
        .forEach(value -> cases.add(Form.IS_NULL.test(value)));
    List<Scalar> conditions =
        List.of(Form.OR.of(Types.BOOL, cases), Form.COALESCE.test(isEqual, Scalar.Constant.TRUE));
    return Form.NOT.test(
        plan(Subquery.Kind.EXISTS, new Filter(right.node(), conditions), Scalar.Constant.TRUE));
  }

  /** The only row of a query as a record, or null without any. */
  public Scalar row(Query query) {
    Rows rows = rows(query).project(exprs.binding(), "");
    Type type =
        Types.record(
            rows.columns().stream()
                .map(column -> new Type.Field(column.name(), column.value().type()))
                .toList());
    return plan(Subquery.Kind.SCALAR, rows.node(), Form.ROW.of(type, rows.values()));
  }

  private Rows rows(Query query) {
    return new QueryBinder(exprs.binding(), exprs.scope().within(exprs)).bind(query);
  }

  private Scalar plan(Subquery.Kind kind, Node node, Scalar value) {
    return plan(kind, new Rows(node, List.of(new NamedValue("", value))));
  }

  private Scalar plan(Subquery.Kind kind, Rows oneColumn) {
    Rows projected = oneColumn.project(exprs.binding(), "");
    Planner planner = exprs.binding().planner();
    Node plan =
        switch (kind) {
          case EXISTS -> planner.planPresence(projected.node());
          case ARRAY -> planner.planListing(projected.node());
          case SCALAR -> planner.plan(projected.node());
        };
    return Subquery.of(kind, plan, plan.outputs().get(0));
  }
}
