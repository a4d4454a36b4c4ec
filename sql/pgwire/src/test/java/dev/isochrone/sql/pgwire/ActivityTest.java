package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Store;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

@Tag("ci")
class ActivityTest {
  @AutoClose private final TestServer server = TestServer.start();

  @BeforeEach
  void createUsers() throws SQLException {
    try (Connection admin = server.connect()) {
      run(
          admin,
          "CREATE USER ann; CREATE USER bob IN ROLE pg_read_all_data; GRANT ALL ON SCHEMA public TO ann");
    }
  }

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

  @Test
  void idleTimeouts_endOnlyTheirKindOfIdleness() throws IOException {
    try (RawClient inBlock = RawClient.logIn(server.port(), "db");
        RawClient outside = RawClient.logIn(server.port(), "db");
        RawClient third = RawClient.logIn(server.port(), "db")) {
      inBlock.query("SET idle_in_transaction_session_timeout = 1");
      outside.query("BEGIN; SET idle_session_timeout = 1");
      third.query("SET idle_session_timeout = 50");
      assertThat(third.next()).contains("57P05");

      assertThat(inBlock.query("BEGIN; SELECT count(*) FROM generate_series(1, 100000)"))
          .contains("100000");
      assertThat(inBlock.next()).contains("25P03");
      assertThat(inBlock.readByte()).isEqualTo(-1);
      assertThat(outside.query("COMMIT")).contains("COMMIT");
      assertThat(outside.next()).contains("57P05");
    }
  }

  @Test
  void terminate_ofAClientThatReadsNothing_endsItsSession() throws Exception {
    String others = " FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND state = 'active'";
    try (RawClient deaf = RawClient.logIn(server.port(), "db");
        Connection admin = connect("postgres")) {
      deaf.message('Q', "SELECT repeat('x', 15000000) FROM generate_series(1, 100)").send();
      assertThat(deaf.next()).startsWith("T");
      assertThat(deaf.readByte()).isEqualTo('D');

      assertThat(run(admin, "SELECT pg_terminate_backend(pid, 60000)" + others))
          .containsExactly("t");
      assertThat(run(admin, "SELECT pid" + others)).isEmpty();
    }
  }

  @Test
  void signals_toTheOwnSessionOrToNone_actAsInPostgres() throws SQLException {
    try (Connection ann = connect("ann")) {
      assertThat(
              run(ann, "SELECT pg_terminate_backend(p) FROM unnest(ARRAY[0, 2147483647, NULL]) p"))
          .containsExactly("f", "f", null);
      assertThatThrownBy(() -> run(ann, "SELECT pg_cancel_backend(pg_backend_pid())"))
          .hasFieldOrPropertyWithValue("SQLState", "57014");
      assertThatThrownBy(() -> run(ann, "SELECT pg_terminate_backend(pg_backend_pid())"))
          .hasFieldOrPropertyWithValue("SQLState", "57P01");
    }
  }

  @Test
  void terminate_ofAPidThatAnotherNodeMayHave_endsNothing() throws SQLException {
    for (UnaryOperator<Backends.Listing> doubt :
        List.<UnaryOperator<Backends.Listing>>of(
            found -> new Backends.Listing(found.backends(), List.of("a node is silent")),
            found ->
                new Backends.Listing(Collections.nCopies(2, found.backends().get(0)), List.of()))) {
      try (TestServer twin = TestServer.start(storeThatFinds(doubt));
          Connection own = twin.connect()) {
        assertThat(run(own, "SELECT pg_terminate_backend(pg_backend_pid())")).containsExactly("f");
      }
    }
  }

  private static Store storeThatFinds(UnaryOperator<Backends.Listing> change) {
    return changing(
        Store.class,
        new MemoryStore(),
        Backends.class,
        backends -> changing(Backends.class, backends, Backends.Listing.class, change));
  }

  /** Passes all calls on, and changes the results of one class. */
  private static <T, R> T changing(
      Class<T> type, T inner, Class<R> results, UnaryOperator<R> change) {
    return Reflection.newProxy(
        type,
        (proxy, method, arguments) -> {
          Object result = method.invoke(inner, arguments);
          return results.isInstance(result) ? change.apply(results.cast(result)) : result;
        });
  }
}
