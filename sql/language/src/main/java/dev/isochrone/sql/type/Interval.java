package dev.isochrone.sql.type;

import java.math.BigInteger;
import java.util.function.LongBinaryOperator;

/**
 * A span of time. Months and days stay apart, because their lengths vary. Arithmetic throws if a
 * part overflows.
 */
public record Interval(int months, int days, long micros) {
  public static final Interval ZERO = new Interval(0, 0, 0);

  /** The days that a month counts for in comparisons and fractions. */
  public static final int MONTH_DAYS = 30;

  /** Makes an interval of parts that may be too large. */
  public static Interval of(long months, long days, long micros) {
    if (months != (int) months || days != (int) days) {
      throw Times.outOfRange("interval");
    }
    return new Interval((int) months, (int) days, micros);
  }

  /** The length in microseconds, by which intervals compare. */
  public BigInteger span() {
    return BigInteger.valueOf((long) months * MONTH_DAYS + days)
        .multiply(BigInteger.valueOf(Times.DAY))
        .add(BigInteger.valueOf(micros));
  }

  public Interval plus(Interval other) {
    return combine(other, Math::addExact);
  }

  public Interval minus(Interval other) {
    return combine(other, Math::subtractExact);
  }

  public Interval negate() {
    return ZERO.minus(this);
  }

  private Interval combine(Interval other, LongBinaryOperator exact) {
    try {
      return of(
          exact.applyAsLong(months, other.months),
          exact.applyAsLong(days, other.days),
          exact.applyAsLong(micros, other.micros));
    } catch (ArithmeticException e) {
      throw Times.outOfRange("interval");
    }
  }
}
