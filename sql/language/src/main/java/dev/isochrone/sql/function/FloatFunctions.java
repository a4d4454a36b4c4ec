package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Arithmetic and mathematical functions of floating-point numbers, and random values. */
final class FloatFunctions {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private FloatFunctions() {}

  static void define(Overloads overloads) {
    for (String symbol : List.of("+", "-", "*", "/")) {
      char operator = symbol.charAt(0);
      overloads.add(
          symbol + "(float4, float4) float4", (Float a, Float b) -> calculate(a, operator, b));
      for (String operands : List.of("(float8, float8)", "(float4, float8)", "(float8, float4)")) {
        overloads.add(
            symbol + operands + " float8",
            (Number a, Number b) -> calculate(a.doubleValue(), operator, b.doubleValue()));
      }
    }
    overloads.add("+(float4) float4", (Float x) -> x);
    overloads.add("-(float4) float4", (Float x) -> -x);
    overloads.add("@(float4) float4", (Float x) -> Math.abs(x));
    overloads.add("abs(float4) float4", (Float x) -> Math.abs(x));
    unary(overloads, x -> x, "+");
    unary(overloads, x -> -x, "-");
    unary(overloads, Math::abs, "abs", "@");
    unary(overloads, Math::rint, "round");
    unary(overloads, Math::ceil, "ceil", "ceiling");
    unary(overloads, Math::floor, "floor");
    unary(overloads, x -> x < 0 ? Math.ceil(x) : Math.floor(x), "trunc");
    unary(overloads, x -> x > 0 ? 1 : x < 0 ? -1 : 0, "sign");
    overloads.scalar(
        "width_bucket(float8, float8, float8, int4) int4",
        call -> widthBucket(call.get(0), call.get(1), call.get(2), call.integer(3)));
    overloads.scalar(
        "random() float8 volatile", call -> (call.environment().random() >>> 11) * 0x1p-53);
    overloads.scalar(
        "gen_random_uuid() uuid volatile", call -> ExtensionFunctions.random(call.environment()));
    definePowers(overloads);
    defineAngles(overloads);
  }

  private static void definePowers(Overloads overloads) {
    unary(overloads, FloatFunctions::sqrt, "sqrt", "|/");
    unary(overloads, Math::cbrt, "cbrt", "||/");
    unary(
        overloads,
        x -> Double.isFinite(x) ? Numerics.checkFloat(Math.exp(x), false, false) : Math.exp(x),
        "exp");
    unary(overloads, x -> Math.log(positive(x)), "ln");
    unary(overloads, x -> Math.log10(positive(x)), "log", "log10");
    for (String name : List.of("^", "pow", "power")) {
      overloads.add(name + "(float8, float8) float8", (Double a, Double b) -> power(a, b));
    }
  }

  private static void defineAngles(Overloads overloads) {
    overloads.scalar("pi() float8", call -> Math.PI);
    unary(overloads, x -> calculate(x, '/', RADIANS_PER_DEGREE), "degrees");
    unary(overloads, x -> calculate(x, '*', RADIANS_PER_DEGREE), "radians");
    unary(overloads, x -> Math.sin(within(Double.MAX_VALUE, x)), "sin");
    unary(overloads, x -> Math.cos(within(Double.MAX_VALUE, x)), "cos");
    unary(overloads, x -> Math.tan(within(Double.MAX_VALUE, x)), "tan");
    unary(overloads, x -> 1 / Math.tan(within(Double.MAX_VALUE, x)), "cot");
    unary(overloads, x -> Math.asin(within(1, x)), "asin");
    unary(overloads, x -> Math.acos(within(1, x)), "acos");
    unary(overloads, Math::atan, "atan");
    unary(overloads, Math::sinh, "sinh");
    unary(overloads, Math::cosh, "cosh");
    unary(overloads, Math::tanh, "tanh");
    overloads.add("atan2(float8, float8) float8", (Double y, Double x) -> Math.atan2(y, x));
  }

  private static void unary(Overloads overloads, DoubleUnaryOperator function, String... names) {
    for (String name : names) {
      overloads.add(name + "(float8) float8", (Double x) -> function.applyAsDouble(x));
    }
  }

  /**
   * Computes with doubles, and then rounds to a float. A double has so many more bits that rounding
   * twice gives the same result as rounding once.
   */
  static float calculate(float a, char operator, float b) {
    double exact = calculate((double) a, operator, (double) b);
    return (float) Numerics.checkFloat((float) exact, Double.isInfinite(exact), exact == 0);
  }

  /**
   * Applies an operator, and throws on overflow or underflow, as PostgreSQL does. The two flags of
   * {@code checkFloat} say whether an infinite result, and a result of zero, are correct.
   */
  static double calculate(double a, char operator, double b) {
    boolean isInfinite = Double.isInfinite(a) || Double.isInfinite(b);
    if (operator == '/' && b == 0 && !Double.isNaN(a)) {
      throw MathErrors.divisionByZero();
    }
    return switch (operator) {
      case '+' -> Numerics.checkFloat(a + b, isInfinite, true);
      case '-' -> Numerics.checkFloat(a - b, isInfinite, true);
      case '*' -> Numerics.checkFloat(a * b, isInfinite, a == 0 || b == 0);
      default -> Numerics.checkFloat(a / b, isInfinite, a == 0 || isInfinite);
    };
  }

  private static double sqrt(double x) {
    MathErrors.checkSquareRoot(x);
    return Math.sqrt(x);
  }

  private static double power(double base, double exponent) {
    // C's pow, which PostgreSQL uses, gives 1 in these cases even where Java's gives NaN.
    if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
      return 1;
    }
    MathErrors.checkPower(
        base, exponent, Double.isNaN(exponent) || exponent == Math.floor(exponent));
    boolean isInfinite = Double.isInfinite(base) || Double.isInfinite(exponent);
    return Numerics.checkFloat(Math.pow(base, exponent), isInfinite, isInfinite || base == 0);
  }

  private static double positive(double x) {
    MathErrors.checkLogarithm(x);
    return x;
  }

  private static double within(double limit, double x) {
    if (Math.abs(x) > limit) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("input is out of range");
    }
    return x;
  }

  private static long widthBucket(double x, double from, double to, long count) {
    MathErrors.checkBuckets(
        count, !Double.isNaN(x) && Double.isFinite(from) && Double.isFinite(to) && from != to);
    if (from < to ? x < from : x > from) {
      return 0;
    } else if (from < to ? x >= to : x <= to) {
      return Numerics.fit(Types.INT4, count + 1);
    }
    return Numerics.round(Types.INT4, Math.floor(count * (x - from) / (to - from) + 1));
  }
}
