package dev.isochrone.importer.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import java.util.SortedMap;

/**
 * Converts documents to JSON for people. Values without a JSON type are printed as text: decimals,
 * uuids, timestamps, and bytes in hexadecimal.
 */
public final class DocumentJson {
  private static final ObjectMapper JSON = new ObjectMapper();

  private DocumentJson() {}

  public static ObjectNode toJson(Document document) {
    return toJson(document.fields());
  }

  /** Formats a value as JSON in one line. */
  public static String text(Value value) {
    return ControlCharacters.escape(node(value).toString());
  }

  /** Returns a new, empty JSON object. */
  public static ObjectNode object() {
    return JSON.createObjectNode();
  }

  /** Formats a document as JSON in one line. */
  public static String text(Document document) {
    return text(toJson(document));
  }

  /** Formats a JSON object in one line, without raw control characters. */
  public static String text(ObjectNode json) {
    try {
      return ControlCharacters.escape(JSON.writeValueAsString(json));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  private static ObjectNode toJson(SortedMap<String, Value> fields) {
    ObjectNode object = JSON.createObjectNode();
    fields.forEach((name, value) -> object.set(name, node(value)));
    return object;
  }

  private static JsonNode node(Value value) {
    var nodes = JSON.getNodeFactory();
    if (value == Value.Null.NULL) {
      return nodes.nullNode();
    } else if (value instanceof Value.Bool bool) {
      return nodes.booleanNode(bool.value());
    } else if (value instanceof Value.Int64 number) {
      return nodes.numberNode(number.value());
    } else if (value instanceof Value.Float64 number) {
      return nodes.numberNode(number.value());
    } else if (value instanceof Value.Listing list) {
      ArrayNode array = nodes.arrayNode();
      list.values().forEach(element -> array.add(node(element)));
      return array;
    } else if (value instanceof Value.Mapping map) {
      return toJson(map.fields());
    } else if (Chunks.isReference(value)) {
      return nodes.textNode("(a large value; read it with SQL)");
    } else if (value instanceof Value.Unknown unknown) {
      return nodes.textNode("(unsupported type " + unknown.tag() + " of a newer release)");
    }
    return nodes.textNode(ValueText.format(value).orElseThrow());
  }
}
