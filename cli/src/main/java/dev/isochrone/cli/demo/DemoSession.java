package dev.isochrone.cli.demo;

import dev.isochrone.cli.output.TextTable;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A connection to one region that prints its statements and their results. */
final class DemoSession implements AutoCloseable {
  /** After these states nothing was written. On a busy machine, an election can cause them. */
  private static final Set<String> RETRIED_STATES = Set.of("40001", "58000");

  private static final int ATTEMPTS_MAX = 5;

  private record Result(List<String> columns, List<List<String>> rows) {}

  private final DemoOutput output;
  private final Region region;
  private final Connection connection;

  DemoSession(DemoOutput output, InProcessCluster cluster, Region region) throws SQLException {
    this.output = output;
    this.region = region;
    NodeId node = cluster.directory().region(region).orElseThrow().nodes().firstKey();
    this.connection =
        DriverManager.getConnection(
            "jdbc:postgresql://"
                + cluster.sqlAddress(node)
                + "/isochrone?sslmode=disable&gssEncMode=disable",
            "isochrone",
            "-");
  }

  /** Runs a statement, or several as one transaction. Returns the first column of the result. */
  List<String> show(String sql) throws SQLException {
    output.statement(region, sql);
    Result result = run(sql);
    if (!result.columns().isEmpty()) {
      TextTable.of(result.columns(), result.rows()).forEach(output::result);
    }
    return result.rows().stream().map(row -> row.get(0)).toList();
  }

  /** Shows a query once it has rows. */
  void showWhenFound(String query) throws SQLException, InterruptedException {
    awaitRows(query);
    show(query);
  }

  /** Waits until this region's copies have rows for a query, and prints nothing. */
  void awaitCopies(String query) throws SQLException, InterruptedException {
    run("SET isochrone.consistency = 'snapshot'");
    awaitRows(query);
    run("RESET isochrone.consistency");
  }

  private void awaitRows(String query) throws SQLException, InterruptedException {
    DemoWait.until(region + " found no rows for " + query, () -> !run(query).rows().isEmpty());
  }

  /** Shows the line of {@code EXPLAIN ANALYZE} that begins with this label. */
  void explain(String query, String label) throws SQLException {
    String sql = "EXPLAIN ANALYZE " + query;
    output.statement(region, sql);
    run(sql).rows().stream()
        .map(row -> row.get(0))
        .filter(line -> line.startsWith(label))
        .forEach(line -> output.result("... " + line));
  }

  private Result run(String sql) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try (Statement statement = connection.createStatement()) {
        return statement.execute(sql)
            ? read(statement.getResultSet())
            : new Result(List.of(), List.of());
      } catch (SQLException e) {
        if (attempt == ATTEMPTS_MAX || !RETRIED_STATES.contains(String.valueOf(e.getSQLState()))) {
          throw e;
        }
        output.result("trying again after " + e.getMessage());
      }
    }
  }

  private static Result read(ResultSet result) throws SQLException {
    List<String> columns = new ArrayList<>();
    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
      columns.add(result.getMetaData().getColumnLabel(i));
    }
    List<List<String>> rows = new ArrayList<>();
    while (result.next()) {
      List<String> row = new ArrayList<>();
      for (int i = 1; i <= columns.size(); i++) {
        row.add(Objects.requireNonNullElse(result.getString(i), ""));
      }
      rows.add(row);
    }
    return new Result(columns, rows);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
