package dev.isochrone.cli.migrate;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A table of the PostgreSQL database that is migrated. All names are quoted.
 *
 * @param columns without the generated ones, which Isochrone computes itself
 * @param generated the names of the generated columns
 * @param rowsEstimate from PostgreSQL's statistics
 */
record PublishedTable(
    long oid,
    String name,
    long rowsEstimate,
    List<PublishedTable.Column> columns,
    List<String> generated) {
  /**
   * A column. The table's key is its primary key, or else a unique index without nulls. A table may
   * have none.
   */
  record Column(String name, String type, long typeOid, boolean isInKey) {}

  private static final String COLUMNS =
      """
      SELECT attname, format_type(atttypid, atttypmod), atttypid, attnum = ANY ((
        SELECT indkey FROM pg_index
        WHERE indrelid = a.attrelid AND indisunique AND indimmediate AND indisvalid AND indpred IS NULL AND indexprs IS NULL
          AND indnatts = indnkeyatts AND NOT EXISTS (
            SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey) AND (NOT attnotnull OR attgenerated <> ''))
        ORDER BY indisprimary DESC, indexrelid LIMIT 1)::int2[])
      FROM pg_attribute a WHERE attrelid = ? AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum\
      """;

  /** Lists the tables in the order of their copy, which is the same in every run. */
  static List<PublishedTable> readAll(Connection source) throws SQLException {
    Jdbc.RowReader<Column> column =
        row ->
            new Column(
                quote(row.getString(1)), row.getString(2), row.getLong(3), row.getBoolean(4));
    return Jdbc.query(
        source,
        row ->
            new PublishedTable(
                row.getLong(1),
                row.getString(2),
                row.getLong(3),
                Jdbc.query(source, column, COLUMNS, row.getLong(1)),
                Jdbc.query(
                    source,
                    name -> quote(name.getString(1)),
                    "SELECT attname FROM pg_attribute WHERE attrelid = ? AND attgenerated <> '' ORDER BY attnum",
                    row.getLong(1))),
        "SELECT oid, name, greatest(reltuples, 0)::bigint FROM "
            + Catalog.RELATIONS
            + " c WHERE relkind = 'r' ORDER BY oid");
  }

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  List<Column> key() {
    return columns.stream().filter(Column::isInKey).toList();
  }

  /** The values of a row's key. */
  List<@Nullable String> keyOf(List<@Nullable String> row) {
    List<@Nullable String> key = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).isInKey()) {
        key.add(row.get(i));
      }
    }
    return key;
  }

  /** The table and its columns as {@code COPY} names them. */
  String nameAndColumns() {
    return columns.isEmpty() ? name : name + " " + list(columns, Column::name);
  }

  /** Returns a list in parentheses. */
  static String list(List<Column> columns, Function<Column, String> item) {
    return columns.stream().map(item).collect(Collectors.joining(", ", "(", ")"));
  }
}
