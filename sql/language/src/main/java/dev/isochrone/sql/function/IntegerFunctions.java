package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigInteger;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.LongUnaryOperator;

/** Arithmetic and bit operators of integers. An operand of a smaller type is widened. */
final class IntegerFunctions {
  private final Overloads overloads;
  private final Type type;

  private IntegerFunctions(Overloads overloads, Type type) {
    this.overloads = overloads;
    this.type = type;
  }

  static void define(Overloads overloads) {
    for (Type type : List.of(Types.INT2, Types.INT4, Types.INT8)) {
      new IntegerFunctions(overloads, type).define();
    }
  }

  private void define() {
    binary("+", Math::addExact);
    binary("-", Math::subtractExact);
    binary("*", Math::multiplyExact);
    binary("/", (a, b) -> b == -1 ? Math.negateExact(a) : a / divisor(b));
    binary("%", (a, b) -> a % divisor(b));
    binary("mod", (a, b) -> a % divisor(b));
    binary("&", (a, b) -> a & b);
    binary("|", (a, b) -> a | b);
    binary("#", (a, b) -> a ^ b);
    unary("+", a -> a);
    unary("-", Math::negateExact);
    unary("~", a -> ~a);
    unary("@", Math::absExact);
    unary("abs", Math::absExact);
    shift("<<", (a, count) -> a << count);
    shift(">>", (a, count) -> a >> count);
    if (!type.is(Types.INT2)) {
      binary("gcd", (a, b) -> gcd(a, b).longValueExact());
      binary(
          "lcm",
          (a, b) ->
              a == 0 || b == 0
                  ? 0
                  : Math.absExact(Math.multiplyExact(a / gcd(a, b).longValue(), b)));
    }
  }

  private void unary(String name, LongUnaryOperator exact) {
    LongBinaryOperator first = (a, b) -> exact.applyAsLong(a);
    overloads.add(name + "(" + type.name() + ") " + type.name(), (Long a) -> checked(first, a, 0));
  }

  private void binary(String name, LongBinaryOperator exact) {
    overloads.add(
        name + "(T, T) T".replace("T", type.name()), (Long a, Long b) -> checked(exact, a, b));
  }

  /**
   * Defines a shift. Its result wraps around instead of overflowing. Its count is taken modulo 64
   * for {@code int8}, and otherwise modulo 32.
   */
  private void shift(String symbol, LongBinaryOperator shift) {
    int unused = Long.SIZE - Byte.SIZE * type.length();
    int mask = type.is(Types.INT8) ? Long.SIZE - 1 : Integer.SIZE - 1;
    overloads.add(
        symbol + "(T, int4) T".replace("T", type.name()),
        (Long a, Long count) -> shift.applyAsLong(a, count & mask) << unused >> unused);
  }

  private long checked(LongBinaryOperator exact, long a, long b) {
    try {
      return Numerics.fit(type, exact.applyAsLong(a, b));
    } catch (ArithmeticException e) {
      throw Numerics.outOfRange(type);
    }
  }

  private static long divisor(long value) {
    if (value == 0) {
      throw MathErrors.divisionByZero();
    }
    return value;
  }

  private static BigInteger gcd(long a, long b) {
    return BigInteger.valueOf(a).gcd(BigInteger.valueOf(b));
  }
}
