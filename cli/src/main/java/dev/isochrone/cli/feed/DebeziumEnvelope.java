package dev.isochrone.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the changes of a table as Kafka records, in the form that Debezium writes with the JSON
 * converter: a key, and a value with {@code before}, {@code after}, {@code source} and {@code op}.
 * Pure.
 *
 * @param storedKey the key columns with their stored names, which no rename changes
 * @param table the table with the names that SQL shows
 */
record DebeziumEnvelope(
    String cluster, String topic, List<KeyColumn> storedKey, TableSpec table, boolean hasSchemas) {
  /** Which rows of a change a record reduces to their key columns, to become smaller. */
  enum Omitted {
    NOTHING,
    BEFORE,
    BOTH
  }

  DebeziumEnvelope(String cluster, String topic, TableSpec stored, boolean hasSchemas) {
    this(cluster, topic, stored.key(), ColumnView.describe(stored), hasSchemas);
  }

  /** The envelope for a later definition of the table. */
  DebeziumEnvelope with(TableSpec stored) {
    return new DebeziumEnvelope(cluster, topic, stored, hasSchemas);
  }

  /** Whether a row has a column that was added or renamed after this definition. */
  boolean isOutdatedBy(List<RowChange> changes) {
    Set<String> known = table.columns().stream().map(Column::name).collect(Collectors.toSet());
    return changes.stream()
        .flatMap(change -> Stream.concat(change.before().stream(), change.after().stream()))
        .anyMatch(row -> !known.isEmpty() && !known.containsAll(row.fields().keySet()));
  }

  /**
   * Returns the record's key, which has the key columns. All changes of a row have the same bytes
   * as key, and so reach the same partition of the topic.
   */
  ObjectNode key(RowChange change) {
    Document key = withKey(storedKey, change, Document.EMPTY);
    if (!hasSchemas) {
      return DocumentJson.toJson(key);
    }
    ConnectStruct struct = ConnectStruct.of(topic + ".Key", List.of(), List.of(key));
    return withSchema(struct.schema(/* isOptional= */ false), struct.payload(key));
  }

  ObjectNode value(RowChange change, Omitted omitted, Instant now) {
    Optional<Document> before =
        change
            .before()
            .map(row ->
                withKey(table.key(), change, omitted == Omitted.NOTHING ? row : Document.EMPTY));
    Optional<Document> after =
        change
            .after()
            .map(row ->
                withKey(table.key(), change, omitted == Omitted.BOTH ? Document.EMPTY : row));
    Optional<ConnectStruct> struct =
        hasSchemas
            ? Optional.of(
                ConnectStruct.of(
                    topic + ".Value",
                    table.columns(),
                    Stream.concat(before.stream(), after.stream()).toList()))
            : Optional.empty();
    Function<Document, ObjectNode> toJson =
        struct.isPresent() ? struct.get()::payload : DocumentJson::toJson;
    ObjectNode envelope = DocumentJson.object();
    envelope.set("before", before.map(toJson).orElse(null));
    envelope.set("after", after.map(toJson).orElse(null));
    envelope.set("source", source(change, omitted));
    envelope.put("op", after.isEmpty() ? "d" : before.isEmpty() ? "c" : "u");
    envelope.put("ts_ms", now.toEpochMilli());
    return struct
        .map(rows -> withSchema(describe(".Envelope", envelope, rows), envelope))
        .orElse(envelope);
  }

  private ObjectNode source(RowChange change, Omitted omitted) {
    long hlc = change.version().stamp().at().packed();
    ObjectNode source =
        DocumentJson.object()
            .put("connector", "isochrone")
            .put("name", cluster)
            .put("ts_ms", change.time().millis())
            .put("snapshot", "false")
            .put("db", table.name().namespace())
            .put("table", table.name().table())
            .put("region", change.region().name())
            .put("home_epoch", change.version().homeEpoch())
            .put("hlc", hlc)
            .put("hlc_text", Long.toString(hlc)); // A double can't hold the number.
    if (!change.siblings().isEmpty()) {
      source.put("siblings", change.siblings().size());
    }
    return omitted == Omitted.NOTHING
        ? source
        : source.put("omitted", omitted.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the schema of an envelope or of its source. Debezium's transformations recognise these
   * by the end of their names.
   */
  private ObjectNode describe(String suffix, JsonNode payload, ConnectStruct rows) {
    ObjectNode struct = DocumentJson.object().put("type", "struct").put("name", topic + suffix);
    ArrayNode fields = struct.putArray("fields");
    for (Map.Entry<String, JsonNode> field : payload.properties()) {
      ObjectNode schema =
          switch (field.getKey()) {
            case "before", "after" -> rows.schema(/* isOptional= */ true);
            case "source" -> describe(".Source", field.getValue(), rows);
            default ->
                DocumentJson.object().put("type", field.getValue().isNumber() ? "int64" : "string");
          };
      fields.add(schema.put("field", field.getKey()));
    }
    return struct;
  }

  private static ObjectNode withSchema(ObjectNode schema, ObjectNode payload) {
    return DocumentJson.object().<ObjectNode>set("schema", schema).set("payload", payload);
  }

  /**
   * Returns the row with its key columns added. A key column wins over a field of the same name.
   */
  private static Document withKey(List<KeyColumn> key, RowChange change, Document row) {
    SortedMap<String, Value> fields = new TreeMap<>(row.fields());
    for (int i = 0; i < key.size(); i++) {
      fields.put(key.get(i).name(), change.key().parts().get(i).toValue());
    }
    return new Document(fields);
  }
}
