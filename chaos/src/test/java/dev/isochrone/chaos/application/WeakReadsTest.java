package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Europe writes, and the US reads its copies. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class WeakReadsTest {
  private static final List<String> NARROW =
      List.of(
          "SELECT * FROM items WHERE n = 7",
          "SELECT * FROM items WHERE n BETWEEN 7 AND 9",
          "SELECT * FROM items ORDER BY n DESC LIMIT 3",
          "SELECT * FROM products WHERE code = 'p7'",
          "SELECT * FROM tenants WHERE slug = 't8'",
          "SELECT * FROM orders WHERE tenant = 8 ORDER BY n DESC LIMIT 3",
          "SELECT * FROM tenants t JOIN orders ON tenant = t.id WHERE slug = 't7'");
  private static final List<String> WIDE =
      List.of(
          "SELECT kind, count(*) FROM items GROUP BY kind",
          "SELECT count(*) FROM items a JOIN items b USING (id) WHERE a.kind = b.kind",
          "SELECT count(*) FROM products",
          "SELECT sum(n) FROM orders");

  private Cluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    eu = cluster.connectSql(EU);
    us = cluster.connectSql(US);
    eu.run(
        "CREATE TABLE items (id int PRIMARY KEY, n int, kind int)",
        "INSERT INTO items SELECT i, i, i % 3 FROM generate_series(1, 2000) i",
        "CREATE INDEX ON items (n)",
        "CREATE TABLE products (id int PRIMARY KEY, code text UNIQUE) WITH (locality = 'global')",
        "CREATE TABLE tenants (id int PRIMARY KEY, slug text UNIQUE) WITH (locality = 'by-row')",
        "CREATE TABLE orders (id int PRIMARY KEY, tenant int REFERENCES tenants, n int, UNIQUE (tenant, n)) WITH (home_of = 'tenant')",
        "INSERT INTO products SELECT i, 'p' || i FROM generate_series(1, 200) i",
        "INSERT INTO tenants SELECT i, 't' || i FROM generate_series(0, 199) i",
        "UPDATE tenants SET sql_home = 'us-east' WHERE id % 2 = 1",
        "INSERT INTO orders SELECT i, i % 200, i FROM generate_series(1, 1000) i");
    awaitCopies();
  }

  private void awaitCopies() throws SQLException {
    String mark = Cluster.now().toString();
    eu.run("UPDATE tenants SET slug = '" + mark + "' WHERE id = 0");
    readAt("snapshot");
    patiently().until(() -> us.rows("SELECT slug FROM tenants").contains(mark));
  }

  private void readAt(String level) throws SQLException {
    us.run("SET isochrone.consistency = '" + level + "'");
  }

  @BeforeEach
  void resetSession() throws SQLException {
    us.run("ROLLBACK", "RESET ALL");
  }

  @AfterAll
  void stop() throws Exception {
    eu.close();
    us.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "bounded-staleness", "eventual", "past"})
  void query_ofCopies_readsOrReturnsFewRows(String level) throws SQLException {
    String moment = Cluster.now().toString();
    awaitCopies();
    if (level.equals("past")) {
      us.run("BEGIN AS OF SYSTEM TIME '" + moment + "'");
    } else {
      readAt(level);
    }
    for (String query : NARROW) {
      check(query, "read \\d{1,2} rows");
    }
    for (String query : WIDE) {
      check(query, "read \\d{3,} rows, returned \\d{1,2} in");
    }
  }

  private void check(String query, String figures) throws SQLException {
    assertThat(us.rows(query)).as(query).containsExactlyInAnyOrderElementsOf(eu.rows(query));
    assertThat(String.join("\n", us.rows("EXPLAIN ANALYZE " + query)))
        .containsPattern(figures)
        .contains("Between regions: nothing");
  }

  @Test
  void query_fromBeforeAnIndex_findsItsRows() throws SQLException {
    eu.run(
        "CREATE TABLE late (id int PRIMARY KEY, a int, b int)",
        "INSERT INTO late VALUES (1, 1, 1)");
    String query = "SELECT id FROM late AS OF SYSTEM TIME '%s' WHERE %s = 1";
    String beforeBuild = query.formatted(Cluster.now(), "a");
    eu.run(
        "CREATE INDEX CONCURRENTLY ON late (a)",
        "BEGIN",
        "DELETE FROM late",
        "CREATE INDEX ON late (b)");
    long built = Cluster.now().millis();
    patiently().until(() -> Cluster.now().millis() > built + 1_000); // Beyond offset-max.
    String beforeCommit = query.formatted(Cluster.now(), "b");
    eu.run("COMMIT");
    awaitCopies();

    assertThat(us.rows(beforeBuild)).containsExactly("1");
    assertThat(us.rows(beforeCommit)).containsExactly("1");
  }

  @Test
  void query_fromWhileAChildWasApartFromItsParent_findsIt() throws SQLException {
    eu.run(
        "CREATE TABLE notes (id int PRIMARY KEY, tenant int CONSTRAINT tie REFERENCES tenants) WITH (home_of = 'tenant')",
        "INSERT INTO notes VALUES (1, 30)",
        "ALTER TABLE notes DROP CONSTRAINT tie",
        "UPDATE tenants SET sql_home = 'us-east' WHERE id = 30");
    String query =
        "SELECT id FROM notes AS OF SYSTEM TIME '%s' WHERE tenant = 30".formatted(Cluster.now());
    eu.run(
        "UPDATE tenants SET sql_home = 'eu-west' WHERE id = 30",
        "ALTER TABLE notes ADD FOREIGN KEY (tenant) REFERENCES tenants");
    awaitCopies();

    assertThat(us.rows(query)).containsExactly("1");
  }

  @Test
  void eventualQuery_whileEntriesAndHomesChange_seesEachRowOnce() throws SQLException {
    readAt("eventual");
    for (int i = 0; i < 20; i++) {
      CompletableFuture<String> write =
          eu.start(
              "UPDATE items SET n = 219 - n WHERE id BETWEEN 100 AND 119; UPDATE tenants SET sql_home = '%s' WHERE id = 20"
                  .formatted(i % 2 == 0 ? US : EU));
      do {
        assertThat(us.rows("SELECT id, kind FROM items WHERE n BETWEEN 100 AND 119"))
            .hasSize(20)
            .doesNotHaveDuplicates();
        assertThat(us.rows("SELECT id FROM orders WHERE tenant = 20")).hasSize(5);
        assertThat(us.rows("SELECT count(*) FROM orders")).containsExactly("1000");
      } while (!write.isDone());
      assertThat(write).isCompletedWithValue("00000");
    }
  }

  @Test
  void query_ofATenant_whileAnotherHomeLags_staysRecent() throws SQLException {
    String link = " --from eu-west --to us-east";
    String near =
        "SELECT max(n) FROM orders WHERE tenant = (SELECT id FROM tenants WHERE slug = 't9')";
    awaitCopies();
    cluster.run(EU, "replication pause" + link, any -> {}).requireDone();
    try {
      long paused = Cluster.now().millis();
      patiently().until(() -> Cluster.now().millis() > paused + 6_000);
      us.run("UPDATE orders SET n = 5000 WHERE id = 9", "SET isochrone.max_staleness = '4s'");
      for (String level : List.of("snapshot", "bounded-staleness", "eventual")) {
        readAt(level);
        patiently().until(() -> us.rows(near), List.of("5000")::equals);
        check(near, "read \\d{1,2} rows");
      }
      check("SELECT sum(n) FROM orders", "returned \\d{1,2} in");
      readAt("snapshot");
      check("SELECT n FROM orders WHERE tenant = 8", "read \\d{1,2} rows");
    } finally {
      cluster.run(EU, "replication resume" + link, any -> {}).requireDone();
    }
    awaitCopies();
  }
}
