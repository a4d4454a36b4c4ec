package dev.isochrone.sql.function;

import com.google.common.base.CharMatcher;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.stream.Stream;

/**
 * The functions and operators of bit strings. A value is a Java string of the characters 0 and 1.
 * Each definition begins with its signature in SQL: the name, the argument types and the result
 * type.
 */
final class BitFunctions {
  private BitFunctions() {}

  static void define(Overloads o) {
    o.add("&(bit, bit) bit", (String a, String b) -> combine(a, b, (x, y) -> x & y));
    o.add("|(bit, bit) bit", (String a, String b) -> combine(a, b, (x, y) -> x | y));
    o.add("#(bit, bit) bit", (String a, String b) -> combine(a, b, (x, y) -> x ^ y));
    o.add("~(bit) bit", (String a) -> combine(a, a, (x, y) -> 1 - x));
    o.add("<<(bit, int4) bit", BitFunctions::shiftLeft);
    o.add(">>(bit, int4) bit", (String a, Long n) -> shiftLeft(a, -n));
    o.add("||(varbit, varbit) varbit", (String a, String b) -> Texts.join("", Stream.of(a, b)));
    o.add("length(bit) int4", (String a) -> (long) a.length());
    o.add("bit_length(bit) int4", (String a) -> (long) a.length());
    o.add("octet_length(bit) int4", (String a) -> (a.length() + 7L) / Byte.SIZE);
    o.add("bit_count(bit) int8", (String a) -> (long) CharMatcher.is('1').countIn(a));
    o.add("get_bit(bit, int4) int4", (String a, Long n) -> a.charAt(index(a, n)) == '1' ? 1L : 0L);
    o.add("set_bit(bit, int4, int4) bit", BitFunctions::set);
    // PostgreSQL has these, and Isochrone lacks them. A call fails as not supported.
    List.of("substring(bit, int4)", "substring(bit, int4, int4)", "position(bit, bit)")
        .forEach(o::lacking);
  }

  static String combine(String left, String right, IntBinaryOperator operator) {
    if (left.length() != right.length()) {
      throw SqlState.STRING_DATA_LENGTH_MISMATCH.error(
          "cannot combine bit strings of different sizes");
    }
    StringBuilder bits = new StringBuilder();
    for (int i = 0; i < left.length(); i++) {
      bits.append(operator.applyAsInt(left.charAt(i) - '0', right.charAt(i) - '0'));
    }
    return bits.toString();
  }

  private static String shiftLeft(String bits, Long distance) {
    int lost = (int) Math.min(Math.abs(distance), bits.length());
    return distance > 0
        ? bits.substring(lost) + "0".repeat(lost)
        : "0".repeat(lost) + bits.substring(0, bits.length() - lost);
  }

  private static String set(String bits, Long position, Long bit) {
    int at = index(bits, position);
    if (bit != 0 && bit != 1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("new bit must be 0 or 1");
    }
    return bits.substring(0, at) + bit + bits.substring(at + 1);
  }

  private static int index(String bits, long position) {
    if (position < 0 || position >= bits.length()) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
          "bit index %s out of valid range (0..%s)", position, bits.length() - 1);
    }
    return (int) position;
  }
}
