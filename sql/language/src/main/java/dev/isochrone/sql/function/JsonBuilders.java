package dev.isochrone.sql.function;

import com.google.common.collect.ImmutableSet;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Hstore;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.JsonWriter;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Functions that turn SQL values into JSON. They write the text of {@code json}, with PostgreSQL's
 * spacing, and parse that for {@code jsonb}.
 */
public final class JsonBuilders {
  private static final ImmutableSet<Type> NUMBERS =
      ImmutableSet.of(
          Types.INT2, Types.INT4, Types.INT8, Types.FLOAT4, Types.FLOAT8, Types.NUMERIC);

  /** A time whose offset has only hours, such as {@code +02}. JSON gets the form {@code +02:00}. */
  private static final Pattern WHOLE_HOURS = Pattern.compile("T[\\d:.]+[+-]\\d\\d(?!:)");

  private JsonBuilders() {}

  static void define(Overloads o) {
    for (Type type : List.of(Types.JSON, Types.JSONB)) {
      String name = type.name();
      o.scalar("to_" + name + "(anyelement) " + name, call -> as(type, argument(call, 0)));
      for (String parameters : List.of("() ", "(any...) ")) {
        String rest = parameters + name + " nonstrict";
        o.scalar(name + "_build_array" + rest, call -> as(type, buildArray(call)));
        o.scalar(name + "_build_object" + rest, call -> as(type, buildObject(call, type)));
      }
    }
    for (String start : List.of("row_to_json(record", "array_to_json(anyarray")) {
      o.scalar(start + ") json", call -> argument(call, 0));
      o.scalar(
          start + ", bool) json",
          call ->
              container(
                  call.type(0),
                  call.get(0),
                  call.<Boolean>get(1) ? ",\n " : ",",
                  call.environment()));
    }
  }

  /** The value of the type {@code json} or {@code jsonb} with this text. */
  static Object as(Type type, String text) {
    return type.is(Types.JSONB) ? Json.parse(text) : text;
  }

  static boolean isContainer(Type type) {
    return type.element().isPresent() || type.isRow();
  }

  /** The JSON text of any value. */
  public static String value(Type type, @Nullable Object value, Environment environment) {
    if (value == null || value instanceof Boolean) {
      return String.valueOf(value);
    } else if (value instanceof Hstore map) {
      return map.json();
    } else if (isContainer(type)) {
      return container(type, value, ",", environment);
    }
    String text = type.format(value, Styles.withIsoDates(environment));
    // NaN and Infinity end in a letter. JSON has no such numbers, so they become strings.
    boolean isNumber =
        NUMBERS.contains(type.withoutModifier())
            && Character.isDigit(text.charAt(text.length() - 1));
    if (isNumber || type.is(Types.JSON) || type.is(Types.JSONB)) {
      return text;
    } else if (type.is(Types.TIMESTAMP) || type.is(Types.TIMESTAMPTZ)) {
      text = WHOLE_HOURS.matcher(text.replaceFirst(" ", "T")).replaceFirst("$0:00");
    }
    Texts.checkLength(text.length());
    return JsonWriter.quote(text);
  }

  static String key(Type type, @Nullable Object key, Environment environment) {
    if (key == null) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("null value not allowed for object key");
    } else if (isContainer(type)
        || type.is(Types.JSON)
        || type.is(Types.JSONB)
        || type.is(Types.HSTORE)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "key value must be scalar, not array, composite, or json");
    }
    String text = value(type, key, environment);
    return text.startsWith("\"") ? text : JsonWriter.quote(text);
  }

  private static String container(
      Type type, Object value, String separator, Environment environment) {
    if (value instanceof SqlArray array) {
      Type element = type.element().orElseThrow();
      return "["
          + Texts.join(
              separator, array.elements().stream().map(e -> value(element, e, environment)))
          + "]";
    }
    List<?> values = (List<?>) value;
    List<Type.Field> fields = type.fields();
    Stream<String> members =
        IntStream.range(0, fields.size())
            .mapToObj(i ->
                JsonWriter.quote(fields.get(i).name())
                    + ":"
                    + value(fields.get(i).type(), values.get(i), environment));
    return "{" + Texts.join(separator, members) + "}";
  }

  private static String argument(FunctionCall call, int index) {
    return value(call.type(index), call.orNull(index), call.environment());
  }

  private static String buildArray(FunctionCall call) {
    return "["
        + Texts.join(", ", IntStream.range(0, call.size()).mapToObj(i -> argument(call, i)))
        + "]";
  }

  private static String buildObject(FunctionCall call, Type type) {
    if (call.size() % 2 != 0) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("argument list must have even number of elements")
          .withHint(
              "The arguments of "
                  + type
                  + "_build_object() must consist of alternating keys and values.");
    }
    Stream<String> members =
        IntStream.iterate(0, i -> i < call.size(), i -> i + 2)
            .mapToObj(i ->
                key(call.type(i), call.orNull(i), call.environment())
                    + " : "
                    + argument(call, i + 1));
    return "{" + Texts.join(", ", members) + "}";
  }
}
