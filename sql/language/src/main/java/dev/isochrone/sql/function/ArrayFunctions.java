package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Functions and operators of arrays, which have one dimension. */
final class ArrayFunctions {
  private ArrayFunctions() {}

  static void define(Overloads o) {
    defineBounds(o);
    String returnsArray = " anycompatiblearray nonstrict";
    for (String name : List.of("||", "array_cat")) {
      o.scalar(
          name + "(anycompatiblearray, anycompatiblearray)" + returnsArray,
          call ->
              call.orNull(0) == null
                  ? call.orNull(1)
                  : concatenate(array(call, 0), array(call, 1)));
    }
    for (String name : List.of("||", "array_append")) {
      o.scalar(
          name + "(anycompatiblearray, anycompatible)" + returnsArray,
          call -> concatenate(array(call, 0), singleton(call.orNull(1), 1)));
    }
    for (String name : List.of("||", "array_prepend")) {
      o.scalar(
          name + "(anycompatible, anycompatiblearray)" + returnsArray,
          call ->
              concatenate(singleton(call.orNull(0), array(call, 1).lowerBound()), array(call, 1)));
    }
    o.scalar(
        "array_remove(anycompatiblearray, anycompatible)" + returnsArray,
        call -> change(call, elements -> elements.filter(isSought(call).negate())));
    o.scalar(
        "array_replace(anycompatiblearray, anycompatible, anycompatible)" + returnsArray,
        call ->
            change(
                call, elements -> elements.map(e -> isSought(call).test(e) ? call.orNull(2) : e)));
    o.scalar(
        "array_position(anycompatiblearray, anycompatible) int4 nonstrict",
        ArrayFunctions::position);
    o.scalar(
        "array_position(anycompatiblearray, anycompatible, int4) int4 nonstrict",
        ArrayFunctions::position);
    o.scalar(
        "array_positions(anycompatiblearray, anycompatible) int4[] nonstrict",
        call -> call.orNull(0) == null ? null : SqlArray.of(positions(call).toList()));
    o.scalar("@>(anyarray, anyarray) bool", call -> areIn(call, 1, 0).allMatch(isIn -> isIn));
    o.scalar("<@(anyarray, anyarray) bool", call -> areIn(call, 0, 1).allMatch(isIn -> isIn));
    o.scalar("&&(anyarray, anyarray) bool", call -> areIn(call, 0, 1).anyMatch(isIn -> isIn));
    o.scalar("array_to_string(anyarray, text) text", ArrayFunctions::toText);
    o.scalar("array_to_string(anyarray, text, text) text nonstrict", ArrayFunctions::toText);
    o.generator("unnest(anyarray) anyelement", call -> array(call, 0).elements().iterator());
  }

  private static void defineBounds(Overloads o) {
    o.add("cardinality(anyarray) int4", (SqlArray array) -> (long) array.size());
    o.add("array_ndims(anyarray) int4", (SqlArray array) -> ifHas(array, 1, 1L));
    o.add(
        "array_dims(anyarray) text",
        (SqlArray array) ->
            ifHas(array, 1, "[" + array.lowerBound() + ":" + upperBound(array) + "]"));
    o.add(
        "array_length(anyarray, int4) int4",
        (SqlArray array, Long dimension) -> ifHas(array, dimension, (long) array.size()));
    o.add(
        "array_lower(anyarray, int4) int4",
        (SqlArray array, Long dimension) -> ifHas(array, dimension, (long) array.lowerBound()));
    o.add(
        "array_upper(anyarray, int4) int4",
        (SqlArray array, Long dimension) -> ifHas(array, dimension, upperBound(array)));
    o.generator("generate_subscripts(anyarray, int4) int4", ArrayFunctions::subscripts);
    o.generator("generate_subscripts(anyarray, int4, bool) int4", ArrayFunctions::subscripts);
  }

  /**
   * Returns the result if the array has this dimension, or else null. An empty array has no
   * dimension.
   */
  private static @Nullable Object ifHas(SqlArray array, long dimension, Object result) {
    return dimension == 1 && array.size() > 0 ? result : null;
  }

  private static long upperBound(SqlArray array) {
    return array.lowerBound() - 1L + array.size();
  }

  private static Iterator<Long> subscripts(FunctionCall call) {
    SqlArray array = array(call, 0);
    boolean isReversed = call.size() > 2 && call.<Boolean>get(2);
    return LongStream.range(0, call.integer(1) == 1 ? array.size() : 0)
        .map(i -> isReversed ? upperBound(array) - i : array.lowerBound() + i)
        .iterator();
  }

  /** Takes NULL as the empty array. */
  private static SqlArray array(FunctionCall call, int index) {
    return call.orNull(index) instanceof SqlArray array ? array : SqlArray.EMPTY;
  }

  private static SqlArray singleton(@Nullable Object element, int subscript) {
    return new SqlArray(Collections.<@Nullable Object>singletonList(element), subscript);
  }

  private static SqlArray concatenate(SqlArray left, SqlArray right) {
    Texts.checkCount((long) left.size() + right.size());
    List<@Nullable Object> elements = new ArrayList<>(left.elements());
    elements.addAll(right.elements());
    return new SqlArray(elements, (left.size() > 0 ? left : right).lowerBound());
  }

  private static @Nullable SqlArray change(
      FunctionCall call, UnaryOperator<Stream<@Nullable Object>> change) {
    return call.orNull(0) instanceof SqlArray array
        ? new SqlArray(change.apply(array.elements().stream()).toList(), array.lowerBound())
        : null;
  }

  private static Type comparableElement(FunctionCall call) {
    Type element = call.type(0).element().orElseThrow();
    if (!element.isOrdered()) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "could not identify an equality operator for type %s", element);
    }
    return element;
  }

  /** Tests whether an element equals the SQL call's second argument. NULL matches NULL. */
  private static Predicate<@Nullable Object> isSought(FunctionCall call) {
    Type type = comparableElement(call);
    Object sought = call.orNull(1);
    return e ->
        (e == null || sought == null) ? Objects.equals(e, sought) : type.compare(e, sought) == 0;
  }

  private static Stream<Long> positions(FunctionCall call) {
    SqlArray array = array(call, 0);
    Predicate<@Nullable Object> isSought = isSought(call);
    return IntStream.range(0, array.size())
        .filter(i -> isSought.test(array.elements().get(i)))
        .mapToObj(i -> (long) array.lowerBound() + i);
  }

  private static @Nullable Long position(FunctionCall call) {
    if (call.size() > 2 && call.orNull(2) == null && array(call, 0).size() > 0) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("initial position must not be null");
    }
    return positions(call)
        .filter(p -> call.size() == 2 || p >= call.integer(2))
        .findFirst()
        .orElse(null);
  }

  /** Tells for each element of one array whether the other contains it. NULL never matches. */
  private static Stream<Boolean> areIn(FunctionCall call, int index, int otherIndex) {
    Type type = comparableElement(call);
    Set<Object> others = new TreeSet<>(type::compare);
    array(call, otherIndex).elements().stream().filter(Objects::nonNull).forEach(others::add);
    return array(call, index).elements().stream().map(e -> e != null && others.contains(e));
  }

  private static @Nullable String toText(FunctionCall call) {
    if (call.orNull(0) == null || call.orNull(1) == null) {
      return null;
    }
    Type type = call.type(0).element().orElseThrow();
    String forNull = call.size() > 2 ? (String) call.orNull(2) : null;
    return Texts.join(
        call.text(1),
        array(call, 0).elements().stream()
            .map(e -> e == null ? forNull : type.format(e, call.environment()))
            .filter(Objects::nonNull));
  }
}
