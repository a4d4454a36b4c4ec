package dev.isochrone.chaos.application;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The values of a row as PostgreSQL prints them, by column and without nulls. */
record Row(SortedMap<String, String> values) {
  /** Runs a query, and sorts its rows. */
  static List<Row> query(Sql sql, String query) throws SQLException {
    List<Row> rows = new ArrayList<>();
    try (Statement statement = sql.connection().createStatement();
        ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        SortedMap<String, String> values = new TreeMap<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          if (result.getString(i) != null) {
            values.put(result.getMetaData().getColumnLabel(i), result.getString(i));
          }
        }
        rows.add(new Row(values));
      }
    }
    rows.sort(Comparator.comparing(Row::toString));
    return rows;
  }

  /** A row as gRPC returns it. */
  static Row of(Key key, Document document) {
    SortedMap<String, String> values = new TreeMap<>(Map.of("id", KeyText.format(key)));
    for (String field : document.fields().keySet()) {
      document.find(field, Object.class).ifPresent(value -> values.put(field, text(value)));
    }
    return new Row(values);
  }

  static String literal(Optional<?> value) {
    return value.map(present -> "'" + text(present) + "'").orElse("NULL");
  }

  private static String text(Object value) {
    return value instanceof Instant
        ? value.toString().replace('T', ' ').replace("Z", "+00")
        : value.toString();
  }

  String id() {
    return get("id");
  }

  /** A value; empty for null. */
  String get(String column) {
    return values.getOrDefault(column, "");
  }

  @Override
  public String toString() {
    return values.toString();
  }
}
