package dev.isochrone.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * A {@code jsonb} value: an immutable tree. Two values are equal if {@link #compare} gives 0, so
 * {@code 1.0} equals {@code 1}.
 */
public sealed interface Json {
  /** The deepest nesting of arrays and objects. It bounds every recursion over a value. */
  int DEPTH_MAX = 200;

  /** JSON's null, which is not SQL's. */
  record Null() implements Json {}

  /** A string. */
  record Text(String value) implements Json {}

  /** A number. Its scale is negative if it was written like {@code 1e3}. */
  record Decimal(BigDecimal value) implements Json {
    @Override
    public boolean equals(Object other) {
      return other instanceof Decimal that && value.compareTo(that.value) == 0;
    }

    @Override
    public int hashCode() {
      return Float.hashCode(value.floatValue());
    }
  }

  /** True or false. */
  record Bool(boolean value) implements Json {}

  /** An array. */
  record Array(List<Json> elements) implements Json {
    public Array {
      elements = List.copyOf(elements);
    }
  }

  /** An object. Its keys are in jsonb's order: by their length in UTF-8, then by their bytes. */
  record Struct(Map<String, Json> members) implements Json {
    public Struct {
      Comparator<String> byLength = Comparator.comparingInt(Utf8::encodedLength);
      members = ImmutableSortedMap.copyOf(members, byLength.thenComparing(Json::compareText));
    }
  }

  /** Reads a {@code jsonb} value. Of equal keys the last one counts. */
  static Json parse(String text) {
    return JsonParser.parse(text);
  }

  /** Throws unless the text is a {@code json} value. */
  static void validate(String text) {
    JsonParser.validate(text);
  }

  /** The text as PostgreSQL prints it. */
  default String format() {
    return JsonWriter.write(this, /* isPretty= */ false);
  }

  /** The name that {@code jsonb_typeof} gives. */
  default String typeName() {
    return List.of("null", "string", "number", "boolean", "array", "object").get(rank(this));
  }

  default boolean isScalar() {
    return !(this instanceof Array || this instanceof Struct);
  }

  /** The order of {@code jsonb}, in which an outermost empty array comes before all scalars. */
  static int compare(Json left, Json right) {
    Json empty = new Array(List.of());
    int order = Boolean.compare(empty.equals(right), empty.equals(left));
    return order != 0 ? order : compareNested(left, right);
  }

  private static int compareNested(Json left, Json right) {
    return switch (left) {
      case Text a when right instanceof Text b -> compareText(a.value, b.value);
      case Decimal a when right instanceof Decimal b -> a.value.compareTo(b.value);
      case Bool a when right instanceof Bool b -> Boolean.compare(a.value, b.value);
      case Array a when right instanceof Array b ->
          compareEach(a.elements, b.elements, Json::compareNested);
      case Struct a when right instanceof Struct b ->
          compareEach(
              a.members.entrySet(),
              b.members.entrySet(),
              Map.Entry.<String, Json>comparingByKey(Json::compareText)
                  .thenComparing(Map.Entry::getValue, Json::compareNested));
      default -> Integer.compare(rank(left), rank(right));
    };
  }

  private static <T> int compareEach(Collection<T> left, Collection<T> right, Comparator<T> order) {
    return left.size() != right.size()
        ? Integer.compare(left.size(), right.size())
        : Comparators.lexicographical(order).compare(left, right);
  }

  private static int compareText(String left, String right) {
    return Arrays.compareUnsigned(left.getBytes(UTF_8), right.getBytes(UTF_8));
  }

  private static int rank(Json value) {
    return List.of(Null.class, Text.class, Decimal.class, Bool.class, Array.class, Struct.class)
        .indexOf(value.getClass());
  }
}
