package dev.isochrone.sql.clients;

import com.google.common.base.Joiner;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;

/** Prints what pgJDBC's metadata says about the tables of {@code shop.sql}. */
final class JdbcMetadata {
  /** Estimates from PostgreSQL's files. */
  private static final Set<String> LEFT_OUT = Set.of("CARDINALITY", "PAGES");

  private final StringBuilder out = new StringBuilder();

  private JdbcMetadata() {}

  static String print(DatabaseMetaData data) throws SQLException {
    JdbcMetadata printer = new JdbcMetadata();
    printer.add("schemas", data.getSchemas());
    printer.add("tables", data.getTables(null, "public", "%", null));
    printer.add("columns", data.getColumns(null, "public", "%", "%"));
    for (String table : List.of("customers", "orders")) {
      printer.add("key of " + table, data.getPrimaryKeys(null, "public", table));
      printer.add("row identifier", data.getBestRowIdentifier(null, "public", table, 0, true));
      printer.add("indexes", data.getIndexInfo(null, "public", table, false, true));
      printer.add("parents", data.getImportedKeys(null, "public", table));
      printer.add("children", data.getExportedKeys(null, "public", table));
    }
    printer.add("functions", data.getFunctions(null, "public", "%"));
    printer.add("procedures", data.getProcedures(null, "public", "%"));
    printer.line("limits", data.getMaxColumnNameLength(), data.getMaxColumnsInIndex());
    printer.line("session", data.getConnection().getSchema(), data.getDatabaseMajorVersion());
    try (Statement statement = data.getConnection().createStatement();
        ResultSet rows = statement.executeQuery("SELECT *, id + 1 AS next FROM customers")) {
      printer.add(rows.getMetaData());
    }
    return printer.out.toString();
  }

  private void add(String title, ResultSet rows) throws SQLException {
    line("# " + title);
    try (rows) {
      ResultSetMetaData columns = rows.getMetaData();
      while (rows.next()) {
        StringJoiner row = new StringJoiner("|");
        for (int i = 1; i <= columns.getColumnCount(); i++) {
          if (!LEFT_OUT.contains(columns.getColumnLabel(i))) {
            row.add(Objects.toString(rows.getString(i), ""));
          }
        }
        line(row);
      }
    }
  }

  private void add(ResultSetMetaData columns) throws SQLException {
    line("# result");
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      line(
          columns.getTableName(i),
          columns.getColumnName(i),
          columns.getColumnTypeName(i),
          columns.getPrecision(i),
          columns.isNullable(i),
          columns.isAutoIncrement(i));
    }
  }

  private void line(Object... values) {
    out.append(Joiner.on('|').join(values)).append('\n');
  }
}
