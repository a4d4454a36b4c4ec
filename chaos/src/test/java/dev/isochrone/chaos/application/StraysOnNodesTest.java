package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.sql.write.LocalityComparison;
import dev.isochrone.testing.ForSeeds;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Children that are away from their parents, on real nodes in two regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StraysOnNodesTest {
  private Cluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    eu = cluster.connectSql(EU);
    us = cluster.connectSql(US);
  }

  @AfterAll
  void stop() throws Exception {
    eu.close();
    us.close();
    cluster.close();
  }

  @Tag("full")
  @ForSeeds(5)
  void randomStatements_withAndWithoutLocalities_haveEqualResults(long seed) throws SQLException {
    try (var spread = new Namespace("spread" + seed);
        var plain = new Namespace("plain" + seed)) {
      new LocalityComparison(seed, List.of(EU.name(), US.name()), spread, plain)
          .run(Integer.getInteger("steps", 50));
    }
  }

  @Tag("ci")
  @Test
  void restore_parentHasMovedSince_takesTheRowsToItsHome(@TempDir Path dir) throws Exception {
    createShop("restored");
    var _ = WrappingKeys.createFile(dir.resolve("key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    cluster.run(EU, "backup run --once --to " + place, any -> {}).requireDone();
    eu.run("DROP TABLE orders", "UPDATE customers SET sql_home = 'us-east'");

    cluster.run(EU, "restore --table restored.orders --from " + place, any -> {}).requireDone();

    us.run("SET isochrone.regions = 'local'", "INSERT INTO orders (customer) VALUES (1)");
    assertThat(us.rows("SELECT sql_home FROM orders WHERE customer = 1"))
        .containsExactly("us-east", "us-east");
  }

  @Tag("full")
  @Test
  void snapshots_fromBeforeAKeyBecameValid_findItsStrays() throws Exception {
    createShop("validated");
    String count = "SELECT count(*) FROM orders %s WHERE customer = 1";
    eu.run(
        "ALTER TABLE orders DROP CONSTRAINT parent",
        "UPDATE customers SET sql_home = 'us-east'",
        "ALTER TABLE orders ADD CONSTRAINT parent FOREIGN KEY (customer) REFERENCES customers NOT VALID");
    assertThat(status()).contains("validated.orders ask all regions");
    us.run("BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE customers");
    eu.run("BEGIN", "ALTER TABLE orders VALIDATE CONSTRAINT parent");
    long validated = Cluster.now().millis();
    Cluster.patiently()
        .until(() -> Cluster.now().millis() > validated + 1_000); // Beyond any clock offset.
    Instant beforeCommit = Instant.ofEpochMilli(Cluster.now().millis());

    eu.run("COMMIT");

    assertThat(us.rows(count.formatted(""))).containsExactly("1");
    assertThat(eu.rows(count.formatted("AS OF SYSTEM TIME '" + beforeCommit + "'")))
        .containsExactly("1");
    assertThat(status()).doesNotContain("validated.orders ask all regions");
  }

  /** A validation that has read the stray under its old id would not find it again. */
  @Tag("full")
  @Test
  void update_givesAStrayAnotherId_takesItToItsParent() throws Exception {
    createShop("renumbered");
    eu.run(
        "ALTER TABLE orders DROP CONSTRAINT parent",
        "UPDATE customers SET sql_home = 'us-east'",
        "INSERT INTO orders (customer) VALUES (2)",
        "ALTER TABLE orders ADD CONSTRAINT parent FOREIGN KEY (customer) REFERENCES customers NOT VALID");

    eu.run("UPDATE orders SET id = -id");

    assertThat(eu.rows("SELECT sql_home FROM orders ORDER BY customer"))
        .containsExactly("us-east", "eu-west");
  }

  @Tag("full")
  @ForSeeds(3)
  void concurrentTransactions_atEachIsolationLevel_loseAndHideNoRow(long seed) throws Exception {
    String schema = "busy" + seed;
    try (var setup = new Namespace(schema)) {
      assertThat(setup.run(EU.name(), ConcurrentMoves.SCHEMA)).isEmpty();
      ConcurrentMoves.run(
          seed,
          List.of(EU.name(), US.name()),
          region -> {
            Sql sql = cluster.connectSql(new Region(region));
            sql.run("SET search_path = " + schema);
            return sql;
          });
    }
  }

  @Test
  void setLocality_parentGainsAHome_takesItsChildrenAlong() throws Exception {
    cluster.run(EU, "residency create growing --regions eu-west", any -> {}).requireDone();
    eu.run(
        "CREATE TABLE clubs (id serial PRIMARY KEY) WITH (locality = 'by-row', residency = 'growing')",
        "CREATE TABLE fans (id serial PRIMARY KEY, club int REFERENCES clubs) WITH (home_of = 'club')");
    cluster.run(EU, "residency alter growing --regions eu-west,us-east", any -> {}).requireDone();

    us.run("ALTER TABLE clubs SET (locality = 'by-row')", "SET isochrone.regions = 'local'");

    assertThat(
            us.rows(
                "WITH c AS (INSERT INTO clubs DEFAULT VALUES RETURNING id) INSERT INTO fans (club) TABLE c RETURNING sql_home"))
        .containsExactly("us-east");
  }

  @Test
  void query_namesItsRegionAfterAKeyHasMovedThereAndBack_isLocal() throws Exception {
    eu.run(
        "CREATE TABLE desks (r text, id int, n int, PRIMARY KEY (r, id)) WITH (home_column = 'r', partition_key = 'r, id')",
        "INSERT INTO desks VALUES ('eu-west', 1, 1), ('us-east', 1, 1)");
    String query = "SELECT count(*) FROM desks WHERE r = current_region()";

    cluster.run(EU, "home move desks --key eu-west/1 --to us-east", any -> {}).requireDone();
    assertThat(eu.rows(query)).containsExactly("1");
    cluster.run(EU, "home move desks --key eu-west/1 --to eu-west", any -> {}).requireDone();

    for (String rewrite : List.of("RESET ALL", "ALTER TABLE desks ALTER n TYPE bigint")) {
      eu.run("RESET ALL", rewrite);
      for (Sql sql : List.of(us, eu)) {
        sql.run("SET isochrone.regions = 'local'");
        assertThat(sql.rows(query)).containsExactly("1");
      }
    }
  }

  @AfterEach
  void resetSessions() throws SQLException {
    eu.run("ROLLBACK", "RESET ALL");
    us.run("ROLLBACK", "RESET ALL");
  }

  private String status() {
    return cluster.run(EU, "status", any -> {}).output();
  }

  private void createShop(String schema) throws SQLException {
    eu.run(
        """
        CREATE SCHEMA %s;
        SET search_path = %1$s;
        CREATE TABLE customers (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE orders (id serial PRIMARY KEY, customer int CONSTRAINT parent REFERENCES customers) WITH (home_of = 'customer');
        INSERT INTO customers VALUES (1);
        INSERT INTO orders (customer) VALUES (1)\
        """
            .formatted(schema));
    us.run("SET search_path = " + schema);
  }

  /** A schema of its own, with a session in each region. */
  private final class Namespace implements LocalityComparison.Database, AutoCloseable {
    private final String name;
    private final Map<String, Sql> sessions;

    Namespace(String name) throws SQLException {
      this.name = name;
      this.sessions = Map.of(EU.name(), cluster.connectSql(EU), US.name(), cluster.connectSql(US));
      eu.run("CREATE SCHEMA " + name);
      for (Sql sql : sessions.values()) {
        sql.run("SET search_path = " + name);
      }
    }

    @Override
    public List<String> run(String region, String statements) {
      try {
        return requireNonNull(sessions.get(region)).rowsIfAny(statements);
      } catch (SQLException e) {
        return List.of("ERROR %s %s".formatted(e.getSQLState(), e.getMessage()));
      }
    }

    @Override
    public HlcTimestamp now() {
      return Cluster.now();
    }

    @Override
    public void undropRows(String table, HlcTimestamp moment) {
      cluster
          .run(
              US,
              "table undrop %s.%s --cascade --skip-conflicts --as-of %s"
                  .formatted(name, table, moment),
              any -> {})
          .requireDone();
    }

    @Override
    public void undropTable(String table) {
      cluster.run(US, "table undrop %s.%s".formatted(name, table), any -> {}).requireDone();
    }

    @Override
    public void close() throws SQLException {
      for (Sql sql : sessions.values()) {
        sql.close();
      }
    }
  }
}
