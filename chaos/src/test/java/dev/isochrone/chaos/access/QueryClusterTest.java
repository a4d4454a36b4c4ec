package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.key.Key;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Queries, views and locks over two regions, under access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class QueryClusterTest {
  private static final String DONE = "00000";
  private static final String PASSWORD = "battery-staple";
  private static final String BY_COUNTRY =
      "SELECT country, count(*), sum(total) FROM sales GROUP BY 1";
  private static final String LOCK = "SELECT FROM countries WHERE code = 'c0' FOR UPDATE";
  private static final String BLOCKERS =
      """
      SELECT b.node, b.backend_type, b.state FROM pg_stat_activity w
      JOIN pg_stat_activity b ON b.pid = ANY (pg_blocking_pids(w.pid))\
      """;

  private SecuredCluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "residency create us --regions us-east",
        "user create root --password-file " + password,
        "user create ann --password-file " + password,
        "grant admin to root",
        "grant admin to cert:local",
        "grant admin on default.* where home in eu-west to ann",
        "auth enable");
    eu = cluster.connectSql(EU, "root", PASSWORD);
    us = cluster.connectSql(US, "root", PASSWORD);
    eu.run(
        "CREATE TABLE sales (region text, id int, country text, total int, PRIMARY KEY (region, id)) WITH (home_column = region)",
        "CREATE TABLE countries (code text PRIMARY KEY, name text)",
        "INSERT INTO countries VALUES ('c0', 'zero'), ('c1', 'one'), ('c2', 'two')",
        "INSERT INTO sales SELECT CASE g % 2 WHEN 0 THEN 'eu-west' ELSE 'us-east' END, g, 'c' || g % 3, g FROM generate_series(1, 3000) g");
  }

  @AfterEach
  void resetSettings() throws SQLException {
    eu.run("RESET ALL");
    us.run("RESET ALL");
  }

  @AfterAll
  void stop() throws SQLException {
    eu.close();
    us.close();
    cluster.close();
  }

  private static String analyze(Sql sql, String query) throws SQLException {
    return String.join("\n", sql.rows("EXPLAIN ANALYZE " + query));
  }

  @Test
  void join_withGroups_runsInEachRegion_andOnlyItsSumsCrossTheBorder() throws Exception {
    String query =
        "SELECT name, count(*), sum(total) FROM sales JOIN countries ON code = country GROUP BY 1 ORDER BY 1";
    List<String> expected = List.of("one 1000 1499500", "two 1000 1500500", "zero 1000 1501500");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() -> assertThat(analyze(eu, query)).contains("broadcast"));
    assertThat(analyze(eu, query))
        .contains("us-east: read 1500 rows, returned 3 in", "2 round trips between regions");
    assertThat(eu.rows(query)).isEqualTo(expected);
    eu.run("SET isochrone.push_down = off");
    assertThat(eu.rows(query)).isEqualTo(expected);
    assertThat(analyze(eu, query)).contains("us-east: read 1500 rows, returned 1500 in");
  }

  @Test
  @Tag("full")
  void pages_thatEndAmidBatches_giveTheRowsOfTheSnapshot() throws Exception {
    eu.run(
        "CREATE TABLE carts (id int PRIMARY KEY, n int)",
        "CREATE TABLE items (cart int, line int, n int, PRIMARY KEY (cart, line))",
        "INSERT INTO carts SELECT g, g FROM generate_series(1, 400) g",
        "INSERT INTO items SELECT id, g, id + g FROM carts, generate_series(1, id % 24) g",
        "DELETE FROM items WHERE n % 5 = 0 OR cart % 7 = 0");
    List<String> queries =
        List.of(
            "SELECT count(*), sum(s) FROM (SELECT sum(n) AS s FROM items GROUP BY lpad(n::text, 5000)) q",
            "SELECT id, line FROM carts LEFT JOIN items ON cart = id",
            "SELECT id, line FROM carts c LEFT JOIN items ON cart = id WHERE c.n % 9 = 0",
            "SELECT count(*), sum(s) FROM (SELECT sum(line) AS s FROM carts LEFT JOIN items i ON cart = id GROUP BY lpad(i.n::text, 5000)) q",
            "SELECT sum(a.n * b.n) FROM items a LEFT JOIN items b USING (cart) WHERE EXISTS (SELECT FROM items c WHERE c.cart = a.cart AND c.n > b.n)");
    us.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", "SET isochrone.push_down = off");
    List<List<String>> expected = new ArrayList<>();
    for (String query : queries) {
      expected.add(us.rows(query));
    }
    us.run("SET isochrone.push_down = on");
    for (Sql sql : List.of(eu, us)) {
      for (int i = 0; i < queries.size(); i++) {
        assertThat(sql.rows(queries.get(i)))
            .as(queries.get(i))
            .containsExactlyInAnyOrderElementsOf(expected.get(i));
      }
      eu.run("UPDATE items SET n = n + 1 WHERE line = 2", "DELETE FROM items WHERE line = 3");
    }
    us.run("COMMIT");

    // The commit compares the digests of the pages with the rows.
    eu.run(
        "BEGIN ISOLATION LEVEL SERIALIZABLE",
        queries.get(0),
        "SELECT FROM items WHERE n > 9 LIMIT 3",
        "INSERT INTO carts VALUES (0)");
    assertThat(eu.state("COMMIT")).isEqualTo(DONE);
  }

  @Test
  void regionsLocal_refusesOtherHomes_butNotTheirCopies() throws Exception {
    us.run("SET isochrone.regions = 'local'");
    assertThat(us.state(BY_COUNTRY)).isEqualTo("42501");
    assertThat(us.state("UPDATE countries SET name = name WHERE code = 'c0'")).isEqualTo("42501");
    assertThat(us.rows("SELECT count(*) FROM sales WHERE region = 'us-east'"))
        .containsExactly("1500");
    us.run("SET isochrone.consistency = 'snapshot'");
    await()
        .atMost(DEADLINE)
        .until(
            () -> us.rows("SELECT count(*) FROM sales JOIN countries ON code = country"),
            List.of("3000")::equals);
  }

  @Test
  void join_ofAResidentTable_sendsNoneOfItsValuesAbroad() throws Exception {
    us.run(
        "CREATE TABLE patients (id int PRIMARY KEY, country text) WITH (residency = 'us')",
        "INSERT INTO patients SELECT g, 'c1' || repeat('planted', 50000 * (g - 1)) FROM generate_series(1, 2) g");
    for (String query :
        List.of(
            "SELECT count(*) FROM patients p JOIN sales s ON s.country = p.country",
            "SELECT count(*) FROM patients JOIN countries ON code = country",
            "SELECT count(*) FROM sales WHERE country IN (SELECT country FROM patients)",
            "SELECT count(*) FROM sales WHERE country = ANY (ARRAY(SELECT country FROM patients))",
            "SELECT count(*) FROM sales WHERE country < (SELECT max(country) FROM patients)",
            "SELECT (SELECT count(*) FROM sales s WHERE s.country <= p.country) FROM patients p")) {
      // The planted value has 350 kB.
      assertThat(analyze(us, query)).containsPattern("Between regions: sent \\d{1,3} B");
      assertThat(eu.state("SET statement_timeout = '5s'; " + query)).as(query).isEqualTo("42501");
    }
    assertThat(us.state("CREATE MATERIALIZED VIEW leak AS TABLE patients")).isEqualTo("42501");
  }

  @Test
  @Tag("full")
  void join_ofSnapshots_runsWhileTheOtherRegionIsAway() throws Exception {
    String query = "SELECT count(*) FROM sales JOIN countries ON code = country";
    us.run("SET isochrone.consistency = 'snapshot'");
    await().atMost(DEADLINE).until(() -> us.rows(query), List.of("3000")::equals);
    cluster.servers().kill(EU);
    try {
      assertThat(us.rows(query)).containsExactly("3000");
      assertThat(analyze(us, query))
          .contains("0 round trips between regions")
          .containsPattern("Age: \\d");
    } finally {
      cluster.servers().start(List.of(EU));
      await().atMost(DEADLINE).until(cluster.servers()::hasLeaders);
      eu = cluster.connectSql(EU, "root", PASSWORD);
    }
  }

  /** The hashes make each query take many pages. */
  @Test
  @Tag("full")
  void sum_duringASplitAndAMove_countsEachRowOnce() throws Exception {
    eu.run(
        "CREATE TABLE parcels (region text, id int, PRIMARY KEY (region, id)) WITH (home_column = region, partition_key = 'region, id')",
        "INSERT INTO parcels SELECT region, id FROM sales");
    for (String command :
        List.of("partition split us-east 0", "home move parcels us-east --to eu-west")) {
      CompletableFuture<String> change =
          CompletableFuture.supplyAsync(
              () -> cluster.administer(command), task -> new Thread(task).start());
      do {
        assertThat(
                eu.rows(
                    "SELECT count(*), sum(id) FROM parcels WHERE md5(repeat(region, 10000)) <> ''"))
            .containsExactly("3000 4501500");
      } while (!change.isDone());
      assertThat(change.get()).isNotEmpty();
    }
  }

  @Test
  void timeout_ofSlowFragments_freesTheirThreads() throws Exception {
    eu.run("SET statement_timeout = 300");
    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
      assertThat(eu.state("SELECT max(md5(repeat(country, 3000000 + id))) FROM sales"))
          .isEqualTo("57014");
    }
    await().atMost(DEADLINE).until(() -> eu.state(BY_COUNTRY), DONE::equals);
  }

  @Test
  void continuousView_followsBothHomes_andEqualsItsQueryAsOfItsMoment() throws Exception {
    String query = "SELECT id % 3 AS lane, count(*), sum(n) FROM clicks%s GROUP BY 1";
    eu.run(
        "CREATE TABLE clicks (region text, id int, n int, PRIMARY KEY (region, id)) WITH (home_column = region)",
        "INSERT INTO clicks SELECT r, g, 0 FROM generate_series(1, 10) g, unnest(ARRAY['eu-west', 'us-east']) r",
        "CREATE MATERIALIZED VIEW lanes WITH (refresh = 'continuous') AS "
            + query.replace("%s", ""));
    for (int i = 1; i <= 5; i++) {
      us.run("UPDATE clicks SET n = n + id WHERE id > " + i, "DELETE FROM clicks WHERE id = " + i);
      List<String> now = us.rows(query.replace("%s", ""));
      await()
          .atMost(DEADLINE)
          .until(() -> {
            String moment = us.rows("SELECT view_moment('lanes')").get(0);
            List<String> rows =
                us.rows("SELECT *, view_moment('lanes') FROM lanes").stream()
                    .map(row -> row.replace(" " + moment, ""))
                    .sorted()
                    .toList();
            if (rows.stream().anyMatch(row -> row.contains("."))) {
              return false; // The view has moved on between the two statements.
            }
            assertThat(eu.rows(query.replace("%s", " AS OF SYSTEM TIME '" + moment + "'")))
                .containsExactlyInAnyOrderElementsOf(rows);
            return rows.containsAll(now);
          });
    }
    String last = eu.rows("SELECT view_moment('lanes')").get(0);
    await().atMost(DEADLINE).until(() -> !eu.rows("SELECT view_moment('lanes')").contains(last));
    assertThat(cluster.runAs(SecuredCluster.LOCAL, "table drop clicks --yes").output())
        .contains("NOT_SUPPORTED");
  }

  @Test
  void continuousView_ofRowsThatItsCreatorMayNotRead_isRefused() throws Exception {
    try (Sql ann = cluster.connectSql(EU, "ann", PASSWORD)) {
      await()
          .atMost(DEADLINE)
          .until(
              () ->
                  ann.state(
                      "CREATE MATERIALIZED VIEW own WITH (refresh = 'continuous') AS TABLE countries"),
              DONE::equals);
      assertThat(
              ann.state(
                  "CREATE MATERIALIZED VIEW stolen WITH (refresh = 'continuous') AS TABLE sales WITH NO DATA"))
          .isEqualTo("42501");
      assertThat(ann.rows("SELECT DISTINCT usename FROM pg_stat_statements"))
          .containsExactly("ann");
      assertThat(eu.rows("SELECT DISTINCT usename FROM pg_stat_activity")).contains("ann", "root");
    }
  }

  @Test
  @Tag("full")
  void continuousView_thatIsTooLargeForATransaction_survivesALoadOfItsSource() throws Exception {
    eu.run(
        "CREATE TABLE numbers (n int PRIMARY KEY)",
        "CREATE MATERIALIZED VIEW doubles WITH (refresh = 'continuous') AS SELECT 2 * n AS d FROM numbers",
        "INSERT INTO numbers SELECT generate_series(1, 125000)");
    await()
        .atMost(DEADLINE.multipliedBy(4))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> eu.rows("SELECT count(*) FROM doubles"), List.of("125000")::equals);
    eu.run("DELETE FROM numbers WHERE n = 1");
    await()
        .atMost(DEADLINE)
        .until(() -> eu.rows("SELECT min(d) FROM doubles"), List.of("4")::equals);
  }

  private static int pid(Sql sql) throws SQLException {
    return sql.connection().unwrap(PGConnection.class).getBackendPID();
  }

  private CompletableFuture<String> block(Sql waiter) {
    CompletableFuture<String> state = waiter.start(LOCK);
    await()
        .atMost(DEADLINE)
        .untilAsserted(
            () -> assertThat(eu.rows(BLOCKERS)).isNotEmpty().isEqualTo(us.rows(BLOCKERS)));
    return state;
  }

  private String warningOf(String query) throws SQLException {
    try (Statement statement = eu.connection().createStatement()) {
      statement.execute(query);
      return String.valueOf(statement.getWarnings());
    }
  }

  @Test
  void blocker_idleInAnotherRegion_isShown_andEndedOnlyByAnOperator() throws Exception {
    try (Sql holder = cluster.connectSql(US, "root", PASSWORD);
        Sql waiter = cluster.connectSql(EU, "ann", PASSWORD)) {
      holder.run("BEGIN", "UPDATE countries SET name = 'planted' WHERE code = 'c0'");
      assertThat(eu.rows("SELECT DISTINCT node FROM pg_stat_activity"))
          .containsExactly("eu-west-a");
      CompletableFuture<String> waiting = block(waiter);

      for (Sql anywhere : List.of(eu, us)) {
        assertThat(anywhere.rows(BLOCKERS))
            .containsExactly("us-east-a client backend idle in transaction");
        assertThat(
                anywhere.rows(
                    """
                    SELECT w.pid, wait_event_type, wait_event, t.relation::regclass, h.pid
                    FROM pg_locks w JOIN pg_locks h USING (locktype, transactionid)
                    JOIN pg_locks t ON t.pid = w.pid AND t.locktype = 'tuple'
                    JOIN pg_stat_activity a ON a.pid = w.pid WHERE h.granted AND NOT w.granted\
                    """))
            .containsExactly(pid(waiter) + " Lock transactionid countries " + pid(holder));
        assertThat(
                anywhere
                    .rows("SELECT * FROM pg_locks JOIN pg_stat_activity USING (pid)")
                    .toString())
            .contains("UPDATE countries")
            .doesNotContain("planted", "c0");
      }
      eu.run("SET isochrone.regions = 'local'");
      assertThat(eu.rows(BLOCKERS)).containsExactly("us-east-a unknown active");
      eu.run("RESET ALL");
      try (Sql ann = cluster.connectSql(US, "ann", PASSWORD)) {
        assertThat(ann.rows("SELECT pid FROM pg_locks UNION SELECT pid FROM pg_stat_activity"))
            .contains("" + pid(waiter))
            .doesNotContain("" + pid(holder));
        assertThat(ann.state("SELECT pg_terminate_backend(%s)".formatted(pid(holder))))
            .isEqualTo("42501");
        ann.run("SELECT pg_cancel_backend(%s)".formatted(pid(waiter)));
        assertThat(waiting.get()).isEqualTo("57014");
      }

      waiting = block(waiter);
      assertThat(eu.rows("SELECT pg_terminate_backend(%s, 60000)".formatted(pid(holder))))
          .containsExactly("t");
      assertThat(waiting.get()).isEqualTo(DONE);
      assertThat(holder.state("COMMIT")).isEqualTo("57P01");
      assertThat(eu.rows("SELECT name FROM countries WHERE code = 'c0'")).containsExactly("zero");
      await()
          .atMost(DEADLINE)
          .untilAsserted(() ->
              assertThat(cluster.administer("audit export"))
                  .containsPattern("ann.*Sql/Terminate.*NOT_PERMITTED")
                  .containsPattern("ann.*Sql/Cancel.*done")
                  .containsPattern("root.*Sql/Terminate.*done.*of root at us-east-a"));
    }
  }

  @Test
  void idleTimeout_freesTheLocks() throws Exception {
    try (Sql holder = cluster.connectSql(US, "root", PASSWORD);
        Sql waiter = cluster.connectSql(EU, "ann", PASSWORD)) {
      holder.run("BEGIN", LOCK);
      CompletableFuture<String> waiting = block(waiter);
      holder.run("SET LOCAL idle_in_transaction_session_timeout = 1");

      assertThat(waiting.get()).isEqualTo(DONE);
      assertThat(holder.state("COMMIT")).isEqualTo("25P03");
    }
  }

  @Test
  void blocker_ofGrpc_isNamed() throws Exception {
    try (Sql waiter = cluster.connectSql(EU, "ann", PASSWORD)) {
      CompletableFuture<String> waiting;
      try (IsochroneClient client = cluster.connect(SecuredCluster.LOCAL);
          Transaction other = client.begin()) {
        var _ = other.getForUpdate(client.jsonTable("countries"), Key.of("c0"));
        waiting = block(waiter);

        assertThat(us.rows(BLOCKERS)).containsExactly("eu-west-a gRPC or internal active");
        assertThat(
                warningOf(
                    "SELECT pg_terminate_backend(p) FROM unnest(pg_blocking_pids(%s)) p"
                        .formatted(pid(waiter))))
            .contains("transaction of gRPC");
      }
      assertThat(waiting.get()).isEqualTo(DONE);
    }
  }

  @Test
  @Tag("full")
  void locksAndSignals_ofANodeThatIsDown_warn() throws Exception {
    String terminate = "SELECT pg_terminate_backend(%s)".formatted(pid(us));
    cluster.servers().kill(US);
    try {
      assertThat(warningOf("TABLE pg_locks")).contains("node us-east-a are unknown");
      assertThat(warningOf(terminate)).contains("was not signalled", "us-east-a");
    } finally {
      cluster.servers().start(List.of(US));
      await().atMost(DEADLINE).until(cluster.servers()::hasLeaders);
      us = cluster.connectSql(US, "root", PASSWORD);
    }
  }
}
