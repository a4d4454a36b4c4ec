package dev.isochrone.chaos.access;

import dev.isochrone.wire.grpc.Address;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;

/** A connection of pgJDBC, with results as text. */
public record Sql(Connection connection) implements AutoCloseable {
  public static Sql connect(Address node, String parameters) throws SQLException {
    return new Sql(
        DriverManager.getConnection(
            "jdbc:postgresql://" + node + "/isochrone?socketTimeout=90&" + parameters));
  }

  /** Runs statements one by one. */
  public void run(String... statements) throws SQLException {
    for (String text : statements) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(text);
      }
    }
  }

  /** The rows of a query, with blanks between their values. */
  public List<String> rows(String query) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return read(statement.executeQuery(query));
    }
  }

  /** The same for a statement that may have no result. */
  public List<String> rowsIfAny(String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(text) ? read(statement.getResultSet()) : List.of();
    }
  }

  private static List<String> read(ResultSet result) throws SQLException {
    List<String> rows = new ArrayList<>();
    while (result.next()) {
      StringJoiner row = new StringJoiner(" ");
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        row.add(result.getString(i));
      }
      rows.add(row.toString());
    }
    return rows;
  }

  /** Runs statements, and returns their notices. */
  public List<String> warnings(String statements) throws SQLException {
    List<String> warnings = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      statement.execute(statements);
      for (var each = statement.getWarnings(); each != null; each = each.getNextWarning()) {
        warnings.add(each.getMessage());
      }
    }
    return warnings;
  }

  /** The SQLSTATE with which a statement ends. */
  public String state(String statement) {
    try {
      run(statement);
      return "00000";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  /** The same on a thread of its own. */
  public CompletableFuture<String> start(String statement) {
    return CompletableFuture.supplyAsync(() -> state(statement), task -> new Thread(task).start());
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
