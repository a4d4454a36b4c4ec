package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.sql.conformance.Choices;
import dev.isochrone.sql.conformance.Searches;
import dev.isochrone.sql.store.Border;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;

/** Inverted indexes on real nodes, used from the second region. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SearchTest {
  private Cluster cluster;
  private Sql sql;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US), 4);
    cluster.run(Cluster.US, "residency create eu --regions eu-west", any -> {}).requireDone();
    cluster.run(Cluster.US, "residency create us --regions us-east", any -> {}).requireDone();
    sql = cluster.connectSql(Cluster.US);
  }

  @AfterAll
  void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_HOME", "BY_ROW", "GLOBAL", "RESIDENT"})
  void search_amongWrites_answersAsWithoutIndexes(TableKind kind) throws SQLException {
    sql.run("DROP TABLE IF EXISTS plain, indexed", "SET " + Border.SETTING + " = 'us'");
    Searches searches = new Searches(new Choices(kind.title.length()), this::run);
    searches.create("WITH (" + kind.options + ")", 300);
    if (kind == TableKind.BY_ROW) {
      sql.run("UPDATE indexed SET sql_home = 'eu-west' WHERE id % 2 = 0");
    }
    searches.compareSome(25);
    sql.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
    searches.compareSome(15);
    sql.run("COMMIT");
    assertThat(sql.rows("SELECT verify_indexes('indexed')")).isEmpty();
  }

  @Test
  void copy_fewRowsWithMoreEntriesThanACommitHolds_indexesAll() throws Exception {
    sql.run(
        "CREATE TABLE wide (id serial PRIMARY KEY, v tsvector)",
        "CREATE INDEX ON wide USING gin (v)",
        "INSERT INTO wide (v) VALUES ('other')");
    String line =
        IntStream.range(0, 1_000).mapToObj(i -> "w" + i).collect(Collectors.joining(" ", "", "\n"));
    sql.connection()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY wide (v) FROM STDIN", new StringReader(line.repeat(135)));

    for (String query : List.of("w1 & w999", "w:*", "w1 | w2 | w3 | w4 | w5")) {
      assertThat(sql.rows("SELECT count(*) FROM wide WHERE v @@ '" + query + "'"))
          .containsExactly("135");
    }
    assertThat(
            sql.rows(
                "SELECT count(*) FROM wide WHERE v @@ (SELECT string_agg('w' || g || ':*', '|')::tsquery FROM generate_series(900, 1300) g)"))
        .containsExactly("135");
  }

  @Test
  void commit_afterAnotherInsertedAMatch_failsIfSerializable() throws SQLException {
    sql.run(
        "CREATE TABLE seats (id int PRIMARY KEY, taken int[])",
        "CREATE INDEX ON seats USING gin (taken)",
        "BEGIN ISOLATION LEVEL SERIALIZABLE");
    assertThat(
            sql.rows("SELECT id FROM seats WHERE taken && ARRAY(SELECT generate_series(1, 5000))"))
        .isEmpty();
    try (Sql other = cluster.connectSql(Cluster.US)) {
      other.run("INSERT INTO seats VALUES (1, '{7}')");
    }

    assertThat(sql.state("INSERT INTO seats VALUES (2, '{7}'); COMMIT")).isEqualTo("40001");
    sql.run("ROLLBACK");
  }

  private List<String> run(String statement) {
    try {
      if (statement.startsWith("SELECT")) {
        return sql.rows(statement);
      }
      sql.run(statement);
      return List.of();
    } catch (SQLException e) {
      throw new AssertionError(statement, e);
    }
  }
}
