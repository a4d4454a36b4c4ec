package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.StandbyChoice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shop in Europe is migrated while one of three regions is away. */
class DdlWithoutRegionTest {
  private static final Region ASIA = new Region("ap-south");

  /** Together they add one order. */
  private static final List<String> MIGRATIONS =
      List.of(
          "CREATE INDEX ON orders (item)",
          "CREATE INDEX CONCURRENTLY ON orders (customer)",
          "CREATE TABLE notes (id serial PRIMARY KEY); INSERT INTO notes DEFAULT VALUES",
          "BEGIN; ALTER TABLE orders ADD state text; INSERT INTO orders (customer) VALUES (1); UPDATE orders SET state = 'paid'; CREATE INDEX ON orders (state); COMMIT",
          "ALTER TABLE orders ALTER item TYPE varchar(20) USING upper(item)");

  private Cluster cluster;
  private Sql eu;
  private Region standby;
  private Region third;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US, ASIA), 2);
    eu = cluster.connectSql(EU);
    eu.run(
        "CREATE TABLE customers (id serial PRIMARY KEY)",
        "CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers, item text)",
        "CREATE TABLE visits (id serial PRIMARY KEY, page text) WITH (locality = 'by-row')",
        "INSERT INTO customers DEFAULT VALUES",
        "INSERT INTO orders (customer, item) SELECT 1, 'tea' FROM generate_series(1, 100)");
    standby = cluster.standbysOf(EU).get(0);
    third = standby.equals(US) ? ASIA : US;
  }

  @AfterEach
  void stop() throws SQLException {
    eu.close();
    cluster.close();
  }

  @Test
  @Tag("ci")
  void ddl_regionIsDown_worksOnOtherHomes_andOnAllAfterItsFailoverAndARestart() throws Exception {
    eu.run(
        "CREATE TABLE products (id int PRIMARY KEY, code int) WITH (locality = 'global')",
        "INSERT INTO products VALUES (1, 1), (2, 2)");
    cluster.servers().kill(third);
    try (Sql far = cluster.connectSql(standby)) {
      patiently().until(() -> far.state(MIGRATIONS.get(0)), "00000"::equals);
      far.run(MIGRATIONS.get(1));

      run("region failover " + third + " --isolated");
      restart(EU);

      far.run("CREATE INDEX ON visits (page)");
      assertThat(far.rows("SELECT count(*) FROM orders WHERE item = 'tea'")).containsExactly("100");
    }
    // The heir has two replicas of each global row, and must read only one.
    for (Region region : List.of(EU, standby)) {
      try (Sql sql = cluster.connectSql(region)) {
        sql.run(
            "CREATE UNIQUE INDEX ON products (code)",
            "ALTER TABLE products ALTER code TYPE int USING code + 1");
      }
    }
    try (Sql sql = cluster.connectSql(EU)) {
      assertThat(sql.rows("SELECT code FROM products ORDER BY id")).containsExactly("3", "4");
    }
  }

  @Test
  @Tag("full")
  void ddl_standbyIsFrozen_worksOnOtherHomes_andTheNextStandbyInheritsItWhole() throws Exception {
    ServerSocket frozen = freeze(standby);
    try (frozen;
        Sql far = cluster.connectSql(third)) {
      patiently().until(() -> far.state(MIGRATIONS.get(0)), "00000"::equals);
      migrate(far);

      // The timeout is below the time for which a lock or a fence waits for a silent region.
      patiently().untilAsserted(() -> assertAway(far, "TABLE visits"));
      far.run("SET statement_timeout = '5s'");
      assertAway(far, "CREATE INDEX ON visits (page)");
      assertAway(far, "ALTER TABLE orders SET (locality = 'by-row')");
    }
    cluster.kill(EU);
    cluster.servers().restart(standby);

    cluster
        .run(third, "region failover eu-west --isolated --to " + standby, any -> {})
        .requireRefused("may lack their rows or index entries");
    cluster.run(third, "region failover eu-west --isolated", any -> {}).requireDone();

    for (Region region : List.of(third, standby)) {
      try (Sql sql = cluster.connectSql(region)) {
        patiently().ignoreExceptions().untilAsserted(() -> assertMigrated(sql));
      }
    }
  }

  @Test
  @Tag("full")
  void weakRead_regionMissedARewrite_neverShowsItsEmptyCopy() throws Exception {
    run("replication pause --from eu-west --to " + third);
    patiently().until(() -> eu.state(MIGRATIONS.get(0)), "00000"::equals);
    migrate(eu);
    try (Sql alter = cluster.connectSql(EU)) {
      String statement = "ALTER TABLE orders SET (locality = 'by-row')";
      CompletableFuture<String> waiting = alter.start(statement);
      eu.run("SET lock_timeout = '5s'"); // The statement waits for twice as long.
      patiently()
          .until(() -> {
            eu.run("UPDATE orders SET customer = 1 WHERE id = 1");
            return waiting.isDone();
          });
      assertThatThrownBy(() -> alter.run(statement))
          .hasMessageContaining("needs " + third + ", which is away or behind");
    }

    try (Sql behind = cluster.connectSql(third)) {
      for (String level : List.of("eventual", "bounded-staleness", "snapshot")) {
        behind.run("SET isochrone.consistency = '" + level + "'");
        assertRightOrRefused(behind, "SELECT count(*) FROM orders", "101");
        assertRightOrRefused(behind, "SELECT count(*) FROM orders WHERE item = 'TEA'", "100");
      }
      behind.run("SET isochrone.consistency = 'eventual'");
      assertRightOrRefused(behind, "SELECT item FROM orders WHERE id = 1", "TEA");
      run("replication resume --from eu-west --to " + third);
      patiently().until(this::choiceOfEurope, StandbyChoice.NONE::equals);

      cluster.kill(EU);
      cluster
          .run(third, "region failover eu-west --isolated --to " + third, any -> {})
          .requireDone();
      behind.run("RESET ALL");
      assertMigrated(behind);
    }
  }

  @Test
  @Tag("full")
  void failover_regionStaysFrozenAndTheOthersRestart_nothingWaitsForIt() throws Exception {
    eu.run(
        "CREATE MATERIALIZED VIEW sales WITH (refresh = 'continuous') AS SELECT count(*) AS n FROM orders",
        "CREATE TABLE products (id int PRIMARY KEY) WITH (locality = 'global')");
    ServerSocket frozen = freeze(ASIA);
    try (frozen) {
      run("region failover ap-south --isolated");
      restart(EU);
      restart(US);
      try (Sql far = cluster.connectSql(US)) {
        far.run(MIGRATIONS.get(0));
        migrate(far);
        patiently().until(() -> far.rows("TABLE sales"), List.of("101")::equals);
        far.run(
            "INSERT INTO visits (page) SELECT 'home' FROM generate_series(1, 12000)",
            "CREATE INDEX CONCURRENTLY ON visits (page)",
            "TRUNCATE visits",
            "ALTER TABLE products ADD price int; INSERT INTO products VALUES (1, 2)",
            "ALTER TABLE notes SET (locality = 'by-row')",
            "CREATE SEQUENCE invoices; SELECT nextval('invoices')",
            "ALTER SEQUENCE invoices SET (locality = 'regional')",
            "SELECT nextval('invoices')");
      }
    }
    cluster.servers().restart(ASIA);
    run("region failback ap-south");
    try (Sql back = cluster.connectSql(ASIA)) {
      assertMigrated(back);
      assertThat(back.rows("TABLE products")).containsExactly("1 2");
    }
  }

  @Test
  @Tag("full")
  void start_afterFailoverWithoutControllerOrLinks_takesNoWrite() throws Exception {
    try (Sql doomed = cluster.connectSql(third)) {
      doomed.run("CREATE TABLE own (id int PRIMARY KEY)");
    }
    for (Region other : List.of(EU, standby)) {
      run("replication pause --from %s --to %s".formatted(other, third));
    }
    cluster.servers().kill(third);
    run("region failover " + third + " --isolated");

    cluster.servers().start(cluster.node(third).id());

    try (Sql back = cluster.connectSql(third)) {
      patiently()
          .until(() ->
              refusalOf(back, "INSERT INTO own VALUES (1)")
                  .contains("this region was failed over"));
    }
  }

  private static String refusalOf(Sql sql, String statement) {
    Throwable refusal = catchThrowable(() -> sql.run(statement));
    assertThat(refusal).as("the refusal of %s", statement).isNotNull();
    return refusal.toString();
  }

  /** Runs all migrations but the first. */
  private static void migrate(Sql sql) throws SQLException {
    for (String migration : MIGRATIONS.subList(1, MIGRATIONS.size())) {
      sql.run(migration);
    }
  }

  private static void assertMigrated(Sql sql) throws SQLException {
    assertThat(sql.rows("SELECT count(*) FROM orders WHERE item = 'TEA'")).containsExactly("100");
    assertThat(sql.rows("SELECT count(*) FROM orders WHERE customer = 1")).containsExactly("101");
    assertThat(sql.rows("SELECT count(*) FROM orders WHERE state = 'paid'")).containsExactly("101");
  }

  private void assertAway(Sql sql, String statement) {
    assertThatThrownBy(() -> sql.run(statement)).hasMessageContaining(standby + " is away");
  }

  private static void assertRightOrRefused(Sql sql, String query, String expected) {
    try {
      assertThat(sql.rows(query)).as(query).containsExactly(expected);
    } catch (SQLException refused) {
      assertThat(refused.getMessage()).contains("its rows are still arriving");
    }
  }

  /** Replaces a region by a port that takes connections, and never answers. */
  private ServerSocket freeze(Region region) throws IOException {
    cluster.servers().kill(region);
    return new ServerSocket(
        cluster.node(region).internal().port(), 1_000, InetAddress.getLoopbackAddress());
  }

  private void restart(Region region) throws IOException, SQLException {
    cluster.kill(region);
    cluster.servers().start(cluster.node(region).id());
    eu.close();
    eu = cluster.connectSql(EU);
  }

  private StandbyChoice choiceOfEurope() throws RefusedException {
    try (IsochroneClient client = cluster.connect(EU)) {
      return client.directory().overrides().versions().standbysOf(EU);
    }
  }

  private void run(String command) {
    cluster.run(EU, command, any -> {}).requireDone();
  }
}
