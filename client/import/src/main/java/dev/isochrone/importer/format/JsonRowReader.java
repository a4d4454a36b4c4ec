package dev.isochrone.importer.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads rows from JSON objects that contain the key and document fields: one on each line, or over
 * several lines, also as elements of an array. Values have their JSON type or that of {@link
 * TypedJson}. For a column with a declared type, plain JSON is converted to that type.
 */
public final class JsonRowReader implements RowReader {
  private final ByteLines lines;
  private final ColumnMapping mapping;
  private final RowValidator validator;

  public JsonRowReader(ByteLines lines, ColumnMapping mapping, RowValidator validator)
      throws IOException {
    lines.detectLineEnd();
    this.lines = lines;
    this.mapping = mapping;
    this.validator = validator;
  }

  /** Rejects texts that are not a JSON object, whatever the table's columns are. */
  public static void requireValid(String text) throws ConversionException {
    try {
      Value unused = ValueText.text(object(text).toString());
    } catch (InvalidLineException e) {
      throw new ConversionException("the document: " + e.reason());
    }
  }

  /**
   * Parses a JSON object as a document. Undeclared columns get their JSON type; if the table
   * declares columns, the cluster refuses them.
   */
  public static Document document(List<Column> columns, String text) throws ConversionException {
    try {
      return document(columns, object(text));
    } catch (InvalidLineException e) {
      throw new ConversionException("the document: " + e.reason());
    }
  }

  /** Converts an object that {@link #parse} returned, or one within it. */
  public static Document document(List<Column> columns, ObjectNode object)
      throws ConversionException {
    Map<String, ValueType> types = new HashMap<>();
    columns.forEach(column -> types.put(column.name(), column.type()));
    try {
      SortedMap<String, Value> fields = new TreeMap<>(Document.NAME_ORDER);
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        fields.put(field.getKey(), value(field, Optional.ofNullable(types.get(field.getKey()))));
      }
      return new Document(fields);
    } catch (InvalidLineException e) {
      throw new ConversionException(
          e.column().map(column -> column + ": ").orElse("the document: ") + e.reason());
    }
  }

  /** Parses JSON with exact numbers, and rejects duplicate names. */
  public static JsonNode parse(String text) throws ConversionException {
    try {
      return TypedJson.parse(text);
    } catch (InvalidLineException e) {
      throw new ConversionException(e.reason());
    }
  }

  /** Like {@link #document}, for an object that also contains the table's key columns. */
  public static Document keyAndFields(ColumnView view, String text) throws ConversionException {
    List<Column> columns = new ArrayList<>(view.writable());
    for (KeyColumn key : view.table().key()) {
      columns.add(new Column(key.name(), ValueText.of(key.type())));
      view.aliasOf(key.name())
          .ifPresent(alias -> columns.add(new Column(alias, ValueText.of(key.type()))));
    }
    return document(columns, text);
  }

  @Override
  public Optional<ParsedLine> next() throws IOException {
    return JsonRecords.next(lines).map(this::parsed);
  }

  @Override
  public void skipTo(long line) throws IOException {
    lines.skipTo(line, skipped -> {});
  }

  private ParsedLine parsed(RawLine line) {
    try {
      return row(line);
    } catch (InvalidLineException e) {
      return line.toBadLine(e);
    }
  }

  private ParsedLine.Row row(RawLine line) throws InvalidLineException {
    String text = line.text();
    if (text.startsWith("[")) {
      throw new InvalidLineException(
          "more than one element of an array in a line; convert the file with `jq -c '.[]'`");
    }
    RowBuilder row = new RowBuilder(mapping);
    ObjectNode object = object(text);
    if (ForeignJson.isDynamoRow(object)) {
      object = ForeignJson.fromDynamoRow(object);
    }
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      try {
        put(row, field.getKey(), field.getValue());
      } catch (InvalidLineException e) {
        throw e.inColumn(field.getKey());
      }
    }
    return row.build(line, validator);
  }

  private void put(RowBuilder row, String name, JsonNode given) throws InvalidLineException {
    JsonNode node =
        given.isTextual()
            ? TypedJson.NODES.textNode(mapping.toStored(name, given.asText()))
            : given;
    Value unusedName = ValueText.text(name); // Checks that the name is well-formed.
    ColumnMapping.Target target = mapping.target(name);
    if (target instanceof ColumnMapping.Target.OfKey ofKey) {
      if (!node.isNull()) {
        row.key(ofKey, TypedJson.value(ValueText.of(ofKey.column().type()), node));
      }
    } else if (target instanceof ColumnMapping.Target.OfDocument field) {
      row.field(field.name(), value(field.type(), node));
    } else if (target != ColumnMapping.Target.Ignored.IGNORED) {
      throw new AssertionError(target);
    }
  }

  private static ObjectNode object(String text) throws InvalidLineException {
    if (TypedJson.parse(text) instanceof ObjectNode object) {
      return object;
    }
    throw new InvalidLineException("not a JSON object, such as {\"id\": 1, \"name\": \"Lyon\"}");
  }

  private static Value value(Map.Entry<String, JsonNode> field, Optional<ValueType> type)
      throws InvalidLineException {
    try {
      Value unusedName = ValueText.text(field.getKey()); // Checks that the name is well-formed.
      return value(type, field.getValue());
    } catch (InvalidLineException e) {
      throw e.inColumn(field.getKey());
    }
  }

  private static Value value(Optional<ValueType> type, JsonNode node) throws InvalidLineException {
    return type.isPresent() ? TypedJson.value(type.get(), node) : TypedJson.value(node);
  }
}
