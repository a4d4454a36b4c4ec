package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Statements beyond the limits of an ordinary commit, beside a small writer. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeWritesTest {
  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU));
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run(
          "BEGIN",
          "CREATE TABLE t (id serial PRIMARY KEY, n int, s text)",
          "CREATE TABLE c (t int PRIMARY KEY REFERENCES t ON DELETE CASCADE)",
          "INSERT INTO t (n) SELECT 0 FROM generate_series(1, 140000)",
          "COMMIT");
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UPDATE t SET n = n + 1                                       | UPDATE t SET n = 5 WHERE id = 1 | SELECT n FROM t WHERE id = 1 | 6
          UPDATE t SET n = n + 1, s = repeat('x', 900000) WHERE id < 40 | UPDATE t SET n = 7 WHERE id = 1 | SELECT n FROM t WHERE id = 1 | 8
          DELETE FROM t WHERE id > 1                                   | INSERT INTO c VALUES (1), (2)   | TABLE c                      | 1
          """)
  void statement_waitsForTheWriterOfOneRow_andSeesItsCommit(
      String statement, String write, String query, String expected) throws Exception {
    try (Sql large = cluster.connectSql(Cluster.EU);
        Sql small = cluster.connectSql(Cluster.EU)) {
      small.run("BEGIN", write);
      large.run("BEGIN");
      String blockers =
          "SELECT unnest(pg_blocking_pids(" + large.rows("SELECT pg_backend_pid()").get(0) + "))";
      FutureTask<String> waiting = new FutureTask<>(() -> large.state(statement));
      new Thread(waiting).start();
      Cluster.patiently().until(() -> waiting.isDone() || !small.rows(blockers).isEmpty());
      small.run("COMMIT");
      assertThat(waiting.get()).isEqualTo("00000");
      assertThat(large.rows(query)).containsExactly(expected);
      large.run("ROLLBACK");
    }
  }

  @Test
  void update_serializable_commits() throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE", "UPDATE t SET s = 'new'", "COMMIT");
      assertThat(sql.rows("SELECT count(*) FROM t WHERE s = 'new'")).containsExactly("140000");
    }
  }
}
