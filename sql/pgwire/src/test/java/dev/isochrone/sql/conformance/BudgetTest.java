package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.pgwire.TestServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** What sessions may keep and use at a node with little memory. */
class BudgetTest {
  private static final String NO_MEMORY = "53200";
  private static final String OVER_LIMIT = "53400";
  private static final String DONE = "00000";

  private final List<Connection> connections = new ArrayList<>();
  private TestServer server;
  private Connection admin;

  @BeforeEach
  void start() throws SQLException {
    server = TestServer.withMemory(4 << 20);
    admin = connect("admin");
    run(
        admin,
        "CREATE USER app; CREATE TABLE t AS SELECT g id, repeat('x', 1000) pad FROM generate_series(1, 3000) g; GRANT ALL ON t TO app");
  }

  @AfterEach
  void stop() throws SQLException {
    for (Connection each : connections) {
      each.close();
    }
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PREPARE p%s AS SELECT 1",
        "DECLARE c%s CURSOR FOR TABLE t ORDER BY pad",
        "SELECT set_config('my.v%s', repeat('x', 10000), false)",
        "SET my.v = %s; SAVEPOINT s",
        "SELECT pg_advisory_lock(%s)",
        "LISTEN c%s",
        "SELECT pg_notify('c', repeat('x', 5000) || %s)",
        "CREATE TEMP TABLE t%s (id int)"
      })
  void session_keepsMoreAndMore_isRefused_andItsEndFreesAll(String form) throws Exception {
    Connection first = connect("app");
    int kept = fill(first, form);
    assertThat(kept).isBetween(3, 9_000);
    assertThat(stateOf(connect("app"), "SELECT count(*) FROM t")).isEqualTo(DONE);

    first.close();
    await().until(() -> Answer.of(admin, "SELECT FROM pg_stat_activity").lines().size() == 3);

    assertThat(fill(connect("app"), form)).isCloseTo(kept, withinPercentage(10));
  }

  @Test
  void row_ofNestedLargeValues_isRefusedBeforeItFillsTheHeap() {
    String large = "ARRAY[repeat(g::text, 16000000)]";
    String query =
        "SELECT %s FROM generate_series(1, 1) g"
            .formatted(String.join(", ", Collections.nCopies(500, large)));

    assertThat(stateOf(admin, query)).isEqualTo(NO_MEMORY);
  }

  /** Returns how many statements succeed before the refusal. */
  private static int fill(Connection session, String form) {
    run(session, "BEGIN");
    int count = 0;
    while (true) {
      String state = stateOf(session, form.formatted(count));
      if (!state.equals(DONE)) {
        assertThat(state).isEqualTo(NO_MEMORY);
        return count;
      }
      count++;
    }
  }

  @Test
  void cursors_beyondTheBudget_spill_andKeepTheirRows() throws SQLException {
    Connection session = connect("app");
    run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    for (int i = 0; i < 4; i++) {
      run(
          session,
          "DECLARE c%s CURSOR FOR SELECT id, pad FROM t WHERE id <= 700 ORDER BY pad || id"
              .formatted(i));
    }

    for (int i = 0; i < 4; i++) {
      assertThat(Answer.of(session, "MOVE ALL c" + i).lines()).containsExactly("MOVE 700");
    }
  }

  @Test
  void preparedStatement_afterItsPlanWasDropped_keepsItsTypesAndColumns() throws SQLException {
    run(
        admin,
        "PREPARE one (int8) AS SELECT pg_typeof($1)::text; PREPARE every AS TABLE t LIMIT 0; PREPARE gone AS TABLE t");
    run(admin, "ALTER TABLE t ADD more int; DISCARD PLANS");

    assertThat(Answer.of(admin, "EXECUTE one (1)").lines()).contains("bigint");
    assertThat(stateOf(admin, "EXECUTE every")).isEqualTo("0A000");
    run(admin, "DROP TABLE t; DISCARD PLANS; DEALLOCATE gone");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ROLE app", "DATABASE isochrone"})
  void limits_ofARoleOrDatabase_bindItsOpenSessions_andNoSessionLiftsThem(String holder)
      throws Exception {
    Connection app = connect("app");
    run(
        admin,
        "ALTER %1$s CONNECTION LIMIT 2; ALTER %1$s SET isochrone.memory_limit = '512kB'; ALTER %1$s SET isochrone.temp_file_limit = '1MB'"
            .formatted(holder));
    admin.close();
    run(app, "ALTER ROLE app RESET ALL");

    assertThat(stateOf(app, "ALTER %s RESET isochrone.memory_limit".formatted(holder)))
        .isEqualTo("42501");
    assertThat(stateOf(app, "SET isochrone.memory_limit = '1GB'")).isEqualTo("55P02");
    assertThat(stateOf(app, "SELECT FROM (SELECT pad FROM t WHERE id < 700 ORDER BY pad || id) s"))
        .isEqualTo(DONE);
    assertThat(stateOf(app, "SELECT pad FROM t ORDER BY pad || id")).isEqualTo(OVER_LIMIT);
    assertThat(fill(app, "SELECT pg_advisory_lock(%s)")).isLessThan(520);
    await().ignoreExceptions().until(() -> connect("app") != null);
    assertThatThrownBy(() -> connect("app")).hasMessageContaining("too many connections for");
    connect("superuser");
  }

  @Test
  void statement_beyondTheLimitOfItsRole_waitsForARunningOne() throws Exception {
    run(admin, "ALTER ROLE app SET isochrone.statement_limit = 1");
    Connection first = connect("app");
    Connection second = connect("app");
    run(second, "SET statement_timeout = '300ms'");
    var running = CompletableFuture.supplyAsync(() -> stateOf(first, "SELECT pg_sleep(600)"));

    await().until(() -> stateOf(second, "SELECT 1"), "57014"::equals);
    first.unwrap(PGConnection.class).cancelQuery();

    assertThat(running.get()).isEqualTo("57014");
    assertThat(stateOf(second, "SELECT 1")).isEqualTo(DONE);
  }

  @CanIgnoreReturnValue
  private Connection connect(String user) throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://127.0.0.1:%s/isochrone".formatted(server.port()), user, "");
    connections.add(connection);
    return connection;
  }

  private static void run(Connection session, String sql) {
    assertThat(stateOf(session, sql)).as(sql).isEqualTo(DONE);
  }

  private static String stateOf(Connection session, String sql) {
    try (Statement statement = session.createStatement()) {
      statement.execute(sql);
      return DONE;
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }
}
