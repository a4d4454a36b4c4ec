package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.cluster.Servers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.cluster.Story;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.model.Region;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A connection through pgJDBC, which is opened again after it has broken. Not thread-safe. */
public final class Session implements AutoCloseable {
  /**
   * A statement can outlast its timeout: a commit that has begun waits up to 30 s for its outcome.
   */
  static final Duration STATEMENT_MAX = Duration.ofSeconds(50);

  /** Errors after which a transaction has had no effect. */
  private static final Set<String> REFUSALS =
      Set.of(
          "40001", "40P01", "53000", "55000", "55006", "55P03", "57014", "57P03", "58000", "08001");

  /** Errors after which a commit may have happened. */
  private static final Set<String> DOUBTS = Set.of("40003", "57P01", "08006");

  private static final Pattern NO_PAST = Pattern.compile("HISTORY_GONE|needs a time in the past");

  private final Region region;
  private final List<Machine> nodes;
  private final Story story;
  private final String name;
  private @Nullable Connection connection;

  /** The statements of a transaction. */
  @FunctionalInterface
  public interface Body {
    void run() throws SQLException;
  }

  /** Connects, when it is first used, to one of the region's nodes. */
  public Session(String name, Region region, Servers servers, Story story) {
    this.name = name;
    this.region = region;
    this.nodes = servers.nodes(region);
    this.story = story;
  }

  /** An expression that spreads consecutive numbers over the regions. */
  static String homeOf(String number) {
    return Shape.REGIONS.stream()
        .map(region -> "'" + region + "'")
        .collect(
            Collectors.joining(
                ", ", "(ARRAY[", "])[1 + " + number + " % " + Shape.REGIONS.size() + "]"));
  }

  Region region() {
    return region;
  }

  /** Whether faults or other sessions can cause this error. */
  public static boolean isTemporary(SQLException error) {
    return REFUSALS.contains(error.getSQLState()) || isDoubt(error);
  }

  static boolean isDoubt(SQLException error) {
    return DOUBTS.contains(error.getSQLState());
  }

  /** Runs a statement, and returns its rows, each with its values joined by spaces. */
  List<String> run(String sql) throws SQLException {
    story.detail(() -> name + " > " + sql);
    try (Statement statement = connection().createStatement()) {
      List<String> rows = statement.execute(sql) ? rowsOf(statement.getResultSet()) : List.of();
      story.detail(() -> name + " < " + rows);
      return rows;
    } catch (SQLException e) {
      story.detail(() -> name + " < " + e.getSQLState() + " " + e.getMessage());
      if (e.getCause() instanceof SocketTimeoutException) {
        throw new AssertionError(
            name + " > " + sql + ": no answer in " + STATEMENT_MAX.toSeconds() + " s", e);
      }
      throw new SQLException(
          name + " > " + sql + ": " + e.getSQLState() + " " + e.getMessage(), e.getSQLState());
    }
  }

  /**
   * Reads the past. Empty if a failover or a restart has taken that part of the history, or if the
   * node's clock has not reached the moment.
   */
  Optional<List<String>> runAsOf(String query) throws SQLException {
    try {
      return Optional.of(run(query));
    } catch (SQLException e) {
      if (NO_PAST.matcher(e.toString()).find()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Runs a query with one row and one number. */
  long number(String query) throws SQLException {
    List<String> rows = run(query);
    assertThat(rows).as(query).hasSize(1);
    return Long.parseLong(rows.get(0));
  }

  /** Runs statements between {@code BEGIN} and {@code COMMIT}, and rolls back after an error. */
  void transact(String isolation, Body body) throws SQLException {
    try {
      run("BEGIN ISOLATION LEVEL " + isolation);
      body.run();
      run("COMMIT");
    } catch (SQLException e) {
      rollBack();
      throw e;
    }
  }

  private void rollBack() {
    try {
      if (connection != null && !connection.isClosed()) {
        run("ROLLBACK");
      }
    } catch (SQLException e) {
      close();
    }
  }

  /** Repeats a request until it has no temporary error. */
  public void insist(String what, Duration timeMax, Body request) {
    AtomicReference<String> lastError = new AtomicReference<>("");
    Patience.await(
        () -> what + " fails with " + lastError.get(),
        timeMax,
        () -> {
          Optional<SQLException> error = attempt(request);
          error.ifPresent(e -> lastError.set(e.getMessage()));
          return error.isEmpty();
        });
  }

  /**
   * Runs a request, and returns its temporary error.
   *
   * @throws AssertionError for any other error
   */
  public Optional<SQLException> attempt(Body request) {
    try {
      request.run();
      return Optional.empty();
    } catch (SQLException e) {
      if (!isTemporary(e)) {
        throw new AssertionError("an unexpected error: " + e.getMessage(), e);
      }
      return Optional.of(e);
    }
  }

  private static List<String> rowsOf(ResultSet result) throws SQLException {
    List<String> rows = new ArrayList<>();
    while (result.next()) {
      StringJoiner row = new StringJoiner(" ");
      for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
        row.add(result.getString(column));
      }
      rows.add(row.toString());
    }
    return rows;
  }

  Connection connection() throws SQLException {
    if (connection == null || connection.isClosed()) {
      Properties properties = new Properties();

      properties.setProperty("user", "isochrone");
      properties.setProperty("sslmode", "disable");
      properties.setProperty("connectTimeout", "3");
      properties.setProperty("socketTimeout", Long.toString(STATEMENT_MAX.toSeconds()));
      properties.setProperty("options", "-c statement_timeout=10s");
      String address = Draws.oneOf(nodes).host() + ":" + Servers.SQL_PORT;
      connection =
          DriverManager.getConnection("jdbc:postgresql://" + address + "/isochrone", properties);
    }
    return connection;
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      // It has broken already.
    }
  }
}
