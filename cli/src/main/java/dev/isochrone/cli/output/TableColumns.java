package dev.isochrone.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The columns of a printed table. A column has a header for people, a member of the row's JSON
 * object for programs, or both. Build it once and share it; immutable from then on.
 *
 * @param <T> a row
 */
public final class TableColumns<T> {
  private final List<String> headers = new ArrayList<>();
  private final List<Function<T, ?>> cells = new ArrayList<>();
  private final Map<String, Function<T, ?>> members = new LinkedHashMap<>();

  /** Adds a column that has the same value in text and JSON. */
  public TableColumns<T> add(String header, String member, Function<T, ?> value) {
    return text(header, value).json(member, value);
  }

  /**
   * Adds a column whose value is formatted for the text.
   *
   * @param format returns the cell for a value
   */
  public <V> TableColumns<T> add(
      String header, String member, Function<T, V> value, Function<V, ?> format) {
    return text(header, value.andThen(format)).json(member, value);
  }

  /** Adds a column that only appears in the text. */
  public TableColumns<T> text(String header, Function<T, ?> value) {
    headers.add(header);
    cells.add(value);
    return this;
  }

  /**
   * Adds a member that only appears in JSON.
   *
   * @param value returns a value as in {@link CommandOutput#json(String, Object)}
   */
  public TableColumns<T> json(String member, Function<T, ?> value) {
    members.put(member, value);
    return this;
  }

  /** Returns the headers of the text. */
  public List<String> headers() {
    return List.copyOf(headers);
  }

  /** Returns the cells of a row of the text. */
  public List<String> cells(T row) {
    return cells(row, TableName::toString);
  }

  /**
   * Returns the cells of a row of the text, with these labels in the place of the names of tables.
   */
  List<String> cells(T row, Function<TableName, String> labels) {
    return cells.stream().map(cell -> OutputValue.text(cell.apply(row), labels)).toList();
  }

  /** Returns the JSON object of a row. */
  public ObjectNode toJson(T row) {
    ObjectNode json = DocumentJson.object();
    members.forEach((member, value) -> OutputValue.put(json, member, value.apply(row)));
    return json;
  }

  /** Returns the JSON objects of all rows. */
  public List<ObjectNode> toJson(Collection<T> rows) {
    return rows.stream().map(this::toJson).toList();
  }
}
