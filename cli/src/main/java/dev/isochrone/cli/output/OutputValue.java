package dev.isochrone.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.model.table.TableName;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Converts printed values to text and JSON. */
public final class OutputValue {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private OutputValue() {}

  /**
   * Formats a value. Elements of a collection are separated by commas. An empty collection or
   * {@code Optional} becomes a hyphen.
   */
  public static String text(Object value) {
    return text(value, TableName::toString);
  }

  static String text(Object value, Function<TableName, String> labels) {
    return switch (value) {
      case TableName table -> labels.apply(table);
      case Optional<?> optional -> optional.isPresent() ? text(optional.get(), labels) : "-";
      case Collection<?> values ->
          values.isEmpty()
              ? "-"
              : values.stream().map(Object::toString).collect(Collectors.joining(", "));
      case null, default -> value.toString();
    };
  }

  /** Sets a member of a JSON object, unless the value is an empty {@link Optional}. */
  static void put(ObjectNode json, String member, Object value) {
    if (!(value instanceof Optional<?> optional)) {
      json.set(member, json(value));
    } else if (optional.isPresent()) {
      json.set(member, json(optional.get()));
    }
  }

  /**
   * Numbers, booleans, collections, maps and JSON keep their type; everything else becomes its
   * {@link Object#toString}.
   */
  private static JsonNode json(Object value) {
    return switch (value) {
      case JsonNode node -> node;
      case Boolean bool -> NODES.booleanNode(bool);
      case Integer number -> NODES.numberNode(number.intValue());
      case Long number -> NODES.numberNode(number.longValue());
      case Double number -> NODES.numberNode(number.doubleValue());
      case Collection<?> values -> {
        ArrayNode array = NODES.arrayNode();
        values.forEach(element -> array.add(json(element)));
        yield array;
      }
      case Map<?, ?> map -> {
        ObjectNode object = NODES.objectNode();
        map.forEach((name, element) -> put(object, name.toString(), element));
        yield object;
      }
      case null, default -> NODES.textNode(value.toString());
    };
  }
}
