package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.conformance.CaseFile;
import dev.isochrone.sql.conformance.Choices;
import dev.isochrone.sql.conformance.GeneratedStatements;
import dev.isochrone.sql.conformance.MigrationGenerator;
import dev.isochrone.sql.conformance.Pair;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the case files and the generated statements of {@code sql/pgwire} on a node. It has four
 * partitions, one of them from a split.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeConformanceTest {
  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU));
    cluster.split(Cluster.EU);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @AfterEach
  void dropEverything() throws SQLException {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      for (String schema :
          sql.rows(
              "SELECT quote_ident(nspname) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema)'")) {
        sql.run("DROP SCHEMA " + schema + " CASCADE");
      }
    }
  }

  static List<Path> caseFiles() throws IOException {
    return CaseFile.selectedIn(Path.of("../sql/pgwire"));
  }

  @ParameterizedTest
  @MethodSource("caseFiles")
  void cases_onANode_giveTheExpectedAnswers(Path path) throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      List<String> mismatches =
          CaseFile.read(path).mismatches(sql.connection(), CaseFile.Case::ours);
      assertThat(mismatches).withFailMessage(() -> String.join("\n", mismatches)).isEmpty();
    }
  }

  @Test
  void scanInOrder_inJavaAndTheCommandLine_followsThePrimaryKey() throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU);
        IsochroneClient client = cluster.connect(Cluster.EU)) {
      sql.run("CREATE TABLE t (id bigserial PRIMARY KEY)");
      sql.run("INSERT INTO t SELECT generate_series(1, 40)");
      Table table = client.table("t");
      ScanOptions up = ScanOptions.DEFAULT.withPageSize(2).inOrder(ScanDirection.ASCENDING);
      ScanOptions down = up.inOrder(ScanDirection.DESCENDING);
      ScanRange range = ScanRange.ALL.from(Key.of(8L)).to(Key.of(13L));

      for (ReadLevel level :
          List.of(
              ReadLevel.of(Consistency.STRONG),
              ReadLevel.asOf(Cluster.now()),
              ReadLevel.EVENTUAL)) {
        assertThat(keys(table.scan(range, up.withLevel(level)))).isEqualTo("8 9 10 11 12");
        assertThat(keys(table.scan(ScanRange.ALL, down.withLevel(level).withLimit(3))))
            .isEqualTo("40 39 38");
      }
      try (Transaction transaction = client.begin()) {
        for (long id = 3; id < 40; id++) {
          transaction.delete(table, new KeyForm.Typed(Key.of(id)));
        }
        transaction.put(table, new KeyForm.Typed(Key.of(50L)), Document.EMPTY);
        assertThat(keys(transaction.scan(table, ScanRange.ALL, down))).isEqualTo("50 40 2 1");
        assertThat(keys(transaction.scan(table, ScanRange.ALL, up))).isEqualTo("1 2 40 50");
      }
      assertThat(
              cluster.run(Cluster.EU, "scan t --order desc --to 11 --limit 2", any -> {}).output())
          .matches("10 .*\n9 .*\n2 rows.*--resume .*\n");
    }
  }

  private static String keys(RowScan scan) throws RefusedException {
    try (scan) {
      StringJoiner keys = new StringJoiner(" ");
      for (var row = scan.next(); row.isPresent(); row = scan.next()) {
        keys.add(KeyText.format(row.get().key()));
      }
      return keys.toString();
    }
  }

  @Test
  void client_directoryFromBeforeANewKeyOrName_fetchesTheNewOne() throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU);
        IsochroneClient client = cluster.connect(Cluster.EU)) {
      sql.run("CREATE TABLE t (id int)");
      Table table = client.table("t");
      sql.run("ALTER TABLE t ADD PRIMARY KEY (id)");
      var _ = table.put("1", Document.EMPTY);
      sql.run("ALTER TABLE t RENAME TO away");
      assertThatThrownBy(() -> table.get("1")).hasMessageContaining("NO_SUCH_TABLE");
      sql.run("ALTER TABLE away RENAME TO t");
      assertThat(table.get("1").isFound()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DELETE FROM p WHERE id = 2 | UPDATE c SET p = 2 | 23503
          UPDATE p SET id = 3 WHERE id = 2 | UPDATE c SET p = 2 | 23503
          UPDATE c SET p = 2; SET CONSTRAINTS ALL IMMEDIATE | DELETE FROM p WHERE id = 2 | 23503
          DELETE FROM c | DELETE FROM p | 00000
          UPDATE c SET id = id + 5 | DELETE FROM p | 23503
          UPDATE c SET n = 3 WHERE id = 1 | UPDATE c SET n = 3 WHERE id = 2 | 23505
          UPDATE c SET n = 3 WHERE id = 1 | UPDATE c SET n = 1 WHERE id = 2 | 00000
          """)
  void deferredConstraint_rowsOfAnOpenTransaction_waitsForItsCommit(
      String first, String second, String state) throws Exception {
    try (Sql one = cluster.connectSql(Cluster.EU);
        Sql two = cluster.connectSql(Cluster.EU)) {
      one.run(
          "CREATE TABLE p (id int PRIMARY KEY)",
          "CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p INITIALLY DEFERRED, n int UNIQUE INITIALLY DEFERRED)",
          "INSERT INTO p VALUES (1), (2); INSERT INTO c VALUES (1, 1, 1), (2, 1, 2)",
          "BEGIN",
          first);
      String blockers =
          "SELECT unnest(pg_blocking_pids(" + two.rows("SELECT pg_backend_pid()").get(0) + "))";
      FutureTask<String> waiting =
          new FutureTask<>(() -> two.state("BEGIN; " + second + "; COMMIT"));
      new Thread(waiting).start();
      Cluster.patiently().until(() -> !one.rows(blockers).isEmpty());
      one.run("COMMIT");

      assertThat(waiting.get()).isEqualTo(state);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WITH j AS (%s) UPDATE job SET runs = 1 FROM j WHERE job.id = j.id RETURNING j.id",
        "UPDATE job SET runs = 1 FROM (%s) j WHERE job.id + 0 = j.id RETURNING j.id",
        "WITH d AS (DELETE FROM job WHERE id IN (%s) RETURNING id) TABLE d"
      })
  void queue_twoWorkers_lockOnlyTheJobsThatTheyTake(String form) throws Exception {
    String take =
        form.formatted(
            "SELECT id FROM job WHERE runs = 0 ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED");
    try (Sql one = cluster.connectSql(Cluster.EU);
        Sql two = cluster.connectSql(Cluster.EU)) {
      one.run(
          "CREATE TABLE job (id int PRIMARY KEY, runs int)",
          "INSERT INTO job SELECT generate_series(1, 9), 0",
          "BEGIN");

      assertThat(one.rows(take)).containsExactlyInAnyOrder("1", "2");
      assertThat(two.rows(take)).containsExactlyInAnyOrder("3", "4");
      one.run("COMMIT");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"(SELECT id, n + 1 FROM t) s WHERE id = 1", "(TABLE t ORDER BY id LIMIT 1) s"})
  void forUpdate_overASubquery_locksOnlyTheReturnedRows(String from) throws Exception {
    try (Sql one = cluster.connectSql(Cluster.EU);
        Sql two = cluster.connectSql(Cluster.EU)) {
      one.run("CREATE TABLE t AS SELECT generate_series(1, 2) AS id, 0 AS n", "BEGIN");
      assertThat(one.rows("SELECT id FROM " + from + " FOR UPDATE")).containsExactly("1");
      assertThat(two.rows("SELECT id FROM t FOR UPDATE SKIP LOCKED")).containsExactly("2");
      one.run("COMMIT");
    }
  }

  @Test
  void query_byOrderOrRange_readsFewRowsAtThePartitions() throws SQLException {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run(
          "CREATE TABLE t (id bigserial PRIMARY KEY, parent bigint, at int, mail text)",
          "INSERT INTO t SELECT g, g % 2 + 1, g / 2, CASE WHEN g > 3 THEN 'u' || g END FROM generate_series(1, 1200) g",
          "CREATE INDEX ON t (at); CREATE INDEX ON t (parent, at); CREATE INDEX ON t (mail)");
      for (String query :
          List.of(
              "SELECT * FROM t ORDER BY id DESC LIMIT 20",
              "SELECT min(id), max(id), min(at), max(at) FROM t",
              "SELECT * FROM t WHERE id BETWEEN 101 AND 200",
              "SELECT * FROM t WHERE (at, id) < (550, 1100) ORDER BY at DESC, id DESC LIMIT 20",
              "SELECT * FROM t WHERE parent IN (1, 2) ORDER BY at DESC LIMIT 20",
              "SELECT * FROM t WHERE at > 5 ORDER BY mail DESC NULLS LAST LIMIT 20",
              "SELECT * FROM t p JOIN t c ON c.parent = p.id ORDER BY c.at LIMIT 20",
              "SELECT * FROM t WHERE mail LIKE 'u12%' OR mail IS NULL OR id = 7",
              "SELECT * FROM t WHERE parent = 1 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED")) {
        String plan = String.join("\n", sql.rows("EXPLAIN ANALYZE " + query));
        assertThat(
                Pattern.compile("read (\\d+) row")
                    .matcher(plan)
                    .results()
                    .mapToInt(found -> Integer.parseInt(found.group(1)))
                    .sum())
            .as(plan)
            .isBetween(1, 499);
      }
    }
  }

  /** Only READ COMMITTED reads directly. It hands longer scans over after their first page. */
  @Test
  void directRead_shortAndLong_answersLikeASnapshot() throws SQLException {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run(
          "CREATE TABLE t (id int PRIMARY KEY, parent int, at int, note text); CREATE INDEX ON t (parent, at)",
          "INSERT INTO t SELECT g, least(g / 10, 1), -g, 'n' || g FROM generate_series(1, 1200) g",
          "DELETE FROM t WHERE id % 7 = 0",
          "SET isochrone.push_down = off");
      for (String rest :
          List.of("ORDER BY at", "ORDER BY at DESC", "ORDER BY at OFFSET 300 LIMIT 2")) {
        for (int parent = 0; parent <= 2; parent++) {
          String query = "SELECT id, note FROM t WHERE parent = " + parent + " " + rest;
          List<String> direct = sql.rows(query);
          sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
          assertThat(direct).as(query).isEqualTo(sql.rows(query));
          sql.run("COMMIT");
        }
      }
    }
  }

  @Test
  void cursorForUpdate_afterARollbackToALaterSavepoint_returnsLockedRows() throws Exception {
    try (Sql one = cluster.connectSql(Cluster.EU);
        Sql two = cluster.connectSql(Cluster.EU)) {
      one.run(
          "CREATE TABLE t AS SELECT generate_series(1, 3) AS id",
          "BEGIN",
          "DECLARE c CURSOR FOR TABLE t ORDER BY id LIMIT 2 FOR UPDATE",
          "SAVEPOINT s; DELETE FROM t; ROLLBACK TO s");

      assertThat(one.rows("FETCH ALL c")).containsExactly("1", "2");
      assertThat(two.rows("TABLE t FOR UPDATE SKIP LOCKED")).containsExactly("3");
      one.run("COMMIT");
    }
  }

  /** A client of 0.3.0 asks another node if the first one is slow. */
  @Test
  void undrop_repeatedWhileItRuns_succeedsEachTime() throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU);
        IsochroneClient client = cluster.connect(Cluster.EU)) {
      sql.run("CREATE TABLE t (id int)", "DROP TABLE t");
      TableSpec dropped = client.schema().droppedTables().get(0);
      List<FutureTask<TableSpec>> calls =
          Stream.generate(() -> new FutureTask<>(() -> client.schema().undropTable(dropped)))
              .limit(4)
              .toList();
      calls.forEach(call -> new Thread(call).start());
      for (FutureTask<TableSpec> call : calls) {
        assertThat(call.get().id()).isEqualTo(dropped.id());
      }
    }
  }

  @Tag("full")
  @ForSeeds(10)
  void generatedMigrations_onANode_answerAsPostgres(long seed) throws Exception {
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres, cluster.connectSql(Cluster.EU).connection())) {
      new MigrationGenerator(new Choices(seed)).compare(20, pair);
    }
  }

  @Tag("full")
  @ForSeeds(10)
  void generatedStatements_onANode_answerAsPostgres(long seed) throws Exception {
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres, cluster.connectSql(Cluster.EU).connection())) {
      GeneratedStatements.compare(seed, Integer.getInteger("statements", 200), pair);
    }
  }
}
