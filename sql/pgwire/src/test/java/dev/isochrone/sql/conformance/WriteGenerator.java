package dev.isochrone.sql.conformance;

import static java.util.stream.Collectors.joining;

import dev.isochrone.sql.conformance.QueryGenerator.Column;
import dev.isochrone.sql.conformance.QueryGenerator.Kind;
import java.util.List;

/**
 * Generates writes to the tables of {@link QueryGenerator}. Many violate a constraint, but which
 * one never depends on the order of rows.
 */
final class WriteGenerator {
  private final Choices choose;
  private final QueryGenerator queries;

  WriteGenerator(Choices choose, QueryGenerator queries) {
    this.choose = choose;
    this.queries = queries;
  }

  String write() {
    return switch (choose.below(14)) {
      case 0 -> delete();
      case 1, 2, 3, 4 -> update();
      case 5 ->
          "INSERT INTO c (x, s) SELECT * FROM (%s) s ORDER BY 1, 2 LIMIT 2 RETURNING *"
              .formatted(queries.query(List.of(Kind.INTEGER, Kind.TEXT), List.of(), 1));
      default -> insert();
    };
  }

  String insert() {
    String table = table();
    List<Column> columns = QueryGenerator.columnsOf(table, "");
    String values = columns.stream().map(this::value).collect(joining(", "));
    List<Column> both =
        QueryGenerator.concat(
            QueryGenerator.columnsOf(table, table + "."),
            QueryGenerator.columnsOf(table, "excluded."));
    String upsert =
        " ON CONFLICT (%s) DO UPDATE SET s = excluded.s WHERE %s"
            .formatted(table.equals("b") ? "id, x" : "id", queries.condition(both, 0));
    return "INSERT INTO %s VALUES (%s)%s%s"
        .formatted(
            table, values, choose.of("", "", " ON CONFLICT DO NOTHING", upsert), returning(table));
  }

  /** Keys get constants, because PostgreSQL checks them row by row. */
  private String update() {
    String table = table();
    Column column = choose.of(QueryGenerator.columnsOf(table, ""));
    boolean isKey = column.sql().endsWith("id") || (table.equals("b") && !column.sql().equals("n"));
    String value =
        isKey
            ? value(column)
            : queries.expression(column.kind(), QueryGenerator.columnsOf(table, table + "."), 1, 1);
    return "UPDATE %s SET %s = %s%s%s"
        .formatted(table, column.sql(), value, where(table, "FROM"), returning(table));
  }

  private String delete() {
    String table = table();
    return "DELETE FROM %s%s AND %1$s.x %% 3 = %s%s"
        .formatted(table, where(table, "USING"), choose.below(3), returning(table));
  }

  private String where(String table, String keyword) {
    List<Column> scope = QueryGenerator.columnsOf(table, table + ".");
    if (choose.oneIn(4)) {
      String other = table();
      List<Column> both = QueryGenerator.concat(scope, QueryGenerator.columnsOf(other, "other."));
      return " %s %s other WHERE other.x = %s.id AND %s"
          .formatted(keyword, other, table, queries.condition(both, 0));
    }
    return " WHERE " + (choose.oneIn(3) ? "id = " + choose.below(10) : queries.condition(scope, 1));
  }

  private String value(Column column) {
    return choose.oneIn(15) ? "DEFAULT" : queries.literal(column.kind());
  }

  private String returning(String table) {
    return choose.of("", " RETURNING " + table + ".*");
  }

  private String table() {
    return choose.of("a", "b", "c");
  }
}
