package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.sql.SqlConnections;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Short forms of JDBC calls. Parameters travel as text whose type the server infers. */
final class Jdbc {
  /** Opens a new connection. */
  interface Connector {
    Connection open() throws SQLException, InputException;
  }

  /** Reads the current row. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  /**
   * The SQLSTATEs of failures that may pass: the classes for connections (08), rollbacks (40),
   * objects in the wrong state (55), operator intervention (57) and system errors (58); lack of
   * resources such as disk, memory or connections; and the timeout of an idle transaction.
   */
  private static final Pattern TRANSIENT = Pattern.compile("(08|40|55|57|58)...|53[0-3]00|25P03");

  private Jdbc() {}

  /** Returns the number of changed rows. */
  static long execute(Connection connection, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, values);
      statement.execute();
      return statement.getLargeUpdateCount();
    }
  }

  static <T> List<T> query(Connection connection, RowReader<T> reader, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, values);
      try (ResultSet rows = statement.executeQuery()) {
        List<T> found = new ArrayList<>();
        while (rows.next()) {
          found.add(reader.read(rows));
        }
        return found;
      }
    }
  }

  /** Returns the first column of each row. */
  static List<String> texts(Connection connection, String sql, Object... values)
      throws SQLException {
    return query(connection, row -> row.getString(1), sql, values);
  }

  static List<@Nullable String> values(ResultSet row) throws SQLException {
    List<@Nullable String> values = new ArrayList<>();
    for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
      values.add(row.getString(i));
    }
    return values;
  }

  static boolean hasRows(Connection connection, String sql, Object... values) throws SQLException {
    return !query(connection, row -> true, sql, values).isEmpty();
  }

  static CopyManager copies(Connection connection) throws SQLException {
    return connection.unwrap(PGConnection.class).getCopyAPI();
  }

  /** Whether new connections may succeed without a person's help. */
  static boolean isTransient(SQLException failure) {
    return TRANSIENT.matcher(SqlConnections.stateOf(failure)).matches();
  }

  /** A failure after which the migration resumes from its recorded progress. */
  static SQLException retry(String reason) {
    return new SQLException(reason, "40001");
  }

  private static void bind(PreparedStatement statement, Object... values) throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i].toString(), Types.OTHER);
    }
  }
}
