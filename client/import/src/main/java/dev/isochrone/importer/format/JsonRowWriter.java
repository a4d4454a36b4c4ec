package dev.isochrone.importer.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes rows as JSON lines, the key columns first. */
public final class JsonRowWriter implements RowWriter {
  private final TableSpec table;

  /**
   * A null for each column of a table of SQL. They are written for absent columns, to which an
   * import would otherwise give their defaults.
   */
  private final Document nulls;

  public JsonRowWriter(TableSpec table) {
    this.table = ColumnView.describe(table);
    this.nulls =
        table.attributes().hasDefinition()
            ? Document.of(
                this.table.columns().stream()
                    .collect(Collectors.toMap(Column::name, column -> Value.Null.NULL)))
            : Document.EMPTY;
  }

  @Override
  public String line(Key key, Document document) throws ConversionException {
    ObjectNode object = TypedJson.object();
    for (int i = 0; i < table.key().size(); i++) {
      object.set(table.key().get(i).name(), TypedJson.node(key.parts().get(i).toValue()));
    }
    Document row = nulls.fields().isEmpty() ? document : nulls.with(document);
    for (Map.Entry<String, Value> field : row.fields().entrySet()) {
      if (object.has(field.getKey())) {
        throw new ConversionException(
            "row "
                + KeyText.format(key)
                + ": a field has the same name as the key column "
                + field.getKey());
      }
      TabularRowWriter.requireKnown(key, field.getKey(), field.getValue());
      object.set(field.getKey(), TypedJson.node(field.getValue()));
    }
    return ControlCharacters.escape(TypedJson.text(object)) + "\n";
  }
}
