package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.isochrone.sql.store.MemoryStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** pgJDBC's ways through the protocol. */
@Tag("ci")
class DriverTest {
  private static final int ROWS = 5_000;

  private final MemoryStore store = new MemoryStore();
  private final TestServer server = TestServer.start(store);
  private Connection connection;

  @BeforeEach
  void createTable() throws SQLException {
    connection =
        DriverManager.getConnection(server.url() + "&prepareThreshold=-1"); // Binary at once.
    execute("CREATE TABLE t (k int PRIMARY KEY, s text)");
  }

  @AfterEach
  void stop() throws SQLException {
    connection.close();
    server.close();
  }

  private void execute(String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }

  private List<String> column(String query) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setFetchSize(700);
      List<String> values = new ArrayList<>();
      for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  @Test
  void parameters_ofEachType_comeBackUnchanged() throws SQLException {
    for (Object value :
        List.of(
            true,
            (short) -2,
            3,
            Long.MIN_VALUE,
            1.5f,
            1e-300,
            new BigDecimal("-12345.60"),
            "é😀",
            new byte[] {0, -1},
            new UUID(1, -2),
            LocalDate.of(1999, 12, 31),
            LocalDateTime.parse("2024-02-29T01:02:03.000004"),
            OffsetDateTime.parse("1969-01-01T00:00:00.5Z"))) {
      try (PreparedStatement statement = connection.prepareStatement("SELECT ?")) {
        statement.setObject(1, value);
        ResultSet rows = statement.executeQuery();
        assertThat(rows.next()).isTrue();
        Object returned =
            value instanceof byte[] ? rows.getBytes(1) : rows.getObject(1, value.getClass());
        assertThat(returned).isEqualTo(value);
      }
    }
  }

  @Test
  void batch_thenAFetchInPortions_seesEveryRow() throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
      for (int k = 0; k < ROWS; k++) {
        insert.setInt(1, k);
        insert.addBatch();
      }
      assertThat(insert.executeBatch()).hasSize(ROWS).containsOnly(1);
    }
    connection.commit();

    assertThat(column("SELECT k FROM t")).hasSize(ROWS).doesNotHaveDuplicates();
  }

  @Test
  void preparedStatement_whoseColumnsHaveChanged_isPreparedAgainByTheDriver() throws SQLException {
    execute("INSERT INTO t VALUES (1, 'one')");
    assertThat(column("SELECT * FROM t")).containsExactly("1");

    execute("ALTER TABLE t ADD n int");

    assertThat(column("SELECT * FROM t")).containsExactly("1");
  }

  @Test
  void cancel_endsAWaitForALock() throws Exception {
    execute("INSERT INTO t VALUES (1)");
    try (Connection holder = server.connect();
        Statement statement = holder.createStatement()) {
      statement.execute("BEGIN; DELETE FROM t");
      FutureTask<Throwable> waiter =
          new FutureTask<>(() -> catchThrowable(() -> execute("DELETE FROM t")));
      new Thread(waiter).start();
      await().atMost(Duration.ofMinutes(1)).until(() -> store.waiting() == 1);

      connection.unwrap(PGConnection.class).cancelQuery();

      assertThat(waiter.get(1, TimeUnit.MINUTES)).hasFieldOrPropertyWithValue("SQLState", "57014");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'x\t2026-01-01', '1\t2\t3', 'line 6500, column k'",
    "'1\t2\t3', 'x\t2026-01-01', 'line 6500'",
    "'0\t2026-01-01', '1\t2\t3', 'line 6502'",
  })
  void copy_faultsInLinesThatAreReadAhead_namesTheFirst(String first, String second, String where)
      throws Exception {
    execute("CREATE TABLE times (k int, at timestamptz)");
    String data = "1\t2026-01-01\n".repeat(6_499) + first + "\n2\t2026-01-01\n" + second + "\n";

    assertThatThrownBy(() -> copyIn("times", data)).hasMessageEndingWith("COPY times, " + where);
  }

  @Test
  void copy_linesThatAreReadAhead_followAChangeOfTheTimeZone() throws Exception {
    execute(
        """
        SET TIME ZONE 'UTC';
        CREATE TABLE times (k int, at timestamptz);
        CREATE FUNCTION travel() RETURNS trigger LANGUAGE plpgsql AS
          'BEGIN PERFORM set_config(''TimeZone'', ''Asia/Tokyo'', true); RETURN NEW; END';
        CREATE TRIGGER travel BEFORE INSERT ON times FOR EACH ROW WHEN (NEW.k = 2)
          EXECUTE FUNCTION travel()\
        """);

    copyIn(
        "times",
        "1\t2026-01-02\n".repeat(4_500) + "2\t2026-01-02\n" + "3\t2026-01-02\n".repeat(4_000));

    assertThat(column("SELECT DISTINCT concat_ws(' ', k, at) FROM times"))
        .containsExactlyInAnyOrder(
            "1 2026-01-02 00:00:00+00", "2 2026-01-02 00:00:00+00", "3 2026-01-01 15:00:00+00");
  }

  private void copyIn(String table, String data) throws SQLException, IOException {
    connection
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY " + table + " FROM STDIN", new StringReader(data));
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "csv", "binary"})
  void copy_outAndInAgain_keepsEveryValue(String format) throws Exception {
    execute(
        "INSERT INTO t SELECT g, (ARRAY[NULL, '', '\\N', '\\.', E'\\r\\n\\t\",é'])[g % 5 + 1] FROM generate_series(1, "
            + ROWS
            + ") g");
    List<String> before = column("SELECT s FROM t ORDER BY k");
    CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
    ByteArrayOutputStream data = new ByteArrayOutputStream();

    assertThat(copies.copyOut("COPY t TO STDOUT (FORMAT " + format + ")", data)).isEqualTo(ROWS);
    execute("TRUNCATE t");
    assertThat(
            copies.copyIn(
                "COPY t FROM STDIN (FORMAT " + format + ")",
                new ByteArrayInputStream(data.toByteArray())))
        .isEqualTo(ROWS);

    assertThat(column("SELECT s FROM t ORDER BY k")).isEqualTo(before);
  }
}
