package dev.isochrone.sql.function;

import static dev.isochrone.sql.function.NumericFunctions.inexactScale;
import static java.math.BigDecimal.ONE;
import static java.math.RoundingMode.HALF_UP;

import com.google.common.math.BigIntegerMath;
import com.google.common.primitives.Doubles;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Numerics;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Roots, powers and logarithms of {@code numeric}. Each function estimates the size of its result
 * as PostgreSQL 15 does, takes the result's scale from that estimate, and computes with some digits
 * to spare. A <b>magnitude</b> is such an estimate: about the decimal exponent of a number.
 */
final class NumericPowers {
  private static final int SPARE_DIGITS = 30;

  /** The most digits of an exponential. It bounds a call to about a second. */
  private static final int PRECISION_MAX = 5000;

  /** From this exponent on, an exponential overflows or is zero. */
  private static final int EXPONENT_END = 6000;

  private static final double LOG10_E = 0.434294481903252;

  private NumericPowers() {}

  static BigDecimal sqrt(BigDecimal x) {
    MathErrors.checkSquareRoot(x.signum());
    return sqrt(x, inexactScale(2 * NumericFunctions.weight(x) + 1, x));
  }

  static BigDecimal sqrt(BigDecimal x, int scale) {
    BigInteger square = x.scaleByPowerOfTen(2 * (scale + 1)).toBigInteger();
    return new BigDecimal(BigIntegerMath.sqrt(square, RoundingMode.DOWN), scale + 1)
        .setScale(scale, HALF_UP);
  }

  static BigDecimal exp(BigDecimal x) {
    return exp(x, inexactScale((int) Math.max(-EXPONENT_END, x.doubleValue() * LOG10_E), x));
  }

  private static BigDecimal exp(BigDecimal x, int scale) {
    double estimate = x.doubleValue();
    if (estimate >= EXPONENT_END) {
      throw Numerics.overflow();
    } else if (estimate <= -EXPONENT_END) {
      return BigDecimal.valueOf(0, scale);
    }
    return exponential(x, context(estimate * LOG10_E + scale)).setScale(scale, HALF_UP);
  }

  static BigDecimal ln(BigDecimal x) {
    MathErrors.checkLogarithm(x.signum());
    int scale = inexactScale(lnMagnitude(x), x);
    return logarithm(x, scale).setScale(scale, HALF_UP);
  }

  static BigDecimal log(BigDecimal base, BigDecimal x) {
    MathErrors.checkLogarithm(Math.min(base.signum(), x.signum()));
    int magnitude = lnMagnitude(x) - lnMagnitude(base);
    int scale = inexactScale(magnitude, base, x);
    int needed = scale + Math.max(0, magnitude) - lnMagnitude(base);
    return logarithm(x, needed)
        .divide(NumericFunctions.divisor(logarithm(base, needed)), scale, HALF_UP);
  }

  /**
   * Raises to a power: by repeated squaring if the exponent is an {@code int}, and otherwise as
   * {@code exp(ln(base) * exponent)}.
   */
  static BigDecimal power(BigDecimal base, BigDecimal exponent) {
    boolean isWhole = Numerics.trim(exponent).scale() == 0;
    MathErrors.checkPower(base.signum(), exponent.signum(), isWhole);
    if (isWhole && exponent.toBigInteger().bitLength() < Integer.SIZE) {
      return power(base, exponent.intValue(), inexactScale(0, base));
    } else if (base.signum() == 0) {
      return BigDecimal.valueOf(0, NumericFunctions.DIGITS);
    }
    int exponentDigits = Math.max(0, Numerics.integerDigits(exponent));
    // Near a power of ten, the scale depends on how PostgreSQL rounds this estimate.
    int roughScale = 8 - lnMagnitude(base.abs());
    BigDecimal roughLn = logarithm(base.abs(), roughScale).setScale(roughScale, HALF_UP);
    double estimate = roughLn.multiply(exponent).setScale(roughScale, HALF_UP).doubleValue();
    int magnitude =
        (int) (Doubles.constrainToRange(estimate, -EXPONENT_END, EXPONENT_END) * LOG10_E);
    int scale = inexactScale(magnitude, base, exponent);
    BigDecimal result =
        exp(logarithm(base.abs(), exponentDigits + magnitude + scale).multiply(exponent), scale);
    return base.signum() < 0 && exponent.toBigInteger().testBit(0) ? result.negate() : result;
  }

