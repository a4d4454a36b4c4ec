package dev.isochrone.sql.function;

import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.JsonParser;
import dev.isochrone.sql.type.JsonWriter;
import dev.isochrone.sql.type.SqlArray;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Functions and operators that take JSON apart. A value is the {@code String} of a {@code json},
 * whose parts keep their spacing, order and repeated keys, or the {@link Json} of a {@code jsonb}.
 */
final class JsonReaders {
  private JsonReaders() {}

  static void define(Overloads o) {
    for (String type : List.of("json", "jsonb")) {
      defineParts(o, type, /* isText= */ false);
      defineParts(o, type, /* isText= */ true);
      o.add(type + "_typeof(" + type + ") text", JsonReaders::typeOf);
      o.add(
          type + "_array_length(" + type + ") int4", (Object json) -> (long) elements(json).size());
      o.generator(
          type + "_object_keys(" + type + ") text",
          call -> members(call.get(0)).map(Map.Entry::getKey).iterator());
    }
    o.add("jsonb_pretty(jsonb) text", (Json json) -> JsonWriter.write(json, /* isPretty= */ true));
    o.add("json_strip_nulls(json) json", (String json) -> stripNulls(json));
    o.add("jsonb_strip_nulls(jsonb) jsonb", (Json json) -> Json.parse(stripNulls(json.format())));
  }

  /**
   * Defines the routines that return parts of a value. Each has two forms: {@code ->} gives JSON
   * and {@code ->>} gives text, and likewise {@code json_each} and {@code json_each_text}.
   */
  private static void defineParts(Overloads o, String type, boolean isText) {
    String operator = (isText ? ">>(" : ">(") + type;
    String function = (isText ? "_text(" : "(") + type;
    String result = isText ? "text" : type;
    UnaryOperator<@Nullable Object> form = part -> isText && part != null ? asText(part) : part;
    o.add(
        "-" + operator + ", text) " + result,
        (Object json, String key) -> form.apply(member(json, key)));
    o.add(
        "-" + operator + ", int4) " + result,
        (Object json, Long index) -> form.apply(element(asArray(json), index)));
    o.add(
        "#" + operator + ", text[]) " + result,
        (Object json, SqlArray path) -> form.apply(follow(json, path.elements().stream())));
    o.scalar(
        type + "_extract_path" + function + ", text...) " + result,
        call ->
            form.apply(
                follow(call.get(0), IntStream.range(1, call.size()).mapToObj(call::orNull))));
    o.generator(
        type + "_array_elements" + function + ") " + result,
        call -> elements(call.get(0)).stream().map(form).iterator());
    o.generator(
        type + "_each" + function + ") (key text, value " + result + ")",
        call ->
            members(call.get(0))
                .map(m -> Arrays.asList(m.getKey(), form.apply(m.getValue())))
                .iterator());
  }

  /** Reads a step of a path as an index, as C's {@code strtol} does. */
  static @Nullable Integer index(String step) {
    return Ints.tryParse(step.stripLeading().replaceFirst("^\\+(?=\\d)", ""));
  }

  static String typeOf(Object json) {
    if (json instanceof Json value) {
      return value.typeName();
    }
    return switch (((String) json).stripLeading().charAt(0)) {
      case '{' -> "object";
      case '[' -> "array";
      case '"' -> "string";
      case 't', 'f' -> "boolean";
      case 'n' -> "null";
      default -> "number";
    };
  }

  private static void expect(String type, Object json) {
    if (!typeOf(json).equals(type)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "expected a JSON %s, but found a JSON %s", type, typeOf(json));
    }
  }

  static List<?> elements(Object json) {
    expect("array", json);
    return json instanceof Json.Array array
        ? array.elements()
        : JsonParser.children((String) json).stream().map(JsonParser.Child::text).toList();
  }

  static Stream<? extends Map.Entry<String, ?>> members(Object json) {
    expect("object", json);
    return json instanceof Json.Struct struct
        ? struct.members().entrySet().stream()
        : JsonParser.children((String) json).stream()
            .map(child -> Map.entry(child.key(), child.text()));
  }

  private static @Nullable Object member(Object json, String key) {
    if (json instanceof Json.Struct struct) {
      return struct.members().get(key);
    } else if (!typeOf(json).equals("object")) {
      return null;
    }
    return Streams.findLast(members(json).filter(member -> member.getKey().equals(key)))
        .map(Map.Entry::getValue)
        .orElse(null);
  }

  /**
   * Wraps a scalar jsonb in an array. PostgreSQL stores such a scalar as an array of one element,
   * so {@code '5'::jsonb -> 0} is 5.
   */
  private static Object asArray(Object json) {
    return json instanceof Json value && value.isScalar() ? new Json.Array(List.of(value)) : json;
  }

  private static @Nullable Object element(Object json, long index) {
    List<?> elements = typeOf(json).equals("array") ? elements(json) : List.of();
    long position = index < 0 ? elements.size() + index : index;
    return position >= 0 && position < elements.size() ? elements.get((int) position) : null;
  }

  private static @Nullable Object follow(Object json, Stream<@Nullable Object> path) {
    Object part = json instanceof String text ? trim(text) : json;
    for (Object step : path.toList()) {
      if (part == null || !(step instanceof String key)) {
        return null;
      }
      Integer index = typeOf(part).equals("array") ? index(key) : null;
      part = index == null ? member(part, key) : element(part, index);
    }
    return part;
  }

  /**
   * Strips the white space around a {@code json}, but keeps that before a scalar, as PostgreSQL
   * does.
   */
  private static String trim(String json) {
    return List.of("array", "object").contains(typeOf(json)) ? json.strip() : json.stripTrailing();
  }

  static @Nullable String asText(Object json) {
    if (json instanceof Json.Text text) {
      return text.value();
    }
    return switch (typeOf(json)) {
      case "null" -> null;
      case "string" -> asText(Json.parse((String) json));
      default -> json instanceof Json value ? value.format() : (String) json;
    };
  }

  private static String stripNulls(String json) {
    return switch (typeOf(json)) {
      case "object" ->
          members(json)
              .filter(member -> !member.getValue().equals("null"))
              .map(m -> JsonWriter.quote(m.getKey()) + ":" + stripNulls((String) m.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
      case "array" ->
          elements(json).stream()
              .map(e -> stripNulls((String) e))
              .collect(Collectors.joining(",", "[", "]"));
      case "string" -> Json.parse(json).format();
      default -> json.strip();
    };
  }
}
