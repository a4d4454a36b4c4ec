package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lookups in the indexes of multi-master tables return what scans of the same copy return. */
@Tag("full")
class CopyIndexesTest {
  private static final List<String> CONDITIONS =
      List.of(
          "a = 7",
          "a = 1000",
          "a IN (1, 2, 1000, 2000)",
          "a IS NULL",
          "a > 40",
          "a = 1000 AND b = 'US'",
          "a = 3 AND b >= 'B5'",
          "lower(b) = 'us'",
          "a = 5 OR lower(b) = 'b17'");

  @TempDir static Path dir;
  private static Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lww", "vector", "merge"})
  void lookup_duringAndAfterConcurrentWrites_equalsAScan(String policy) throws Exception {
    String table = "of_" + policy;
    create(table, policy, 600);
    try (Sql eu = cluster.connectSql(EU);
        Sql us = cluster.connectSql(US)) {
      setLinks("pause");
      try {
        eu.run(
            "UPDATE %s SET a = 1000 WHERE a = 7".formatted(table),
            "DELETE FROM %s WHERE a = 1".formatted(table),
            "UPDATE %s SET a = NULL WHERE a = 2".formatted(table));
        us.run("UPDATE %s SET b = 'US' WHERE a IN (1, 7)".formatted(table));
        assertThat(eu.rows("SELECT id FROM %s WHERE a = 1000".formatted(table))).hasSize(12);
        assertThat(us.rows("SELECT id FROM %s WHERE a = 1000".formatted(table))).isEmpty();
        compare(table);
      } finally {
        setLinks("resume");
      }
      cluster.run(US, "put %s 9999 {\"a\":2000}".formatted(table), result -> {}).requireDone();
      awaitEqualCopies(table);
      compare(table);
      assertThat(eu.rows("SELECT id FROM %s WHERE a = 2000".formatted(table)))
          .containsExactly("9999");
      assertThat(eu.rows("SELECT id FROM %s WHERE a = 1000 AND b = 'US'".formatted(table)))
          .hasSize(policy.equals("merge") ? 12 : 0);
    }
  }

  @Test
  void lookup_afterOperations_equalsAScan() throws Exception {
    create("moved", "lww", 1_800);
    cluster.split(US);
    compare("moved");
    try (Sql us = cluster.connectSql(US);
        IsochroneClient client = cluster.connect(US)) {
      us.run("UPDATE moved SET a = 1000 WHERE a = 7");
      var _ = client.partitions().merge(US, 3, /* isDryRun= */ false);
      patiently()
          .until(() ->
              client.partitions().layout(US).entries().stream()
                      .filter(each -> !each.slots().isEmpty())
                      .count()
                  == 3);
    }
    cluster.run(EU, "erase moved 3 --yes", result -> {}).requireDone();
    awaitEqualCopies("moved");
    compare("moved");
    cluster.kill(US);
    cluster.restart(US);
    awaitEqualCopies("moved");
    compare("moved");
  }

  @Test
  void lookup_inATransaction_seesItsWritesAndFetchesOnlyMatches() throws Exception {
    create("own", "merge", 600);
    try (Sql us = cluster.connectSql(US)) {
      assertThat(us.rows("EXPLAIN ANALYZE SELECT * FROM own WHERE a = 7").toString())
          .contains("returned 12 in");
      cluster
          .run(US, "scan own --index own_a_b_idx 7", result -> {})
          .requireRefused("query it with SQL");
      us.run(
          "BEGIN",
          "UPDATE own SET a = 1000 WHERE a = 7",
          "INSERT INTO own VALUES (9999, 7, 'new')");
      assertThat(us.rows("SELECT id FROM own WHERE a = 7")).containsExactly("9999");
      assertThat(us.rows("SELECT id FROM own WHERE a = 1000")).hasSize(12);
      us.run("ROLLBACK");
      assertThat(us.rows("SELECT id FROM own WHERE a = 7")).hasSize(12);
    }
  }

