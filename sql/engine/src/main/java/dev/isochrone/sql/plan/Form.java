package dev.isochrone.sql.plan;

import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The expressions that are not functions, because they skip operands or take any type. Where the
 * operands are not obvious, a constant's comment lists them.
 */
public enum Form {
  AND,
  OR,
  NOT,
  IS_NULL,
  IS_NOT_NULL,
  /** Two operands of one type. */
  IS_DISTINCT,
  /** Pairs of condition and result, and the result otherwise. */
  CASE,
  COALESCE,
  GREATEST,
  LEAST,
  ARRAY,
  ROW,
  /** A row, and the position of a field from 0. */
  FIELD,
  /** An array and an index. */
  SUBSCRIPT,
  /** An array, the first index and the last. */
  SLICE;

  public Scalar of(Type type, List<Scalar> operands) {
    return new Scalar.Special(type, this, operands);
  }

  /** Whether a scalar has this form. */
  public boolean isOf(Scalar scalar) {
    return scalar instanceof Scalar.Special special && special.form() == this;
  }

  /** A form whose result is a boolean. */
  public Scalar test(Scalar... operands) {
    return of(Types.BOOL, List.of(operands));
  }

  @Nullable Object evaluate(List<Scalar> operands, Execution run) {
    return switch (this) {
      case AND, OR -> junction(this == OR, operands, run);
      case NOT -> operands.get(0).evaluate(run) instanceof Boolean value ? !value : null;
      case IS_NULL, IS_NOT_NULL -> testNull(this == IS_NULL, operands.get(0).evaluate(run));
      case IS_DISTINCT ->
          Scalars.compare(
                  operands.get(0).type(),
                  operands.get(0).evaluate(run),
                  operands.get(1).evaluate(run))
              != 0;
      case CASE -> choose(operands, run);
      case COALESCE -> firstValue(operands, run);
      case GREATEST, LEAST -> extreme(this == GREATEST ? 1 : -1, operands, run);
      case ARRAY -> new SqlArray(Arrays.asList(run.evaluate(operands)), 1);
      case ROW -> Arrays.asList(run.evaluate(operands));
      case FIELD, SUBSCRIPT, SLICE -> part(run.evaluate(operands));
    };
  }

  /**
   * Evaluates {@code AND} or {@code OR} with SQL's nulls. The decisive value ends the evaluation:
   * false for {@code AND}, and true for {@code OR}.
   */
  private static @Nullable Boolean junction(
      boolean decisive, List<Scalar> operands, Execution run) {
    boolean hasNull = false;
    for (Scalar operand : operands) {
      if (!(operand.evaluate(run) instanceof Boolean value)) {
        hasNull = true;
      } else if (value == decisive) {
        return decisive;
      }
    }
    return hasNull ? null : !decisive;
  }

  /** A row is null if all its fields are, and not null if none is. */
  private static boolean testNull(boolean wanted, @Nullable Object value) {
    return value instanceof List<?> fields
        ? fields.stream().allMatch(field -> (field == null) == wanted)
        : (value == null) == wanted;
  }

  private static @Nullable Object choose(List<Scalar> operands, Execution run) {
    for (int i = 0; i + 1 < operands.size(); i += 2) {
      if (Boolean.TRUE.equals(operands.get(i).evaluate(run))) {
        return operands.get(i + 1).evaluate(run);
      }
    }
    return operands.get(operands.size() - 1).evaluate(run);
  }

  private static @Nullable Object firstValue(List<Scalar> operands, Execution run) {
    for (Scalar operand : operands) {
      Object value = operand.evaluate(run);
      if (value != null) {
        return value;
      }
    }
    return null;
  }

  private static @Nullable Object extreme(int sign, List<Scalar> operands, Execution run) {
    Object best = null;
    for (Scalar operand : operands) {
      Object value = operand.evaluate(run);
      if (best == null
          || (value != null && Integer.signum(operand.type().compare(value, best)) == sign)) {
        best = value;
      }
    }
    return best;
  }

  /**
   * Evaluates {@code FIELD}, {@code SUBSCRIPT} or {@code SLICE} from the values of its operands;
   * null if one of them is null. A subscript is treated as a slice of one element: its only index
   * is both the first and the last. A slice is cut down to the array's bounds, and a subscript
   * outside them gives null.
   */
  private @Nullable Object part(@Nullable Object[] values) {
    if (!(values[1] instanceof Long first)) {
      return null;
    }
    if (values[0] instanceof List<?> fields) {
      return fields.get(first.intValue());
    }
    if (!(values[0] instanceof SqlArray array)
        || !(values[values.length - 1] instanceof Long last)) {
      return null;
    }
    long from = Math.max(0, first - array.lowerBound());
    long to = Math.min(array.elements().size(), last - array.lowerBound() + 1);
    if (this == SUBSCRIPT) {
      return from < to ? array.elements().get((int) from) : null;
    }
    return new SqlArray(from < to ? array.elements().subList((int) from, (int) to) : List.of(), 1);
  }
}
