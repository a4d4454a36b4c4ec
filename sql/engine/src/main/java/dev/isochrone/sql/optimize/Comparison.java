package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.PathBound;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A condition in the form that an index needs: a value of the scanned table, an operator, and a
 * value that does not depend on that table. For a scan of {@code t}, {@code 5 < t.x} becomes {@code
 * t.x > 5}. A <b>slot</b> here is the place of a column's value during a query, and the parameter
 * {@code slots} has those of the scanned table.
 *
 * @param own the side that reads the table's slots
 * @param symbol the operator, with the own value on its left
 * @param other the other side; a dummy for {@code IS NULL} and {@code IS NOT NULL}
 * @param isAny whether the other value is an array, of which any element may be equal
 */
record Comparison(Scalar own, String symbol, Scalar other, boolean isAny) {
  static final String IS_NULL = "is null";
  static final String IS_NOT_NULL = "is not null";

  private static final Map<String, String> MIRRORS =
      Map.of("=", "=", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

  /**
   * The most branches of an {@code OR} that become a list. A lookup reads all combinations of its
   * lists, so long lists cost more than they save.
   */
  static final int ALTERNATIVES_MAX = 30;

  /**
   * Empty unless the condition compares by {@code =}, {@code = ANY} or an order, and exactly one
   * side reads these slots.
   */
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
    // Exactly one side must read the table. In "x = ANY (array)", it must be the left side: a
    // comparison can't express a search for a value within the table's own array.
    if (isLeftOwn == Scalars.readsAny(right, slots) || (isAny && !isLeftOwn)) {
      return Optional.empty();
    }
    return Optional.of(
        isLeftOwn
            ? new Comparison(left, symbol, right, isAny)
            : new Comparison(right, mirror, left, isAny));
  }

  /**
   * The comparisons that hold whenever a condition does. That is the condition itself, or for
   * {@code OR} the lists that it amounts to: {@code a IN (1, 2)} for {@code a = 1 OR (a = 2 AND b >
   * 0)}.
   */
  static Stream<Comparison> impliedBy(Scalar condition, Collection<ValueSlot> slots) {
    if (!(condition instanceof Scalar.Special or)
        || or.form() != Form.OR
        || or.operands().size() > ALTERNATIVES_MAX) {
      return of(condition, slots).or(() -> ofTest(condition)).stream();
    }
    Map<Scalar, List<Scalar>> values = new LinkedHashMap<>();
    for (Scalar alternative : or.operands()) {
      Map<Scalar, Scalar> equal = new LinkedHashMap<>();
      withoutGuarded(Scalars.conjuncts(alternative), slots)
          .forEach(part ->
              of(part, slots)
                  .filter(Comparison::isEquality)
                  .ifPresent(found -> equal.put(found.own, found.other)));
      equal.forEach(
          (own, other) -> values.computeIfAbsent(own, any -> new ArrayList<>()).add(other));
    }
    // An own value gets a list only if every branch has an equality for it, and if its type has an
    // array type.
    return values.entrySet().stream()
        .filter(each ->
            each.getValue().size() == or.operands().size() && each.getKey().type().arrayOid() != 0)
        .map(each ->
            new Comparison(
                each.getKey(),
                "=",
                Form.ARRAY.of(each.getKey().type().array(), each.getValue()),
                /* isAny= */ true));
  }

  /**
   * The parts of one branch of an {@code OR} whose values an index may compute before any condition
   * is tested. It drops each later part whose value could fail for some outer rows, because an
   * earlier part may guard it. In {@code a.kind = 'id' AND b.id = a.target::int}, the cast fails
   * for rows of another kind, so a scan of {@code b} must not compute it in advance.
   *
   * <p>A part stays if it is the first one, if it is no comparison with the scanned table, or if
   * its other side has one value throughout the run or can't fail.
   */
  static List<Scalar> withoutGuarded(List<Scalar> parts, Collection<ValueSlot> slots) {
    return parts.stream()
        .filter(part ->
            part.equals(parts.get(0))
                || of(part, slots).stream()
                    .map(Comparison::other)
                    .allMatch(value -> Scalars.isFixed(value) || Restrictions.isHarmless(value)))
        .toList();
  }

  /**
   * Converts the other conditions that an index serves: {@code LIKE} with a fixed start, tests of
   * nulls, and booleans. Any remaining condition {@code c} becomes {@code c = true}, and {@code NOT
   * c} becomes {@code c = false}.
   */
  private static Optional<Comparison> ofTest(Scalar condition) {
    List<Scalar> operands = condition.operands();
    if (condition instanceof Scalar.Call call && call.routine().name().equals(PathBound.LIKE)) {
      Scalar pattern = operands.get(1);
      boolean isOpen =
          pattern instanceof Scalar.Constant constant
              && constant.value() instanceof String text
              && PathBound.fixedStart(text).isEmpty();
      return (operands.get(0).type().is(Types.TEXT) && Scalars.isFixed(pattern) && !isOpen)
          ? plain(operands.get(0), PathBound.LIKE, pattern)
          : Optional.empty();
    } else if (Form.IS_NULL.isOf(condition) || Form.IS_NOT_NULL.isOf(condition)) {
      // For a row, these test its fields.
      return operands.get(0).type().isRow()
          ? Optional.empty()
          : plain(
              operands.get(0),
              Form.IS_NULL.isOf(condition) ? IS_NULL : IS_NOT_NULL,
              Scalar.Constant.TRUE);
    } else if (!Form.NOT.isOf(condition)) {
      return plain(condition, "=", Scalar.Constant.TRUE);
    }
    // IS TRUE and IS FALSE are bound as IS NOT DISTINCT FROM, which is NOT (x IS DISTINCT FROM c).
    // If c is a constant other than null, that admits the same rows as x = c.
    Scalar negated = operands.get(0);
    return (Form.IS_DISTINCT.isOf(negated)
            && negated.operands().get(1) instanceof Scalar.Constant constant
            && constant.value() != null)
        ? plain(negated.operands().get(0), "=", constant)
        : plain(negated, "=", new Scalar.Constant(Types.BOOL, false));
  }

  private static Optional<Comparison> plain(Scalar own, String symbol, Scalar other) {
    return Optional.of(new Comparison(own, symbol, other, /* isAny= */ false));
  }

  boolean isEquality() {
    return symbol.equals("=") && !isAny;
  }

  /** Whether the values that meet it are next to each other in an index with this collation. */
  boolean fitsOrderOf(Type stored) {
    return isEquality()
        || stored.sortsLike(symbol.equals(PathBound.LIKE) ? Types.TEXT : own.type());
  }

  boolean isOf(Scalar key) {
    return isKey(own, key);
  }

  /**
   * Whether a value is this column or expression, compared as its index compares it. Only {@code
   * char} ignores trailing spaces.
   */
  static boolean isKey(Scalar value, Scalar key) {
    return Scalars.withoutRelabels(value).equals(Scalars.withoutRelabels(key))
        && value.type().is(Types.BPCHAR) == key.type().is(Types.BPCHAR);
  }
}
