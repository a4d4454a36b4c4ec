package dev.isochrone.sql.syntax;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the literals that are <b>plain values</b>: a statement only stores them, or compares with
 * them. A parameter can replace such a literal, so that statements with different values share a
 * plan. Other literals can be more than values: {@code ORDER BY 1} names a column, and the key in
 * {@code data ->> 'key'} chooses an index.
 *
 * <p>The parser reports each condition and each column's value to this class while it reads a text.
 *
 * <pre>
 *   place                   plain values
 *   VALUES, SET             the operands of operators, casts, lower and upper
 *   WHERE, ON of a join     the same, within a side of a comparison or IN that names no column
 * </pre>
 */
final class PlainValues {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");
  private static final Set<String> FUNCTIONS = Set.of("lower", "upper");

  private final Multiset<Integer> found = TreeMultiset.create();

  /**
   * Returns the positions of the plain values in a text, ascending. It leaves out the literals that
   * the tree has twice, such as the left side of {@code BETWEEN}, because each use can give a
   * string another type.
   */
  static List<Integer> in(String text) {
    PlainValues values = new PlainValues();
    Tokens in = new Tokens(text);
    in.reportValues(values);
    var _ = Parser.split(in);
    return values.found.elementSet().stream().filter(at -> values.found.count(at) == 1).toList();
  }

  void onCondition(Expr condition) {
    if (condition instanceof Expr.Junction junction) {
      junction.operands().forEach(this::onCondition);
    } else if (condition instanceof Expr.Not not) {
      onCondition(not.operand());
    } else if (condition instanceof Expr.In in && !(in.operand() instanceof Expr.Row)) {
      in.list().forEach(this::onSide);
    } else if (condition instanceof Expr.EachElement each) {
      onSide(each.array());
    } else if (condition instanceof Expr.Operator each && COMPARISONS.contains(each.symbol())) {
      each.operands().forEach(this::onSide);
    }
  }

  private void onSide(Expr side) {
    if (isConstant(side)) {
      onValue(side);
    }
  }

  void onValue(Expr value) {
    if (value instanceof Expr.Literal literal
        && literal.kind() != Expr.Literal.Kind.BOOLEAN
        && literal.kind() != Expr.Literal.Kind.NULL) {
      found.add(literal.at());
    }
    operandsOf(value).ifPresent(operands -> operands.forEach(this::onValue));
  }

  private static boolean isConstant(Expr expr) {
    return expr instanceof Expr.Literal
        || operandsOf(expr)
            .filter(all -> all.stream().allMatch(PlainValues::isConstant))
            .isPresent();
  }

  /**
   * Returns the operands of an operator, a cast with {@code ::}, {@code lower} or {@code upper}.
   * Empty for all other expressions. That includes a cast that begins before its operand, such as
   * {@code date '2026-01-01'}.
   */
  private static Optional<List<Expr>> operandsOf(Expr expr) {
    return switch (expr) {
      case Expr.Operator operator -> Optional.of(operator.operands());
      case Expr.Cast cast when cast.at() > cast.operand().at() ->
          Optional.of(List.of(cast.operand()));
      case Expr.Call call when FUNCTIONS.contains(call.name().name()) ->
          Optional.of(call.arguments());
      default -> Optional.empty();
    };
  }
}
