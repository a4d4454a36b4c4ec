package dev.isochrone.sql.function;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.JsonPath;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;

/** The arithmetic, comparisons and numeric methods of {@code jsonpath}, on single items. */
record JsonPathOperators(Environment environment) {
  /** The result of a predicate. */
  enum Truth {
    FALSE,
    UNKNOWN,
    TRUE;

    static Truth of(boolean holds) {
      return holds ? TRUE : FALSE;
    }

    Truth not() {
      return this == UNKNOWN ? this : of(this == FALSE);
    }

    Json toJson() {
      return this == UNKNOWN ? new Json.Null() : new Json.Bool(this == TRUE);
    }
  }

  Json calculate(List<Json> left, String symbol, List<Json> right) {
    return apply(
        Routines.BUILT_IN.operator(symbol, List.of(Types.NUMERIC, Types.NUMERIC)),
        single(left, "left", symbol),
        single(right, "right", symbol));
  }

  private static BigDecimal single(List<Json> items, String side, String symbol) {
    if (items.size() == 1 && items.get(0) instanceof Json.Decimal number) {
      return Numerics.of(number.value());
    }
    throw SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED.error(
        "%s operand of jsonpath operator %s is not a single numeric value", side, symbol);
  }

  private Json apply(Routine routine, Object... arguments) {
    environment.checkCancelled();
    Object result = ((Routine.Scalar) routine.body()).apply(arguments, environment);
    return new Json.Decimal((BigDecimal) Objects.requireNonNull(result));
  }

  static Json sign(String symbol, Json item) {
    if (item instanceof Json.Decimal number) {
      return symbol.equals("-") ? new Json.Decimal(number.value().negate()) : item;
    }
    throw SqlState.SQL_JSON_NUMBER_NOT_FOUND.error(
        "operand of unary jsonpath operator %s is not a numeric value", symbol);
  }

  static int index(List<Json> items) {
    if (items.size() != 1 || !(items.get(0) instanceof Json.Decimal number)) {
      throw SqlState.INVALID_SQL_JSON_SUBSCRIPT.error(
          "jsonpath array subscript is not a single numeric value");
    }
    BigInteger index = number.value().toBigInteger();
    if (index.bitLength() >= Integer.SIZE) {
      throw SqlState.INVALID_SQL_JSON_SUBSCRIPT.error(
          "jsonpath array subscript is out of integer range");
    }
    return index.intValue();
  }

  /** Applies {@code abs}, {@code ceiling}, {@code floor} or {@code double}. */
  Json method(String name, Json item) {
    boolean isDouble = name.equals("double");
    return switch (item) {
      case Json.Decimal number when !isDouble ->
          apply(
              Routines.BUILT_IN.function(name, List.of(Types.NUMERIC)),
              Numerics.of(number.value()));
      case Json.Decimal number -> {
        toDouble(number.value().toString());
        yield item;
      }
      case Json.Text text when isDouble ->
          new Json.Decimal(
              (BigDecimal)
                  Casts.find(Types.FLOAT8, Types.NUMERIC, Casts.Use.EXPLICIT)
                      .orElseThrow()
                      .apply(toDouble(text.value()), environment));
      default ->
          throw SqlState.NON_NUMERIC_SQL_JSON_ITEM.error(
              "jsonpath item method .%s() can only be applied to a %snumeric value",
              name, isDouble ? "string or " : "");
    };
  }

  @CanIgnoreReturnValue
  private double toDouble(String text) {
    double value;
    try {
      value = (Double) Types.FLOAT8.parse(text, environment);
    } catch (SqlException e) {
      value = Double.NaN;
    }
    if (!Double.isFinite(value)) {
      throw SqlState.NON_NUMERIC_SQL_JSON_ITEM.error(
          "argument of jsonpath item method .double() is not a valid double precision number");
    }
    return value;
  }

  /**
   * Applies a comparison, {@code starts with} or {@code like_regex} to two items. JSON's null
   * differs from every other item. Otherwise containers, and items of different types, give {@code
   * UNKNOWN}. For {@code like_regex}, {@code right} is the pattern and the node's text has the
   * flags.
   */
  Truth compare(Json left, JsonPath.Node operator, Json right) {
    String symbol = operator.text();
    boolean isRegex = operator.kind() == JsonPath.Kind.LIKE_REGEX;
    if (isRegex || symbol.equals("starts with")) {
      return left instanceof Json.Text a && right instanceof Json.Text b
          ? Truth.of(
              isRegex ? matches(a.value(), b.value(), symbol) : a.value().startsWith(b.value()))
          : Truth.UNKNOWN;
    } else if ((left instanceof Json.Null) != (right instanceof Json.Null)) {
      return Truth.of(symbol.equals("!="));
    } else if (!left.isScalar() || left.getClass() != right.getClass()) {
      return Truth.UNKNOWN;
    }
    int order = Json.compare(left, right);
    return Truth.of(
        symbol.equals("!=")
            ? order != 0
            : symbol.contains(order == 0 ? "=" : order < 0 ? "<" : ">"));
  }

  /**
   * Tests {@code like_regex}. Its flags are XQuery's, and are translated to PostgreSQL's options.
   * In XQuery a dot matches a line's end only with the flag {@code s}.
   */
  private boolean matches(String text, String pattern, String flags) {
    String lines =
        flags.contains("s") ? (flags.contains("m") ? "w" : "s") : (flags.contains("m") ? "n" : "p");
    String options = (flags.contains("i") ? "i" : "") + (flags.contains("q") ? "q" : lines);
    return RegexFunctions.compile(text, pattern, options, /* knowsUnicode= */ true)
        .isFoundIn(text, environment);
  }
}
