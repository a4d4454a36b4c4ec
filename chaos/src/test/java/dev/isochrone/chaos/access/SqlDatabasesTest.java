package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Databases and temporary tables on two regions with access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class SqlDatabasesTest {
  private static final String PASSWORD = "battery-staple";
  private static final String OBJECTS =
      """
      CREATE SCHEMA s; CREATE TYPE size AS ENUM ('small', 'large');
      CREATE TABLE s.t (id int PRIMARY KEY, n serial UNIQUE, size size DEFAULT 'small' CHECK (size < 'large'));
      CREATE VIEW v AS SELECT id, size FROM s.t; INSERT INTO s.t VALUES (1)
      """;

  private Path dir;
  private SecuredCluster cluster;
  private Sql root;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = startCluster("first");
    root = cluster.connectSql(EU, "root", PASSWORD);
    root.run(OBJECTS);
  }

  private SecuredCluster startCluster(String name) throws Exception {
    SecuredCluster started = new SecuredCluster(dir.resolve(name), security -> security);
    String password = " --password-file " + Files.writeString(dir.resolve("password"), PASSWORD);
    started.administer(
        "user create root" + password,
        "user create ci" + password,
        "grant admin to root",
        "grant admin to cert:local",
        "grant schema on test_*.* to ci",
        "grant writer on test_*.* to ci",
        "auth enable");
    return started;
  }

  @AfterAll
  void stop() throws Exception {
    root.close();
    cluster.close();
  }

  @Test
  void drop_sessionAtAnotherNode_needsForce() throws Exception {
    root.run("CREATE DATABASE busy");
    try (Sql far = connect(US, "root", "busy")) {
      try (Sql near = connect(EU, "root", "busy")) {
        far.run("SELECT pg_advisory_lock(1)");
        assertThat(near.rows("SELECT pg_try_advisory_lock(1)")).containsExactly("f");
        assertThat(root.rows("SELECT pg_try_advisory_xact_lock(1)")).containsExactly("t");
        assertThat(root.rows("SELECT count(*) FROM pg_stat_activity WHERE datname = 'busy'"))
            .containsExactly("2");
        far.run("SELECT pg_advisory_unlock(1)");
      }
      assertThat(root.state("DROP DATABASE busy")).isEqualTo("55006");
      root.run("DROP DATABASE busy WITH (FORCE)");
      assertThat(far.connection().isValid(0)).isFalse();
    }
    assertThatThrownBy(() -> connect(US, "root", "busy")).extracting("SQLState").isEqualTo("3D000");
  }

  @Test
  void grant_onAPrefix_coversOnlyItsDatabases() throws Exception {
    root.run("CREATE DATABASE live");
    try (Sql ci = connect(EU, "ci", "postgres");
        Sql owner = connect(EU, "root", "live")) {
      owner.run(OBJECTS);
      ci.run(
          "CREATE DATABASE test_a",
          "CREATE TEMP TABLE own (id serial UNIQUE)",
          "INSERT INTO own DEFAULT VALUES");
      try (Sql inside = connect(EU, "ci", "test_a")) {
        inside.run(OBJECTS);
      }
      ci.run("CREATE DATABASE test_b TEMPLATE test_a", "DROP DATABASE test_a");
      try (Sql copy = connect(US, "ci", "test_b")) {
        assertThat(copy.rows("SELECT size FROM s.t WHERE n = 1")).containsExactly("small");
        copy.run("INSERT INTO s.t VALUES (2)");
      }
      for (String refused :
          List.of("TABLE s.t", "CREATE DATABASE other", "DROP DATABASE live (FORCE)")) {
        assertThat(ci.state(refused)).as(refused).isEqualTo("42501");
      }
      assertThat(owner.rows("TABLE v")).containsExactly("1 small");
      owner.connection().close();
      assertThat(ci.state("CREATE DATABASE test_c TEMPLATE live")).isEqualTo("42501");
    }
  }

  @Test
  void table_ofADatabase_hasGrpcViewsUndropsAndRestores() throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    root.run("CREATE DATABASE shop");
    try (Sql shop = connect(EU, "root", "shop");
        IsochroneClient client = cluster.connect(LOCAL)) {
      shop.run(
          OBJECTS,
          "CREATE MATERIALIZED VIEW m WITH (refresh = 'continuous') AS SELECT count(*) FROM s.t");
      client.table("shop__s.t").put("2", Document.EMPTY);
      assertThatThrownBy(
              () -> client.table("shop__s.t").put("3", Document.of(Map.of("size", "large"))))
          .hasMessageContaining("t_size_check");
      await()
          .atMost(SecuredCluster.DEADLINE)
          .until(() -> shop.rows("TABLE m"), List.of("2")::equals);
    }
    cluster.administer("backup run --once --to " + place);

    for (String command :
        List.of("table undrop shop__s.t", "restore --table shop__public.v --from " + place)) {
      root.run("DROP DATABASE shop");
      cluster.administer(command);
      try (Sql shop = connect(EU, "root", "shop")) {
        shop.run("INSERT INTO s.t VALUES (3)");
        assertThat(shop.rows("TABLE v ORDER BY id"))
            .containsExactly("1 small", "2 small", "3 small");
      }
    }

    try (SecuredCluster other = startCluster("second")) {
      other.administer("restore --from " + place);
      try (Sql shop = connect(other, EU, "root", "shop")) {
        assertThat(shop.rows("TABLE v ORDER BY id")).containsExactly("1 small", "2 small");
        assertThat(shop.rows("SELECT pg_get_serial_sequence('s.t', 'n')"))
            .containsExactly("s.t_n_seq");
      }
    }
  }

  private Sql connect(Region region, String user, String database) throws SQLException {
    return connect(cluster, region, user, database);
  }

  private static Sql connect(SecuredCluster cluster, Region region, String user, String database)
      throws SQLException {
    return Sql.connect(
        cluster.servers().sqlAddress(cluster.node(region).id()),
        "sslmode=require&user=%s&password=%s&dbname=%s".formatted(user, PASSWORD, database));
  }
}
