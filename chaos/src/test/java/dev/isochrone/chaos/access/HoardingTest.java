package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import dev.isochrone.cli.Main;
import dev.isochrone.sql.pgwire.SqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A thousand sessions keep all that they may, at a node with a heap of 512 MiB. */
@Tag("full")
@Tag("processes")
class HoardingTest {
  private static final Pattern URL = Pattern.compile("postgresql://\\w+@([^/]+)/");

  /**
   * Each statement keeps more memory. A write waits for memory instead of failing, so it gets a
   * timeout.
   */
  private static final ImmutableList<String> HOARDS =
      ImmutableList.of(
          "DECLARE c%1$s CURSOR FOR TABLE docs; FETCH 10 FROM c%1$s",
          "DECLARE c%1$s CURSOR FOR TABLE docs ORDER BY id; FETCH 10 FROM c%1$s",
          "PREPARE p%1$s AS SELECT * FROM docs WHERE id + 1 IN (" + "7, ".repeat(3_000) + "7)",
          "SELECT set_config('my.v%1$s_' || g, repeat('x', 16000), false) FROM generate_series(1, 20) g; SAVEPOINT s",
          "SELECT pg_advisory_lock(pg_backend_pid(), 200 * %1$s + g) FROM generate_series(1, 200) g",
          "SELECT pg_notify('c', repeat('x', 7000) || %1$s || '.' || g) FROM generate_series(1, 50) g",
          "CREATE TEMP TABLE t%1$s AS TABLE docs LIMIT 100",
          "SET statement_timeout = 300; INSERT INTO docs SELECT -(pg_backend_pid() * 1000::int8 + 40 * %1$s + g), repeat('x', 8000) FROM generate_series(1, 20) g");

  @Test
  void node_eachSessionKeepsAllItMay_goesOnServing(@TempDir Path dir) throws Exception {
    Path log = dir.resolve("log");
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Xmx512m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseG1GC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "dev",
                "--dir",
                dir.resolve("db").toString(),
                "--port",
                "0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    List<Connection> sessions = new ArrayList<>();
    try {
      Matcher address =
          await().atMost(DEADLINE).until(() -> URL.matcher(Files.readString(log)), Matcher::find);
      String url =
          "jdbc:postgresql://%s/isochrone?user=app&preferQueryMode=simple&socketTimeout=120"
              .formatted(address.group(1));
      Connection shop = DriverManager.getConnection(url);
      sessions.add(shop);
      run(
          shop,
          "CREATE TABLE docs (id int8 PRIMARY KEY, body text); INSERT INTO docs SELECT g, repeat(md5(g::text), 250) FROM generate_series(1, 500) g");

      int refused = 0;
      while (sessions.size() < SqlServer.SESSIONS_MAX) {
        sessions.add(DriverManager.getConnection(url));
        refused +=
            hoard(sessions.get(sessions.size() - 1), HOARDS.get(sessions.size() % HOARDS.size()))
                ? 0
                : 1;
      }

      assertThat(refused).isPositive();
      run(
          shop,
          "INSERT INTO docs VALUES (501); UPDATE docs SET body = 'x' WHERE id = 1; SELECT sum(length(body)) FROM docs");
      assertThat(Files.readString(log)).doesNotContain("OutOfMemoryError");
    } catch (SQLException e) {
      throw new AssertionError(
          "session %s has failed; the node's log: %s"
              .formatted(sessions.size(), Files.readString(log)),
          e);
    } finally {
      node.destroyForcibly().waitFor();
      for (Connection each : sessions) {
        each.abort(Runnable::run);
      }
    }
  }

  /**
   * Keeps memory in some steps. Returns false if the node has refused one; the session keeps the
   * earlier ones.
   */
  private static boolean hoard(Connection session, String form) throws SQLException {
    run(session, "BEGIN ISOLATION LEVEL REPEATABLE READ; SAVEPOINT kept");
    try {
      for (int step = 0; step < 25; step++) {
        run(session, form.formatted(step) + "; SAVEPOINT kept");
      }
      return true;
    } catch (SQLException e) {
      if (!e.getSQLState().matches("53...|57014")) {
        throw e;
      }
      return false;
    }
  }

  private static void run(Connection session, String sql) throws SQLException {
    try (Statement statement = session.createStatement()) {
      statement.execute(sql);
    }
  }
}
