package dev.isochrone.sql.function;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Strings;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The aggregates that do no arithmetic: counts, extremes, logic, and lists of their rows. */
final class GeneralAggregates {
  private static final String ORDERED_TYPES =
      "inet int2 int4 int8 float4 float8 numeric oid text bpchar date time timestamp timestamptz interval anyarray anyenum";

  private GeneralAggregates() {}

  static void define(Overloads o) {
    o.aggregate("count() int8", (types, environment) -> new Count());
    o.aggregate("count(any) int8", (types, environment) -> new Count());
    o.aggregate("regr_count(float8, float8) int8", (types, environment) -> new Count());
    for (String type : (ORDERED_TYPES + " citext").split(" ", -1)) {
      o.aggregate(
          "min(" + type + ") " + type,
          (types, environment) -> new Fold((a, b) -> types.get(0).compare(a, b) < 0 ? a : b));
      o.aggregate(
          "max(" + type + ") " + type,
          (types, environment) -> new Fold((a, b) -> types.get(0).compare(a, b) > 0 ? a : b));
    }
    fold(o, "bool_and(bool) bool", (a, b) -> (Boolean) a && (Boolean) b);
    fold(o, "every(bool) bool", (a, b) -> (Boolean) a && (Boolean) b);
    fold(o, "bool_or(bool) bool", (a, b) -> (Boolean) a || (Boolean) b);
    for (String type : List.of("int2", "int4", "int8")) {
      fold(o, "bit_and(" + type + ") " + type, (a, b) -> (Long) a & (Long) b);
      fold(o, "bit_or(" + type + ") " + type, (a, b) -> (Long) a | (Long) b);
      fold(o, "bit_xor(" + type + ") " + type, (a, b) -> (Long) a ^ (Long) b);
    }
    fold(
        o,
        "bit_and(bit) bit",
        (a, b) -> BitFunctions.combine((String) a, (String) b, (x, y) -> x & y));
    fold(
        o,
        "bit_or(bit) bit",
        (a, b) -> BitFunctions.combine((String) a, (String) b, (x, y) -> x | y));
    fold(
        o,
        "bit_xor(bit) bit",
        (a, b) -> BitFunctions.combine((String) a, (String) b, (x, y) -> x ^ y));
    o.aggregate("array_agg(anyelement) anyarray nonstrict", (types, environment) -> new Elements());
    o.aggregate(
        "string_agg(text, text) text nonstrict",
        (types, environment) ->
            new Joined(row -> (String) row[0], row -> (String) row[1], text -> text));
    o.aggregate(
        "string_agg(bytea, bytea) bytea nonstrict",
        (types, environment) ->
            new Joined(row -> latin1(row[0]), row -> latin1(row[1]), ByteaFunctions::bytes));
    for (Type type : List.of(Types.JSON, Types.JSONB)) {
      o.aggregate(
          type.name() + "_agg(anyelement) " + type.name() + " nonstrict",
          (types, environment) -> jsonArray(type, types.get(0), environment));
      o.aggregate(
          type.name() + "_object_agg(any, any) " + type.name() + " nonstrict",
          (types, environment) -> jsonObject(type, types, environment));
    }
  }

  private static void fold(Overloads o, String signature, BinaryOperator<Object> operator) {
    o.aggregate(signature, (types, environment) -> new Fold(operator));
  }

  /**
   * The bytes as a text with one character for each byte, so that {@code Joined} can concatenate
   * them.
   */
  private static @Nullable String latin1(@Nullable Object bytes) {
    return bytes == null ? null : ByteaFunctions.text((Bytes) bytes);
  }

  private static Accumulator jsonArray(Type result, Type element, Environment environment) {
    return new Joined(
        row -> JsonBuilders.value(element, row[0], environment),
        row -> row[0] != null && JsonBuilders.isContainer(element) ? ", \n " : ", ",
        text -> JsonBuilders.as(result, "[" + text + "]"));
  }

  private static Accumulator jsonObject(Type result, List<Type> types, Environment environment) {
    return new Joined(
        row ->
            JsonBuilders.key(types.get(0), row[0], environment)
                + " : "
                + JsonBuilders.value(types.get(1), row[1], environment),
        row -> ", ",
        text -> JsonBuilders.as(result, "{ " + text + " }"));
  }

  private static final class Count implements Accumulator.Mergeable {
    private long count;

    @Override
    public void add(@Nullable Object[] arguments) {
      count++;
    }

    @Override
    public boolean tryAdd(long unscaled, int scale) {
      count++;
      return true;
    }

    @Override
    public Object result() {
      return count;
    }

    @Override
    public Object state() {
      return count;
    }

    @Override
    public void merge(Object state) {
      count += (Long) state;
    }
  }

  /** Combines each value with the result so far, as {@code min} and {@code bool_and} do. */
  private static final class Fold implements Accumulator.Mergeable {
    private final BinaryOperator<Object> operator;
    private @Nullable Object result;

    Fold(BinaryOperator<Object> operator) {
      this.operator = operator;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      merge(requireNonNull(arguments[0]));
    }

    @Override
    public @Nullable Object state() {
      return result;
    }

    @Override
    public void merge(Object value) {
      result = result == null ? value : operator.apply(result, value);
    }

    @Override
    public @Nullable Object result() {
      return result;
    }
  }

  /** The state of {@code array_agg}. */
  private static final class Elements implements Accumulator {
    private final List<@Nullable Object> elements = new ArrayList<>();
    private long bytes;

    @Override
    public void add(@Nullable Object[] arguments) {
      elements.add(arguments[0]);
      Texts.checkCount(elements.size());
      bytes += estimate(arguments[0]);
    }

    @Override
    public @Nullable Object result() {
      return elements.isEmpty() ? null : SqlArray.of(new ArrayList<>(elements));
    }

    @Override
    public long bytes() {
      return bytes;
    }

    private static long estimate(@Nullable Object value) {
      return switch (value) {
        case String text -> 48L + text.length();
        case Bytes content -> 32L + content.length();
        case Json json -> 8L * json.format().length();
        case List<?> fields -> 32 + fields.stream().mapToLong(Elements::estimate).sum();
        case null, default -> value instanceof SqlArray array ? estimate(array.elements()) : 32;
      };
    }
  }

  /**
   * Concatenates one text for each row, with separators, as {@code string_agg} and {@code json_agg}
   * do. It skips the rows whose text is null.
   */
  private static final class Joined implements Accumulator {
    private interface RowText {
      @Nullable String of(@Nullable Object[] row);
    }

    private final RowText item;
    private final RowText separator;
    private final Function<String, Object> finish;
    private final StringBuilder text = new StringBuilder();
    private boolean hasRows;

    Joined(RowText item, RowText separator, Function<String, Object> finish) {
      this.item = item;
      this.separator = separator;
      this.finish = finish;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      String next = item.of(arguments);
      if (next != null) {
        Texts.append(text, hasRows ? Strings.nullToEmpty(separator.of(arguments)) + next : next);
        hasRows = true;
      }
    }

    @Override
    public @Nullable Object result() {
      return hasRows ? finish.apply(text.toString()) : null;
    }

    @Override
    public long bytes() {
      return text.capacity();
    }
  }
}
