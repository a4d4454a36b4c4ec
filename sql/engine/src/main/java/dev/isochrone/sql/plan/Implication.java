package dev.isochrone.sql.plan;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.function.Immutability;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Proves that the rows of a query satisfy the predicate of a partial index, as {@code x > 5}
 * implies {@code x > 0} and {@code x IS NOT NULL}. It finds only simple proofs, so false means "not
 * proved".
 */
public final class Implication {
  private static final int ELEMENTS_MAX = 100;

  /** For each operator, the signs of the comparisons that satisfy it. */
  private static final Map<String, Set<Integer>> SIGNS =
      Map.of(
          "<",
          Set.of(-1),
          "<=",
          Set.of(-1, 0),
          "=",
          Set.of(0),
          "<>",
          Set.of(-1, 1),
          ">=",
          Set.of(0, 1),
          ">",
          Set.of(1));

  /**
   * A comparison with a constant. Any other condition {@code c} counts as {@code c = true}, and
   * {@code NOT c} as {@code c = false}.
   *
   * @param signs the results of comparing the left operand with the right one that satisfy it
   * @param side 1 if the constant is on the right, otherwise -1
   */
  private record Test(Scalar subject, Set<Integer> signs, int side, Object constant) {
    static Optional<Test> of(Scalar condition) {
      if (!(condition instanceof Scalar.Call call) || !SIGNS.containsKey(call.routine().name())) {
        boolean isNegated = Form.NOT.isOf(condition);
        return Optional.of(
            new Test(
                isNegated ? condition.operands().get(0) : condition, Set.of(0), 1, !isNegated));
      }
      Set<Integer> signs = Objects.requireNonNull(SIGNS.get(call.routine().name()));
      Scalar left = call.operands().get(0);
      Scalar right = call.operands().get(1);
      return valueOf(right)
          .map(value -> new Test(left, signs, 1, value))
          .or(() -> valueOf(left).map(value -> new Test(right, signs, -1, value)))
          .filter(any -> left.type().is(right.type()));
    }

    /**
     * Whether each value that passes this test also passes the other one. Only the order of the two
     * constants matters. So it puts its own constant at 0 and the other at -2, 0 or 2, and tries
     * the points at, between and around them.
     */
    boolean implies(Test other) {
      if (!subject.equals(other.subject)) {
        return false;
      }
      int distance = 2 * Integer.signum(subject.type().compare(other.constant, constant));
      return IntStream.rangeClosed(-3, 3)
          .filter(this::accepts)
          .allMatch(point -> other.accepts(point - distance));
    }

    private boolean accepts(int offset) {
      return signs.contains(side * Integer.signum(offset));
    }
  }

  private Implication() {}

  /** Whether all parts of the predicate are true whenever all conditions are. */
  public static boolean holds(List<Scalar> conditions, List<Scalar> predicate) {
    return predicate.stream().allMatch(part -> implies(Form.AND.of(Types.BOOL, conditions), part));
  }

  /**
   * Whether the predicate is true whenever the condition is.
   *
   * <p>It first takes {@code AND} and {@code OR} apart. The two cases that need all parts come
   * first, because they lose no proof. The two cases that need only one part follow. If no single
   * alternative of a wanted {@code OR} follows from the whole condition, the search goes on,
   * because one part of a known {@code AND} may still imply the whole {@code OR}.
   */
  private static boolean implies(Scalar condition, Scalar predicate) {
    if (condition.equals(predicate)) {
      return true;
    }
    Scalar known = expanded(condition);
    Scalar wanted = expanded(predicate);
    if (Form.AND.isOf(wanted)) {
      return wanted.operands().stream().allMatch(part -> implies(known, part));
    } else if (Form.OR.isOf(known)) {
      return known.operands().stream().allMatch(part -> implies(part, wanted));
    } else if (Form.OR.isOf(wanted)
        && wanted.operands().stream().anyMatch(part -> implies(known, part))) {
      return true;
    } else if (Form.AND.isOf(known)) {
      return known.operands().stream().anyMatch(part -> implies(part, wanted));
    } else if (Form.IS_NOT_NULL.isOf(wanted)) {
      // A true condition is not null. So if a null value would make the condition null, the value
      // is not null. `x = ANY (...)` can't be true for a null x either, but ALL can, with an empty
      // array. A row is left out, because its IS NOT NULL asks about each of its fields.
      Scalar value = wanted.operands().get(0);
      Scalar needed =
          (known instanceof Quantified any && !any.isAll() && any.operator().isStrict())
              ? any.left()
              : known;
      return !value.type().isRow() && isNullWith(needed, value);
    }
    return Test.of(known).flatMap(test -> Test.of(wanted).filter(test::implies)).isPresent();
  }

  /** Turns a comparison with a short list of constants into {@code AND} or {@code OR}. */
  private static Scalar expanded(Scalar condition) {
    if (condition instanceof Quantified each
        && valueOf(each.array()).orElse(null) instanceof SqlArray array
        && array.elements().size() <= ELEMENTS_MAX) {
      Type type = each.array().type().element().orElseThrow();
      List<Scalar> parts = new ArrayList<>();
      for (Object element : array.elements()) {
        parts.add(
            new Scalar.Call(
                each.operator(), List.of(each.left(), new Scalar.Constant(type, element))));
      }
      return (each.isAll() ? Form.AND : Form.OR).of(Types.BOOL, parts);
    }
    return condition;
  }

  /** Whether a scalar is null whenever the value is. */
  private static boolean isNullWith(Scalar scalar, Scalar value) {
    boolean isStrict =
        scalar instanceof Scalar.Conversion
            || Form.NOT.isOf(scalar)
            || (scalar instanceof Scalar.Call call && call.routine().isStrict());
    return scalar.equals(value)
        || (isStrict && scalar.operands().stream().anyMatch(operand -> isNullWith(operand, value)));
  }

  /**
   * Empty unless the scalar is a literal other than null, or an array or immutable cast of
   * literals.
   */
  private static Optional<Object> valueOf(Scalar scalar) {
    try {
      return Scalars.parts(scalar).allMatch(Implication::isLiteral)
          ? Optional.ofNullable(
              scalar.evaluate(new Execution(FixedContext.UNCANCELLED, new Object[0], 0)))
          : Optional.empty();
    } catch (SqlException e) {
      return Optional.empty(); // The query reports it, if it evaluates the cast.
    }
  }

  private static boolean isLiteral(Scalar part) {
    return part instanceof Scalar.Constant
        || Form.ARRAY.isOf(part)
        || (part instanceof Scalar.Conversion cast
            && Immutability.isImmutable(cast.operand().type(), cast.type()));
  }
}
