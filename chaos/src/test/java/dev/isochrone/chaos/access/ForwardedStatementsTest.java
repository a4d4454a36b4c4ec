package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Statements from America whose only home is Europe, under access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class ForwardedStatementsTest {
  private static final String PASSWORD = "battery-staple";
  private static final String INCREMENT = "UPDATE counters SET n = n + 1 WHERE id = 1";

  private SecuredCluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    cluster.administer(
        "residency create eu --regions eu-west",
        "user create root --password-file " + password,
        "user create ann --password-file " + password,
        "grant admin to root",
        "grant admin to cert:local",
        "grant admin on default.* where home in us-east to ann",
        "auth enable");
    eu = cluster.connectSql(EU, "root", PASSWORD);
    us = cluster.connectSql(US, "root", PASSWORD);
    eu.run(
        "CREATE TABLE counters (id int PRIMARY KEY, name text UNIQUE, n int)",
        "INSERT INTO counters VALUES (1, 'a', 0)");
  }

  @BeforeEach
  void awaitForwarding() throws SQLException {
    us.run("RESET ALL");
    assertOneRoundTrip("UPDATE counters SET n = 0 WHERE id = ?", () -> 1);
  }

  @AfterAll
  void stop() throws SQLException {
    eu.close();
    us.close();
    cluster.close();
  }

  /** It tries again, because a busy machine hands statements back. */
  private void assertOneRoundTrip(String text, Callable<Integer> parameter) {
    await()
        .atMost(DEADLINE)
        .untilAsserted(() -> {
          us.run("SELECT pg_stat_statements_reset()");
          try (PreparedStatement statement = us.connection().prepareStatement(text)) {
            statement.setInt(1, parameter.call());
            assertThat(
                    text.startsWith("SELECT")
                        ? statement.executeQuery().next()
                        : statement.executeUpdate() == 1)
                .isTrue();
          }
          assertThat(
                  us.rows("SELECT sum(round_trips) FROM pg_stat_statements WHERE usename = 'root'"))
              .as(text)
              .containsExactly("1");
        });
  }

  @Test
  void statements_ofPinnedTablesAndFarTenants_takeOneRoundTrip() throws Exception {
    eu.run(
        "CREATE TABLE tenants (id serial PRIMARY KEY, n int)",
        "CREATE TABLE items (id serial PRIMARY KEY, tenant_id int REFERENCES tenants ON DELETE CASCADE, n int)",
        "CREATE INDEX ON items (tenant_id)");
    serveTenants();
    eu.run(
        "ALTER TABLE tenants SET (locality = 'by-row')",
        "ALTER TABLE items SET (home_of = 'tenant_id')");
    serveTenants();
  }

  private void serveTenants() {
    for (String text :
        List.of(
            "UPDATE tenants SET n = 1 WHERE id = ?",
            "UPDATE items SET n = 1 WHERE tenant_id = ?",
            "INSERT INTO items (tenant_id) VALUES (?)",
            "SELECT * FROM items WHERE tenant_id = ? ORDER BY id DESC LIMIT 20",
            "DELETE FROM tenants WHERE id = ?")) {
      assertOneRoundTrip(text, this::newTenant);
    }
  }

  private int newTenant() throws SQLException {
    eu.run("SET isochrone.write_concern = 'regions=2'");
    String id = eu.rows("INSERT INTO tenants DEFAULT VALUES RETURNING id").get(0);
    eu.run("RESET ALL", "INSERT INTO items (tenant_id) VALUES (" + id + ")");
    return Integer.parseInt(id);
  }

  @Test
  void home_checksGrantsAndResidency_andAuditsTheUser() throws Exception {
    // Planning would refuse a table without any home that Ann may use.
    eu.run("CREATE TABLE visits (region text PRIMARY KEY, n int) WITH (home_column = 'region')");
    try (Sql ann = cluster.connectSql(US, "ann", PASSWORD)) {
      assertThat(ann.state("UPDATE visits SET n = 1 WHERE region = 'eu-west'")).isEqualTo("42501");
    }
    await()
        .atMost(DEADLINE)
        .until(() ->
            cluster
                .administer("audit export")
                .lines()
                .anyMatch(line -> line.contains("\"ann\"") && line.contains("sql from us-east")));
    eu.run("CREATE TABLE secrets (id int PRIMARY KEY, name text UNIQUE) WITH (residency = 'eu')");
    assertThat(us.state("SELECT * FROM secrets WHERE name = 'a'")).isEqualTo("42501");
    assertThat(us.state("INSERT INTO secrets VALUES (1, 'a')")).isEqualTo("42501");
  }

  @Test
  void waitForALock_timesOutAndIsVisible() throws Exception {
    eu.run("BEGIN", INCREMENT);
    us.run("SET statement_timeout = 100");
    assertThat(us.state(INCREMENT)).isEqualTo("57014");
    us.run("RESET ALL", "SET lock_timeout = 50");
    assertThat(us.state(INCREMENT)).isEqualTo("55P03");
    us.run("RESET ALL");
    String blockers =
        "SELECT unnest(pg_blocking_pids(%s))".formatted(us.rows("SELECT pg_backend_pid()").get(0));
    CompletableFuture<String> waiting = us.start(INCREMENT);
    await().atMost(DEADLINE).until(() -> !eu.rows(blockers).isEmpty());
    eu.run("COMMIT");
    assertThat(waiting.get()).isEqualTo("00000");
    assertThat(eu.rows("SELECT n FROM counters")).containsExactly("2");
  }

  @Test
  void write_whoseNodeDies_isInDoubtAndIsNotRepeated() throws Exception {
    String slow =
        "UPDATE counters SET n = n + 1 + (SELECT min(i) FROM generate_series(0, 2000000000) i) WHERE id = 1";
    CompletableFuture<String> state = us.start(slow);
    await()
        .atMost(DEADLINE)
        .pollInterval(Duration.ofMillis(5))
        .until(ForwardedStatementsTest::isHomeRunning);
    cluster.servers().kill(cluster.node(EU).id());
    assertThat(state.get()).isEqualTo("40003");
    cluster.servers().start(cluster.node(EU).id());
    await().atMost(DEADLINE).until(cluster.servers()::hasLeaders);
    eu.close();
    eu = cluster.connectSql(EU, "root", PASSWORD);
    assertThat(eu.rows("SELECT n FROM counters")).containsExactly("0");
  }

  private static boolean isHomeRunning() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getClassName().endsWith(".ForwardedRun"));
  }
}
