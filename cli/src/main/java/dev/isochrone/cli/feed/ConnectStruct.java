package dev.isochrone.cli.feed;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.importer.format.ValueText;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A struct of Kafka Connect whose schema describes the given documents. Connect's JSON converter
 * silently drops what a schema does not describe, so the types of the values override those of the
 * declared columns. Pure.
 */
record ConnectStruct(String name, SortedMap<String, ValueType> types) {
  /** Describes these documents. A field whose values differ in their types becomes a string. */
  static ConnectStruct of(String name, List<Column> declared, List<Document> documents) {
    SortedMap<String, ValueType> types = new TreeMap<>();
    for (Document document : documents) {
      Maps.filterValues(document.fields(), value -> value != Value.Null.NULL)
          .forEach((field, value) ->
              types.merge(field, typeOf(value), (a, b) -> a == b ? a : ValueType.STRING));
    }
    declared.forEach(column -> types.putIfAbsent(column.name(), column.type()));
    return new ConnectStruct(name, types);
  }

  /**
   * Returns the type of a value in the schema. NaN and the infinities are strings, because the
   * converter would read them as 0.
   */
  private static ValueType typeOf(Value value) {
    return value instanceof Value.Float64 number && !Double.isFinite(number.value())
        ? ValueType.STRING
        : ValueType.tagged(value.tag()).orElse(ValueType.STRING);
  }

  ObjectNode schema(boolean isOptional) {
    ObjectNode struct = type("struct").put("name", name).put("optional", isOptional);
    ArrayNode fields = struct.putArray("fields");
    types.forEach((field, type) ->
        fields.add(schemaOf(type).put("field", field).put("optional", isOptional)));
    return struct;
  }

  private static ObjectNode schemaOf(ValueType type) {
    return switch (type) {
      case BOOL -> type("boolean");
      case INT64 -> type("int64");
      case DOUBLE -> type("double");
      case BYTES -> type("bytes");
      case NULL, STRING, DECIMAL -> type("string");
      case UUID -> type("string").put("name", "io.debezium.data.Uuid");
      case TIMESTAMP -> type("string").put("name", "io.debezium.time.ZonedTimestamp");
      case DATE -> type("int32").put("name", "io.debezium.time.Date");
      case LIST, MAP -> type("string").put("name", "io.debezium.data.Json");
    };
  }

  private static ObjectNode type(String type) {
    return DocumentJson.object().put("type", type);
  }

  ObjectNode payload(Document document) {
    SortedMap<String, Value> fields = new TreeMap<>();
    types.forEach((field, type) ->
        fields.put(field, convert(document.fields().getOrDefault(field, Value.Null.NULL), type)));
    return DocumentJson.toJson(new Document(fields));
  }

  private static Value convert(Value value, ValueType type) {
    if (value instanceof Value.Listing || value instanceof Value.Mapping) {
      return new Value.Text(DocumentJson.text(value));
    } else if (type == ValueType.STRING) {
      return ValueText.format(value).<Value>map(Value.Text::new).orElse(value);
    } else if (value instanceof Value.Binary binary) {
      return new Value.Text(Base64.getEncoder().encodeToString(binary.value().shared()));
    }
    return value instanceof Value.Date date ? new Value.Int64(date.epochDay()) : value;
  }
}
