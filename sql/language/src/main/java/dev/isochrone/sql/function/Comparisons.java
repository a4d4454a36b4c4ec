package dev.isochrone.sql.function;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The six comparison operators. They have PostgreSQL's overloads, such as {@code =(int4, int8)}.
 * Once an overload is chosen, {@code unify} gives both operands the same type, so that a plan can
 * rely on {@link Type#compare}.
 */
final class Comparisons {
  private static final Map<String, IntPredicate> TESTS =
      ImmutableMap.of(
          "=",
          order -> order == 0,
          "<>",
          order -> order != 0,
          "<",
          order -> order < 0,
          "<=",
          order -> order <= 0,
          ">",
          order -> order > 0,
          ">=",
          order -> order >= 0);

  /** The types of one family compare with each other. */
  private static final List<String> FAMILIES =
      List.of(
          "int2 int4 int8",
          "float4 float8",
          "name text",
          "date timestamp timestamptz",
          "numeric",
          "oid",
          "bool",
          "bpchar",
          "citext",
          "ltree",
          "hstore",
          "char",
          "bytea",
          "tsvector",
          "tsquery",
          "uuid",
          "inet",
          "macaddr",
          "bit",
          "varbit",
          "time",
          "interval",
          "jsonb",
          "aclitem",
          "record",
          "anyarray",
          "anyenum");

  private Comparisons() {}

  static void define(Overloads overloads) {
    for (String family : FAMILIES) {
      List<String> types = Splitter.on(' ').splitToList(family);
      for (List<String> pair : Lists.cartesianProduct(types, types)) {
        TESTS.forEach((symbol, test) ->
            add(overloads, symbol + "(" + String.join(", ", pair) + ") bool", test));
      }
    }
  }

  private static void add(Overloads overloads, String signature, IntPredicate test) {
    overloads.scalar(signature, call -> test.test(call.type(0).compare(call.get(0), call.get(1))));
  }

  static boolean isComparison(String name) {
    return TESTS.containsKey(name);
  }

  /**
   * Returns the two parameter types of a comparison. They are the same type, to which both operands
   * can be cast: {@code int8} for {@code int4} and {@code int8}.
   */
  static List<Type> unify(Type left, Type right) {
    if (!left.isOrdered() || !right.isOrdered()) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "could not identify a comparison function for type %s", left);
    } else if (left.is(right) && !left.isLike(right)) {
      throw SqlState.DATATYPE_MISMATCH.error("cannot compare records whose columns differ");
    }
    Type type = right.isPreferred() ? right : Casts.common("operand", List.of(left, right));
    return List.of(type, type);
  }
}
