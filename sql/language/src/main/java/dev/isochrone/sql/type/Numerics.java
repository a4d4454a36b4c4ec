package dev.isochrone.sql.type;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/** The ranges of the types of numbers. */
public final class Numerics {
  /** The most digits of a {@code numeric} before its point. */
  public static final int INTEGER_DIGITS_MAX = 131_072;

  /** The most digits of a {@code numeric} after its point. */
  public static final int SCALE_MAX = 16_383;

  private Numerics() {}

  /** Makes a valid {@code numeric}: within the limits, and without a negative scale. */
  public static BigDecimal of(BigDecimal value) {
    if (value.scale() > SCALE_MAX
        || (value.signum() != 0 && integerDigits(value) > INTEGER_DIGITS_MAX)) {
      throw overflow();
    }
    return value.scale() < 0 ? value.setScale(0) : value;
  }

  /** The digits before the point of a number other than zero: 2 for 12.5, and -1 for 0.05. */
  public static int integerDigits(BigDecimal value) {
    return value.precision() - value.scale();
  }

  /**
   * Drops the zeros at the end of the fraction, by a binary search for the least scale. The JDK's
   * {@code stripTrailingZeros} takes quadratic time.
   */
  public static BigDecimal trim(BigDecimal value) {
    BigDecimal trimmed = value;
    for (int step = Integer.highestOneBit(value.scale()); step > 0; step /= 2) {
      BigDecimal shorter = trimmed.setScale(Math.max(0, trimmed.scale() - step), RoundingMode.DOWN);
      trimmed = shorter.compareTo(trimmed) == 0 ? shorter : trimmed;
    }
    return trimmed;
  }

  public static SqlException overflow() {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("value overflows numeric format");
  }

  /** Returns the value if the integer type can hold it. */
  public static long fit(Type type, long value) {
    int unused = Long.SIZE - Byte.SIZE * type.length();
    if (value << unused >> unused != value) {
      throw outOfRange(type);
    }
    return value;
  }

  /** Rounds to an integer type, halves away from zero. */
  public static long round(Type type, BigDecimal value) {
    BigInteger integer = value.setScale(0, RoundingMode.HALF_UP).toBigInteger();
    if (integer.bitLength() >= Long.SIZE) {
      throw outOfRange(type);
    }
    return fit(type, integer.longValue());
  }

  /** Rounds to an integer type, halves to the even neighbor. */
  public static long round(Type type, double value) {
    double integer = Math.rint(value);
    if (!(integer >= -0x1p63 && integer < 0x1p63)) {
      throw outOfRange(type);
    }
    return fit(type, (long) integer);
  }

  public static SqlException outOfRange(Type type) {
    return SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("%s out of range", type);
  }

  /**
   * Returns a floating-point result, or throws if it has overflowed or underflowed.
   *
   * @param mayBeInfinite whether an infinite result is correct, as for an infinite operand
   * @param mayBeZero whether a result of zero is correct
   */
  public static double checkFloat(double result, boolean mayBeInfinite, boolean mayBeZero) {
    if ((Double.isInfinite(result) && !mayBeInfinite) || (result == 0 && !mayBeZero)) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "value out of range: %s", result == 0 ? "underflow" : "overflow");
    }
    return result;
  }
}
