package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

class ActivityTest {
  @AutoClose private final TestServer server = TestServer.start();

  private Connection connect(String user) throws SQLException {
    return DriverManager.getConnection(
        server
            .url()
            .replace("user=postgres", "preferQueryMode=simple&ApplicationName=shop&user=" + user));
  }

  /** The first column of the last statement. */
  @CanIgnoreReturnValue
  private static List<String> run(Connection connection, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }

  @Test
  void statements_thatDifferInConstants_shareTheirTotals_andShowNone() throws SQLException {
    try (Connection ann = connect("ann");
        Connection bob = connect("bob")) {
      run(
          ann,
          "CREATE TABLE t (id int PRIMARY KEY, name text); INSERT INTO t VALUES (1, 'secret') /* secret */");
      run(ann, "INSERT INTO t\n  VALUES (2, $$secret$$) -- secret");
      assertThatThrownBy(() -> run(ann, "INSERT INTO t VALUES (2, E'secret')"))
          .hasMessageContaining("duplicate");
      run(bob, "TABLE t");

      String totals =
          "SELECT concat_ws(' ', query, calls, errors, rows, max_exec_time > 0) FROM pg_stat_statements WHERE query ~ '^(INS|TAB)'";
      assertThat(run(ann, totals)).containsExactly("INSERT INTO t VALUES ($1, $2) 3 1 2 t");
      run(ann, "SELECT pg_stat_statements_reset()");
      assertThat(run(ann, totals)).isEmpty();
      assertThat(run(bob, totals)).containsExactly("TABLE t 1 0 2 t");
    }
  }

  @Test
  void activity_showsTheOpenSessionsOfItsUser() throws SQLException {
    String others =
        "SELECT concat_ws(' ', pid, application_name, state, query, xact_start <= query_start) FROM pg_stat_activity WHERE pid <> pg_backend_pid()";
    try (Connection ann = connect("ann");
        Connection bob = connect("bob")) {
      try (Connection second = connect("ann")) {
        run(second, "BEGIN; SELECT 'secret'");
        assertThat(run(ann, others))
            .containsExactly(
                second.unwrap(PGConnection.class).getBackendPID()
                    + " shop idle in transaction SELECT $1 t");
        assertThat(run(bob, "SELECT state FROM pg_stat_activity")).containsExactly("active");
      }
      await().until(() -> run(ann, others).isEmpty());
    }
  }
}
