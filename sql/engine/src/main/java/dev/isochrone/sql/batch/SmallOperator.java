package dev.isochrone.sql.batch;

import dev.isochrone.sql.plan.Scalar;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The operators that work on the small values of {@link Vector}s. A vector has the values of one
 * column for a batch of rows. A value is <b>small</b> if a {@code long} and a decimal scale can
 * hold it, such as 1.50 as 150 with the scale 2.
 *
 * <p>The operators never throw: on an overflow they give up, and the caller uses the ordinary
 * operator. A comparison gives 1 for true and 0 for false.
 */
enum SmallOperator {
  PLUS,
  MINUS,
  TIMES,
  EQUAL,
  UNEQUAL,
  LESS,
  AT_MOST,
  GREATER,
  AT_LEAST;

  private static final Map<String, SmallOperator> ARITHMETIC =
      Map.of("+", PLUS, "-", MINUS, "*", TIMES);
  private static final Map<String, SmallOperator> COMPARISONS =
      Map.of("=", EQUAL, "<>", UNEQUAL, "<", LESS, "<=", AT_MOST, ">", GREATER, ">=", AT_LEAST);

  private static final long[] POWERS_OF_TEN =
      LongStream.iterate(1, power -> 10 * power).limit(Vector.DIGITS_MAX + 1).toArray();

  /** Stands for a result that a {@code long} can't hold. */
  private static final long OVERFLOW = Long.MIN_VALUE;

  static @Nullable SmallOperator find(Scalar.Call call) {
    List<Vector.Kind> kinds =
        call.operands().stream().map(each -> Vector.Kind.of(each.type())).toList();
    if (kinds.size() != 2 || kinds.get(0) != kinds.get(1) || kinds.get(0) == Vector.Kind.OTHER) {
      return null;
    }
    String name = call.routine().name();
    boolean isNumber = kinds.get(0) == Vector.Kind.INTEGER || kinds.get(0) == Vector.Kind.DECIMAL;
    return isNumber && ARITHMETIC.containsKey(name) ? ARITHMETIC.get(name) : COMPARISONS.get(name);
  }

  /**
   * Computes and sets the result of a row. Returns false, and sets nothing, if the result needs
   * more than {@code bits} bits or too large a scale.
   */
  boolean tryApply(Vector left, Vector right, int row, Vector results, int bits) {
    long a = left.number(row);
    long b = right.number(row);
    int scale = left.scale(row);
    int other = right.scale(row);
    if (this == TIMES) {
      scale += other;
    } else if (scale < other) {
      a = multiply(a, POWERS_OF_TEN[other - scale]);
      scale = other;
    } else if (scale > other) {
      b = multiply(b, POWERS_OF_TEN[scale - other]);
    }
    long result = apply(a, b);
    // A result fits if shifting the unused high bits out and back in leaves it unchanged.
    int unused = Long.SIZE - bits;
    if (a == OVERFLOW
        || b == OVERFLOW
        || result == OVERFLOW
        || scale > Vector.DIGITS_MAX
        || result << unused >> unused != result) {
      return false;
    }
    results.setSmall(row, result, results.kind() == Vector.Kind.DECIMAL ? scale : 0);
    return true;
  }

  private long apply(long a, long b) {
    return switch (this) {
      case PLUS -> add(a, b);
      case MINUS -> add(a, -b);
      case TIMES -> multiply(a, b);
      case EQUAL -> a == b ? 1 : 0;
      case UNEQUAL -> a != b ? 1 : 0;
      case LESS -> a < b ? 1 : 0;
      case AT_MOST -> a <= b ? 1 : 0;
      case GREATER -> a > b ? 1 : 0;
      case AT_LEAST -> a >= b ? 1 : 0;
    };
  }

  private static long add(long a, long b) {
    long sum = a + b;
    // The sum has overflowed if its sign differs from that of both operands.
    return ((a ^ sum) & (b ^ sum)) < 0 ? OVERFLOW : sum;
  }

  private static long multiply(long a, long b) {
    long product = a * b;
    // The product fits if its high 64 bits only repeat its sign.
    return Math.multiplyHigh(a, b) == product >> (Long.SIZE - 1) ? product : OVERFLOW;
  }
}
