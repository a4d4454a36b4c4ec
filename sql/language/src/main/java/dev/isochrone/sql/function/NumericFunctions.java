package dev.isochrone.sql.function;

import com.google.common.math.BigIntegerMath;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/** Arithmetic and rounding of {@code numeric}, with PostgreSQL's result scales. */
final class NumericFunctions {
  /** A result that is not exact gets at least this many significant digits. */
  static final int DIGITS = 16;

  private static final int INEXACT_SCALE_MAX = 1000;
  private static final int FACTORIAL_MAX = 32_177;

  private NumericFunctions() {}

  static void define(Overloads overloads) {
    binary(overloads, BigDecimal::add, "+");
    binary(overloads, BigDecimal::subtract, "-");
    binary(
        overloads,
        (a, b) -> round(a.multiply(b), a.scale() + b.scale(), RoundingMode.HALF_UP),
        "*");
    binary(overloads, NumericFunctions::divide, "/");
    binary(overloads, (a, b) -> a.subtract(b.multiply(quotient(a, b))), "%", "mod");
    binary(overloads, NumericFunctions::quotient, "div");
    binary(overloads, NumericPowers::power, "^", "pow", "power");
    binary(overloads, NumericPowers::log, "log");
    unary(overloads, x -> NumericPowers.log(BigDecimal.TEN, x), "log", "log10");
    unary(overloads, NumericPowers::ln, "ln");
    unary(overloads, NumericPowers::exp, "exp");
    unary(overloads, NumericPowers::sqrt, "sqrt");
    unary(overloads, x -> x, "+");
    unary(overloads, BigDecimal::negate, "-");
    unary(overloads, BigDecimal::abs, "abs", "@");
    unary(overloads, x -> BigDecimal.valueOf(x.signum()), "sign");
    unary(overloads, x -> x.setScale(0, RoundingMode.HALF_UP), "round");
    unary(overloads, x -> x.setScale(0, RoundingMode.DOWN), "trunc");
    unary(overloads, x -> x.setScale(0, RoundingMode.CEILING), "ceil", "ceiling");
    unary(overloads, x -> x.setScale(0, RoundingMode.FLOOR), "floor");
    unary(overloads, Numerics::trim, "trim_scale");
    overloads.add(
        "round(numeric, int4) numeric",
        (BigDecimal x, Long scale) -> round(x, scale, RoundingMode.HALF_UP));
    overloads.add(
        "trunc(numeric, int4) numeric",
        (BigDecimal x, Long scale) -> round(x, scale, RoundingMode.DOWN));
    overloads.add("scale(numeric) int4", (BigDecimal x) -> (long) x.scale());
    overloads.add("min_scale(numeric) int4", (BigDecimal x) -> (long) Numerics.trim(x).scale());
    overloads.lacking("gcd(numeric, numeric)");
    overloads.lacking("lcm(numeric, numeric)");
    overloads.lacking("width_bucket(anycompatible, anycompatiblearray)");
    overloads.add("factorial(int8) numeric", (Long n) -> factorial(n));
    overloads.scalar(
        "width_bucket(numeric, numeric, numeric, int4) int4",
        call -> widthBucket(call.get(0), call.get(1), call.get(2), call.integer(3)));
  }

  private static void unary(
      Overloads overloads, UnaryOperator<BigDecimal> function, String... names) {
    for (String name : names) {
      overloads.add(name + "(numeric) numeric", (BigDecimal x) -> Numerics.of(function.apply(x)));
    }
  }

  private static void binary(
      Overloads overloads, BinaryOperator<BigDecimal> function, String... names) {
    for (String name : names) {
      overloads.add(
          name + "(numeric, numeric) numeric",
          (BigDecimal a, BigDecimal b) -> Numerics.of(function.apply(a, b)));
    }
  }

  /**
   * Divides with PostgreSQL's result scale, which follows from an estimate of the quotient's size
   * in digits of base 10,000.
   */
  static BigDecimal divide(BigDecimal a, BigDecimal b) {
    int weight = weight(a) - weight(b) - (firstDigit(a) <= firstDigit(b) ? 1 : 0);
    return a.divide(divisor(b), inexactScale(4 * weight, a, b), RoundingMode.HALF_UP);
  }

  /**
   * Returns the scale for an inexact result that has about {@code integerDigits} digits before its
   * point. The scale gives {@code DIGITS} significant digits, and is at least that of each input,
   * up to a limit.
   */
  static int inexactScale(int integerDigits, BigDecimal... inputs) {
    int scale = DIGITS - integerDigits;
    for (BigDecimal input : inputs) {
      scale = Math.max(scale, input.scale());
    }
    return Math.min(scale, INEXACT_SCALE_MAX);
  }

  /** The exponent of the first digit in base 10,000, on which PostgreSQL's scales depend. */
  static int weight(BigDecimal x) {
    return x.signum() == 0 ? 0 : Math.floorDiv(Numerics.integerDigits(x) - 1, 4);
  }

  private static int firstDigit(BigDecimal x) {
    return x.abs().scaleByPowerOfTen(-4 * weight(x)).intValue();
  }

  private static BigDecimal quotient(BigDecimal a, BigDecimal b) {
    return a.divide(divisor(b), 0, RoundingMode.DOWN);
  }

  static BigDecimal divisor(BigDecimal value) {
    if (value.signum() == 0) {
      throw MathErrors.divisionByZero();
    }
    return value;
  }

  private static BigDecimal round(BigDecimal x, long scale, RoundingMode mode) {
    int least = -Numerics.INTEGER_DIGITS_MAX - 1;
    return Numerics.of(
        x.setScale(Ints.constrainToRange((int) scale, least, Numerics.SCALE_MAX), mode));
  }

  private static BigDecimal factorial(long n) {
    if (n < 0) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "factorial of a negative number is undefined");
    } else if (n > FACTORIAL_MAX) {
      throw Numerics.overflow();
    }
    return new BigDecimal(BigIntegerMath.factorial((int) n));
  }

  private static long widthBucket(BigDecimal x, BigDecimal from, BigDecimal to, long count) {
    MathErrors.checkBuckets(count, from.compareTo(to) != 0);
    BigDecimal buckets = BigDecimal.valueOf(count);
    BigDecimal below =
        x.subtract(from).multiply(buckets).divide(to.subtract(from), 0, RoundingMode.FLOOR);
    return Numerics.round(Types.INT4, below.min(buckets).add(BigDecimal.ONE).max(BigDecimal.ZERO));
  }
}
