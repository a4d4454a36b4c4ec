package dev.isochrone.cli.feed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.table.TableSpec;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes changes as Debezium does with the JSON converter and without schemas. Pure. */
record DebeziumEnvelope(String cluster, TableSpec table) {
  /** The key columns. Equal rows have equal bytes, and so one partition of the topic. */
  ObjectNode key(RowChange change) {
    return withKey(change, Document.EMPTY);
  }

  ObjectNode value(RowChange change, Instant now) {
    ObjectNode envelope = DocumentJson.object();
    envelope.set("before", change.before().map(row -> withKey(change, row)).orElse(null));
    envelope.set("after", change.after().map(row -> withKey(change, row)).orElse(null));
    envelope
        .putObject("source")
        .put("connector", "isochrone")
        .put("name", cluster)
        .put("ts_ms", change.time().millis())
        .put("snapshot", "false")
        .put("db", table.name().namespace())
        .put("table", table.name().table())
        .put("region", change.region().name())
        .put("home_epoch", change.version().homeEpoch())
        .put("hlc", change.version().stamp().at().packed());
    return envelope
        .put("op", change.after().isEmpty() ? "d" : change.before().isEmpty() ? "c" : "u")
        .put("ts_ms", now.toEpochMilli());
  }

  /** A key column wins over a field of its name. */
  private ObjectNode withKey(RowChange change, Document row) {
    SortedMap<String, Value> fields = new TreeMap<>(row.fields());
    for (int i = 0; i < table.key().size(); i++) {
      fields.put(table.key().get(i).name(), change.key().parts().get(i).toValue());
    }
    return DocumentJson.toJson(new Document(fields));
  }
}
