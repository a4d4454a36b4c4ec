package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.CollationUses;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Binds operators and the other forms of comparison, also between rows. Binding turns parsed syntax
 * ({@code Expr}) into a typed expression that can be evaluated ({@code Scalar}).
 */
record Comparisons(ExprBinder exprs) {
  private static final Set<String> ROW_SYMBOLS = Set.of("=", "<>", "<", "<=", ">", ">=");

  /**
   * Comparing rows by {@code <} or {@code >} nests one level for each field. More levels are
   * refused, like deep nesting in any other expression.
   */
  private static final int ORDERED_FIELDS_MAX = 100;

  Scalar operator(Expr.Operator operator) {
    List<Expr> operands = operator.operands();
    if (operands.size() == 2
        && operands.get(0) instanceof Expr.Row
        && ROW_SYMBOLS.contains(operator.symbol())) {
      if (operands.get(1) instanceof Expr.Row) {
        return compare(fields(operands.get(0)), operator.symbol(), fields(operands.get(1)));
      } else if (operands.get(1) instanceof Expr.Subquery) {
        throw SqlException.notSupported(
            "comparing a row with a subquery, except by IN, ANY or ALL");
      }
    }
    return exprs.coercions().operator(operator.symbol(), exprs.bind(operands));
  }

  /** The values of a row as it is written, or one value. */
  List<Scalar> fields(Expr expr) {
    return expr instanceof Expr.Row row
        ? new Composites(exprs).fields(row)
        : List.of(exprs.bind(expr));
  }

  /** Compares rows field by field. */
  Scalar compare(List<Scalar> left, String symbol, List<Scalar> right) {
    requireSameSize(left, right);
    if (symbol.equals("=") || symbol.equals("<>") || left.size() == 1) {
      List<Scalar> pairs =
          Streams.zip(left.stream(), right.stream(), (a, b) -> compare(a, symbol, b)).toList();
      return pairs.size() == 1
          ? pairs.get(0)
          : (symbol.equals("=") ? Form.AND : Form.OR).of(Types.BOOL, pairs);
    } else if (!ROW_SYMBOLS.contains(symbol) || left.size() > ORDERED_FIELDS_MAX) {
      throw SqlException.notSupported("the operator " + symbol + " between these rows");
    }
    // (a, ...) <= (b, ...) becomes: a < b OR (a = b AND the same comparison of the remaining
    // fields).
    Scalar rest = compare(left.subList(1, left.size()), symbol, right.subList(1, right.size()));
    // The first field of each side is used twice. `share` computes it only once, unless it is small
    // and has no effects.
    return exprs.share(
        left.get(0),
        a ->
            exprs.share(
                right.get(0),
                b ->
                    Form.OR.test(
                        compare(a, symbol.substring(0, 1), b),
                        Form.AND.test(compare(a, "=", b), rest))));
  }

  private Scalar compare(Scalar left, String symbol, Scalar right) {
    return exprs
        .coercions()
        .argument(
            exprs.coercions().operator(symbol, List.of(left, right)), Types.BOOL, "a comparison");
  }

  private static void requireSameSize(List<Scalar> left, List<Scalar> right) {
    if (left.size() != right.size()) {
      throw SqlState.SYNTAX_ERROR.error("unequal number of entries in row expressions");
    } else if (left.isEmpty()) {
      throw SqlException.notSupported("comparing rows without fields");
    }
  }

  Scalar distinct(Expr.Distinct distinct) {
    boolean areRows = distinct.left() instanceof Expr.Row && distinct.right() instanceof Expr.Row;
    List<Scalar> left = areRows ? fields(distinct.left()) : List.of(exprs.bind(distinct.left()));
    List<Scalar> right = areRows ? fields(distinct.right()) : List.of(exprs.bind(distinct.right()));
    requireSameSize(left, right);
    List<Scalar> pairs =
        Streams.zip(
                left.stream(),
                right.stream(),
                (a, b) ->
                    Form.IS_DISTINCT.of(
                        Types.BOOL, exprs.coercions().operator("=", List.of(a, b)).operands()))
            .toList();
    return areRows ? Form.OR.of(Types.BOOL, pairs) : pairs.get(0);
  }

  /**
   * Binds {@code IN} with a list. It becomes {@code = ANY} of an array if the values have a common
   * type, and otherwise an {@code OR} of comparisons.
   */
  Scalar in(Expr.In in) {
    if (in.operand() instanceof Expr.Row) {
      List<Scalar> left = fields(in.operand());
      List<Scalar> alternatives = new ArrayList<>();
      for (Expr row : in.list()) {
        // Each alternative repeats the left row, which counts against the limit on a statement's
        // size.
        left.forEach(exprs.binding()::countParts);
        alternatives.add(compare(left, "=", fields(row)));
      }
      return Form.OR.of(Types.BOOL, alternatives);
    }
    Scalar left = exprs.bind(in.operand());
    List<Scalar> list = exprs.bind(in.list());
    if (list.size() == 1) {
      return compare(left, "=", list.get(0));
    }
    return elementType(left, list)
        .map(type ->
            each(
                left,
                "=",
                /* isAll= */ false,
                Form.ARRAY.of(type.array(), exprs.coercions().implicit(list, type))))
        .orElseGet(() ->
            exprs.share(
                left,
                value ->
                    Form.OR.of(
                        Types.BOOL,
                        list.stream().map(each -> compare(value, "=", each)).toList())));
  }

  private static Optional<Type> elementType(Scalar left, List<Scalar> list) {
    try {
      Type type =
          Coercions.common("IN", Lists.asList(left, list.toArray(Scalar[]::new))).withoutModifier();
      return Optional.of(type).filter(found -> found.arrayOid() != 0 && !found.isRow());
    } catch (SqlException noCommonType) {
      return Optional.empty();
    }
  }

  /** Binds {@code left symbol ANY (array)}, or {@code ALL} if {@code isAll}. */
  Scalar each(Scalar left, String symbol, boolean isAll, Scalar array) {
    Type element =
        array.type().equals(Types.UNKNOWN)
            ? Types.UNKNOWN
            : array
                .type()
                .element()
                .orElseThrow(() ->
                    SqlState.WRONG_OBJECT_TYPE.error(
                        "op ANY/ALL (array) requires array on right side"));
    Routine operator =
        CollationUses.withDefault(
            exprs.binding().routines().operator(symbol, List.of(left.type(), element)),
            exprs.coercions()::defaultCollation);
    if (!operator.result().is(Types.BOOL)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "op ANY/ALL (array) requires operator to yield boolean");
    }
    Type wanted = operator.parameters().get(1);
    return new Quantified(
        operator,
        isAll,
        exprs.coercions().implicit(left, operator.parameters().get(0)),
        (element.is(wanted) && element.equatesLike(wanted))
            ? array
            : exprs.coercions().implicit(array, wanted.array()));
  }

  /** Like PostgreSQL, it turns {@code NOT IN} into {@code <> ALL}. */
  Scalar negate(Scalar condition) {
    return condition instanceof Quantified each
            && !each.isAll()
            && each.operator().name().equals("=")
        ? each(each.left(), "<>", /* isAll= */ true, each.array())
        : Form.NOT.test(condition);
  }
}