  @Test
  void index_ofAConvertedTable_followsDdl() throws Exception {
    try (Sql eu = cluster.connectSql(EU)) {
      eu.run(
          "CREATE TABLE was (id int PRIMARY KEY, a int, b text)",
          "CREATE INDEX was_a ON was (a)",
          fill("was", 200),
          "ALTER TABLE was SET (policy = 'lww')",
          "CREATE INDEX CONCURRENTLY ON was (lower(b))",
          "CREATE INDEX ON was ((100 / a))",
          "REINDEX TABLE was",
          "REINDEX INDEX CONCURRENTLY was_a",
          "ALTER TABLE was ADD c int DEFAULT 4",
          "CREATE INDEX ON was (c) WHERE a = 7",
          "ALTER TABLE was RENAME TO converted",
          "UPDATE converted SET a = 0 WHERE id = 1");
      assertThat(eu.state("CREATE UNIQUE INDEX ON converted (b)")).isEqualTo("0A000");
      awaitEqualCopies("converted");
      compare("converted");
      eu.run("DROP INDEX was_a");
      assertThat(eu.rows("SELECT id FROM converted WHERE c = 4 AND a = 7")).hasSize(4);
      assertThat(eu.state("SELECT id FROM converted WHERE 100 / a = 2")).isEqualTo("22012");
      eu.run("ALTER TABLE converted DROP c");
      assertThat(eu.rows("SELECT id FROM converted WHERE lower(b) = 'b17'")).containsExactly("17");
    }
  }

  @Test
  void index_overTheRowsOfASubject_findsThemUntilItIsErased() throws Exception {
    create("sealed", "lww", 10);
    Path key = Files.writeString(dir.resolve("subject.key"), "A".repeat(43) + "=");
    cluster
        .run(EU, "subject create c42 --rows sealed/42 --key file:" + key, result -> {})
        .requireDone();
    try (Sql eu = cluster.connectSql(EU)) {
      eu.run("INSERT INTO sealed VALUES (42, 1000, 'US')");
      assertThat(eu.rows("SELECT id FROM sealed WHERE a = 1000")).containsExactly("42");
      Files.delete(key);
      cluster.run(EU, "subject erase c42 --yes", result -> {}).requireDone();
      assertThat(eu.rows("SELECT id FROM sealed WHERE a = 1000")).isEmpty();
    }
    compare("sealed");
  }

  private static String fill(String table, int rows) {
    return "INSERT INTO %s SELECT i, i %% 50, 'B' || i FROM generate_series(1, %s) i"
        .formatted(table, rows);
  }

  private static void create(String table, String policy, int rows) throws SQLException {
    try (Sql eu = cluster.connectSql(EU)) {
      eu.run(
          "CREATE TABLE %s (id int PRIMARY KEY, a int, b text) WITH (policy = '%s')"
              .formatted(table, policy),
          "CREATE INDEX ON %s (a, b DESC)".formatted(table),
          fill(table, rows),
          "CREATE INDEX ON %s (lower(b))".formatted(table));
    }
    awaitEqualCopies(table);
    compare(table);
  }

  private static void setLinks(String verb) {
    cluster
        .run(EU, "replication %s --from eu-west --to us-east".formatted(verb), result -> {})
        .requireDone();
    cluster
        .run(US, "replication %s --from us-east --to eu-west".formatted(verb), result -> {})
        .requireDone();
  }

  private static void awaitEqualCopies(String table) throws SQLException {
    String all = "SELECT * FROM %s ORDER BY id".formatted(table);
    try (Sql eu = cluster.connectSql(EU);
        Sql us = cluster.connectSql(US)) {
      patiently().until(() -> eu.rows(all).equals(us.rows(all)));
    }
  }

  /** Compares before and after the replicas have filled their indexes. */
  private static void compare(String table) throws SQLException {
    for (Region region : List.of(US, EU)) {
      try (Sql sql = cluster.connectSql(region)) {
        compare(sql, table);
        cluster.awaitIndexes(region);
        compare(sql, table);
      }
    }
  }

  private static void compare(Sql sql, String table) throws SQLException {
    for (String condition : CONDITIONS) {
      String lookup = "SELECT * FROM %s WHERE %s ORDER BY id".formatted(table, condition);
      String scan =
          "SELECT * FROM %s WHERE CASE WHEN %s THEN 1 END = 1 ORDER BY id"
              .formatted(table, condition);
      assertThat(sql.rows("EXPLAIN " + lookup).toString()).contains("by index");
      assertThat(sql.rows("EXPLAIN " + scan).toString()).doesNotContain("by index");
      assertThat(sql.rows(lookup)).as(lookup).isEqualTo(sql.rows(scan));
    }
  }
}