  private static BigDecimal power(BigDecimal base, int exponent, int scale) {
    double magnitude = exponent == 0 ? 0 : exponent * log10(base.abs());
    if (magnitude > Numerics.INTEGER_DIGITS_MAX) {
      throw Numerics.overflow();
    } else if (magnitude + 1 < -scale) {
      return BigDecimal.valueOf(0, scale);
    }
    MathContext context = context(magnitude + scale);
    long count = Math.abs((long) exponent);
    BigDecimal result = ONE;
    for (long bit = Long.highestOneBit(count); bit > 0; bit /= 2) {
      result = result.multiply(result).multiply((count & bit) == 0 ? ONE : base, context);
    }
    return exponent < 0 ? ONE.divide(result, scale, HALF_UP) : result.setScale(scale, HALF_UP);
  }

  /**
   * Computes e to the power of x. It sums Taylor's series for {@code x / 2^32}, where the series
   * converges quickly, and then squares the sum 32 times.
   */
  private static BigDecimal exponential(BigDecimal x, MathContext context) {
    if (context.getPrecision() > PRECISION_MAX) {
      throw SqlException.notSupported(
          "powers and logarithms of more than " + PRECISION_MAX + " digits");
    }
    int halvings = 32;
    BigDecimal small = x.divide(BigDecimal.valueOf(1L << halvings), context);
    BigDecimal sum = ONE;
    BigDecimal term = small;
    for (int n = 2; term.signum() != 0; n++) {
      sum = sum.add(term);
      term = term.multiply(small).divide(BigDecimal.valueOf(n), context.getPrecision(), HALF_UP);
    }
    for (int i = 0; i < halvings; i++) {
      sum = sum.multiply(sum, context);
    }
    return sum;
  }

  /**
   * Computes the natural logarithm to at least {@code scale} digits after the point. It refines a
   * double's estimate by Halley's method, each step of which triples the number of correct digits.
   */
  private static BigDecimal logarithm(BigDecimal x, int scale) {
    BigDecimal y = BigDecimal.valueOf(log10(x) / LOG10_E);
    MathContext context = context(scale);
    int precision = context.getPrecision();
    BigDecimal rounded = x.round(context);
    for (int right = 8; right < precision; right *= 3) {
      BigDecimal power = exponential(y, context);
      BigDecimal half = rounded.subtract(power).divide(rounded.add(power), precision, HALF_UP);
      y = y.add(half).add(half);
    }
    return y;
  }

  /**
   * Estimates the decimal exponent of {@code ln(x)}. Near 1, it uses that {@code ln(x)} is about
   * {@code x - 1}.
   */
  private static int lnMagnitude(BigDecimal x) {
    BigDecimal distance = x.subtract(ONE).abs();
    if (distance.compareTo(BigDecimal.valueOf(1, 1)) > 0) {
      return (int) Math.log10(Math.abs(log10(x) / LOG10_E));
    }
    return distance.signum() == 0 ? 0 : Numerics.integerDigits(distance) - 1;
  }

  private static double log10(BigDecimal x) {
    int exponent = Numerics.integerDigits(x) - 1;
    return exponent
        + Math.log10(x.scaleByPowerOfTen(-exponent).round(MathContext.DECIMAL64).doubleValue());
  }

  private static MathContext context(double digits) {
    return new MathContext((int) Math.max(0, digits) + SPARE_DIGITS);
  }
}
