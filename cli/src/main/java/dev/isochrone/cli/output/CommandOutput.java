package dev.isochrone.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What a command prints, as text for people and as one JSON object for programs. Fields and tables
 * appear in the order in which they are added. Not thread-safe.
 */
public final class CommandOutput {
  /**
   * A piece of the text. It is formatted only when it is printed, because {@code labels}, which
   * gives the text to show for the name of a database table, is not known before.
   */
  private interface Lines {
    List<String> with(Function<TableName, String> labels);
  }

  private final List<Lines> text = new ArrayList<>();

  /** Fields whose labels are aligned with each other; moved to {@link #text} by the next table. */
  private final List<Map.Entry<String, String>> fields = new ArrayList<>();

  private final ObjectNode json = DocumentJson.object();

  /** Adds a field that has the same value in text and JSON. */
  public CommandOutput add(String label, String member, Object value) {
    return text(label, value).json(member, value);
  }

  /** Adds a field that only appears in the text. */
  public CommandOutput text(String label, Object value) {
    fields.add(
        Map.entry(
            ControlCharacters.escape(label), ControlCharacters.escape(OutputValue.text(value))));
    return this;
  }

  /**
   * Adds a member that only appears in JSON.
   *
   * @param value omitted if it is an empty {@link Optional}; otherwise see {@link OutputValue}
   */
  public CommandOutput json(String member, Object value) {
    OutputValue.put(json, member, value);
    return this;
  }

  /** Adds all members of an object that only appear in JSON. */
  public CommandOutput json(ObjectNode members) {
    json.setAll(members);
    return this;
  }

  /** Adds a table, which is an array of objects in JSON. */
  public <T> CommandOutput table(String member, TableColumns<T> columns, Collection<T> rows) {
    alignFields();
    text.add(labels ->
        TextTable.of(
            columns.headers(), rows.stream().map(row -> columns.cells(row, labels)).toList()));
    return json(member, columns.toJson(rows));
  }

  /** Adds a table that only appears in the text. */
  public CommandOutput table(List<String> headers, List<List<String>> rows) {
    alignFields();
    text.add(labels -> TextTable.of(headers, rows));
    return this;
  }

  /** Adds a line that only appears in the text. */
  public CommandOutput line(String line) {
    alignFields();
    text.add(labels -> List.of(ControlCharacters.escape(line)));
    return this;
  }

  /** Returns the lines of the text, with control characters escaped. */
  public List<String> toText() {
    return toText(TableName::toString);
  }

  List<String> toText(Function<TableName, String> labels) {
    alignFields();
    return text.stream().flatMap(lines -> lines.with(labels).stream()).toList();
  }

  /** Returns the JSON object. */
  public ObjectNode toJson() {
    return json;
  }

  private void alignFields() {
    int width = fields.stream().mapToInt(field -> field.getKey().length()).max().orElse(0);
    for (Map.Entry<String, String> field : fields) {
      String space = " ".repeat(width - field.getKey().length());
      text.add(
          labels -> List.of((field.getKey() + space + "  " + field.getValue()).stripTrailing()));
    }
    fields.clear();
  }
}
