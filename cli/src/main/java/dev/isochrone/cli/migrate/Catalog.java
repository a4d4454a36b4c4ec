package dev.isochrone.cli.migrate;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Small queries about a database's catalog. They run on both sides of a migration: PostgreSQL (the
 * source) and Isochrone (the target).
 */
final class Catalog {
  /** A setting of the source's sessions: an array of the schemas that the user leaves out. */
  static final String LEFT_OUT = "isochrone_migrate.left_out";

  /** Holds if the schema {@code n} is the application's. */
  static final String IS_USER_SCHEMA =
      "n.nspname !~ '^pg_' AND n.nspname NOT IN ('information_schema', 'isochrone_migrate')"
          + " AND n.nspname::text <> ALL (coalesce(current_setting('"
          + LEFT_OUT
          + "', true), '{}')::text[])";

  /** A subquery for the application's part of {@code pg_class}, with a quoted {@code name}. */
  static final String RELATIONS =
      """
      (SELECT c.*, format('%I.%I', n.nspname, c.relname) AS name
       FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE
      """
          + IS_USER_SCHEMA
          + ")";

  private Catalog() {}

  /**
   * Returns the rows of a query as texts, none of which may be null. It binds no parameters, so the
   * query may have the operator {@code ?}.
   */
  static List<List<String>> rows(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      List<List<String>> rows = new ArrayList<>();
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(result.getString(i));
        }
        rows.add(row);
      }
      return rows;
    }
  }

  /** A query for the names of the relations {@code c} that meet a condition. */
  static String relationsWhere(String condition) {
    return "SELECT name FROM " + RELATIONS + " c WHERE " + condition + " ORDER BY 1";
  }
}
