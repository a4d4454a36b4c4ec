package dev.isochrone.sql.optimize;

import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A condition that compares a value of one node with a value that does not depend on that node.
 *
 * @param symbol with the own value on its left
 * @param isAny whether the other value is an array, of which any element may be equal
 */
record Comparison(Scalar own, String symbol, Scalar other, boolean isAny) {
  private static final Map<String, String> MIRRORS =
      Map.of("=", "=", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

  /** A lookup reads all combinations of its lists, so long ones cost more than they save. */
  private static final int ALTERNATIVES_MAX = 30;

  static Optional<Comparison> of(Scalar condition, Collection<ValueSlot> slots) {
    boolean isAny =
        condition instanceof Quantified each && !each.isAll() && each.operator().name().equals("=");
    String symbol =
        isAny ? "=" : condition instanceof Scalar.Call call ? call.routine().name() : "";
    String mirror = MIRRORS.get(symbol);
    if (mirror == null || condition.isVolatile()) {
      return Optional.empty();
    }
    Scalar left = condition.operands().get(0);
    Scalar right = condition.operands().get(1);
    boolean isLeftOwn = Scalars.readsAny(left, slots);
    if (isLeftOwn == Scalars.readsAny(right, slots) || (isAny && !isLeftOwn)) {
      return Optional.empty();
    }
    return Optional.of(
        isLeftOwn
            ? new Comparison(left, symbol, right, isAny)
            : new Comparison(right, mirror, left, isAny));
  }

  /**
   * The condition itself, or for {@code OR} the lists that it amounts to: {@code a IN (1, 2)} for
   * {@code a = 1 OR (a = 2 AND b > 0)}.
   */
  static Stream<Comparison> impliedBy(Scalar condition, Collection<ValueSlot> slots) {
    if (!(condition instanceof Scalar.Special or)
        || or.form() != Form.OR
        || or.operands().size() > ALTERNATIVES_MAX) {
      return of(condition, slots).stream();
    }
    Map<Scalar, List<Scalar>> values = new LinkedHashMap<>();
    for (Scalar alternative : or.operands()) {
      Map<Scalar, Scalar> equal = new LinkedHashMap<>();
      Scalars.conjuncts(alternative)
          .forEach(
              part ->
                  of(part, slots)
                      .filter(Comparison::isEquality)
                      .ifPresent(found -> equal.put(found.own, found.other)));
      equal.forEach(
          (own, other) -> values.computeIfAbsent(own, any -> new ArrayList<>()).add(other));
    }
    return values.entrySet().stream()
        .filter(
            each ->
                each.getValue().size() == or.operands().size()
                    && each.getKey().type().arrayOid() != 0)
        .map(
            each ->
                new Comparison(
                    each.getKey(),
                    "=",
                    Form.ARRAY.of(each.getKey().type().array(), each.getValue()),
                    /* isAny= */ true));
  }

  boolean isEquality() {
    return symbol.equals("=") && !isAny;
  }

  /**
   * Whether the own value is this column, compared as its index compares it. Only {@code char}
   * ignores trailing spaces.
   */
  boolean isOf(ValueSlot column) {
    return Scalars.withoutRelabels(own).equals(column)
        && own.type().is(Types.BPCHAR) == column.type().is(Types.BPCHAR);
  }
}
