package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables with localities under concurrent writers, and after a restore into other regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class LocalityFaultsTest {
  private Cluster cluster;
  private Sql eu;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    eu = cluster.connectSql(EU);
    us = cluster.connectSql(US);
    eu.run(
        "CREATE TABLE products (id bigint PRIMARY KEY, price int) WITH (locality = 'global')",
        "CREATE TABLE tenants (id int PRIMARY KEY, n int) WITH (locality = 'by-row')",
        "CREATE TABLE orders (tenant int REFERENCES tenants) WITH (home_of = 'tenant')",
        "CREATE TABLE log (id int PRIMARY KEY, n int)",
        "INSERT INTO products VALUES (1); INSERT INTO log VALUES (0); INSERT INTO tenants SELECT generate_series(1, 9)");
  }

  @BeforeEach
  void resetSessions() throws SQLException {
    eu.run("ROLLBACK");
    us.run("RESET ALL");
  }

  @AfterAll
  void stop() throws Exception {
    eu.close();
    us.close();
    cluster.close();
  }

  /** The update of the log moves the snapshot. The insert leaves all checks to the commit. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | orders  | n = 1                | INSERT INTO log VALUES (1)                 | 00000
          2 | orders  | n = 1                | UPDATE log SET n = 1 WHERE id = 0          | 00000
          3 | orders  | n = 1                | INSERT INTO orders VALUES (3)              | 00000
          4 | orders  | sql_home = 'us-east' | INSERT INTO log VALUES (4)                 | 40001
          5 | orders  | sql_home = 'us-east' | UPDATE log SET n = 1 WHERE id = 0; ROLLBACK | 40001
          6 | tenants | n = 1                | INSERT INTO log VALUES (6)                 | 40001
          """)
  void serializableQuery_tenantChanges_conflictsOnlyIfItMovesOrWasRead(
      int id, String read, String change, String write, String state) throws SQLException {
    eu.run("BEGIN ISOLATION LEVEL SERIALIZABLE");
    if (read.equals("tenants")) {
      eu.run("SELECT n FROM tenants WHERE id = " + id);
    }
    eu.run("SELECT count(*) FROM orders WHERE tenant = " + id);
    us.run(
        "UPDATE tenants SET %s WHERE id = %s".formatted(change, id),
        "UPDATE log SET n = 2 WHERE id = 0");

    assertThat(eu.state(write + "; COMMIT")).isEqualTo(state);
  }

  @Test
  @Tag("full")
  void put_ofAGlobalRow_waitsForTheFirstReplicaWithoutHoldingItsOwn() throws Exception {
    try (IsochroneClient client = cluster.connect(US)) {
      eu.run("BEGIN", "SELECT FROM products WHERE id = 1 FOR SHARE");
      var put = new FutureTask<>(() -> client.table("products").put("us-east/1", Document.EMPTY));
      new Thread(put).start();
      assertThatThrownBy(() -> put.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

      assertThat(us.state("SELECT FROM products WHERE id = 1 FOR SHARE NOWAIT")).isEqualTo("00000");
      eu.run("COMMIT");
      assertThat(put.get(1, TimeUnit.MINUTES)).isNotNull();
    }
  }

  @Test
  @Tag("full")
  void restore_withAMap_givesEachRegionTheHomeOfItsPredecessor(@TempDir Path dir) throws Exception {
    Region north = new Region("north");
    var _ = WrappingKeys.createFile(dir.resolve("key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    try (Cluster old = new Cluster(dir.resolve("old"), Set.of(north, new Region("south")));
        Sql sql = old.connectSql(north)) {
      sql.run(
          "CREATE TABLE shops (id bigserial PRIMARY KEY, region text DEFAULT current_region()) WITH (locality = 'by-row', home_column = 'region')",
          "INSERT INTO shops DEFAULT VALUES");
      old.run(north, "backup run --once --to " + place, any -> {}).requireDone();
    }
    cluster
        .run(EU, "restore --map north=eu-west --map south=us-east --from " + place, any -> {})
        .requireDone();
    us.run("ALTER TABLE shops ADD n bigserial", "SET isochrone.regions = 'local'");

    assertThat(us.rows("INSERT INTO shops DEFAULT VALUES RETURNING region"))
        .containsExactly("south");
    assertThat(eu.rows("SELECT region FROM shops")).containsExactlyInAnyOrder("north", "south");
    eu.run(
        "CREATE TABLE tills (id serial PRIMARY KEY, shop bigint REFERENCES shops) WITH (home_of = 'shop')",
        "ALTER TABLE shops SET (locality = 'by-row')");
    assertThat(eu.rows("INSERT INTO tills (shop) SELECT id FROM shops RETURNING sql_home"))
        .containsExactlyInAnyOrder("north", "south");
    assertThat(
            us.rows(
                "WITH s AS (INSERT INTO shops DEFAULT VALUES RETURNING id) INSERT INTO tills (shop) TABLE s RETURNING sql_home"))
        .containsExactly("south");
  }
}
