package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tables with {@code PARTITION BY} beside the other operations of a cluster with two regions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class SqlPartitionsTest {
  private static final String PASSWORD = "battery-staple";

  private SecuredCluster cluster;
  private Sql root;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    cluster.administer(
        "user create root --password-file " + Files.writeString(dir.resolve("password"), PASSWORD),
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    root = cluster.connectSql(EU, "root", PASSWORD);
  }

  @AfterAll
  void stop() throws SQLException {
    root.close();
    cluster.close();
  }

  /** The default partition has its home in the other region. */
  private void create(String name) throws SQLException {
    root.run(
        """
        CREATE TABLE # (k int PRIMARY KEY, n int) PARTITION BY LIST (k);
        CREATE TABLE #_near PARTITION OF # FOR VALUES IN (1);
        CREATE TABLE #_far PARTITION OF # DEFAULT WITH (home = 'us-east');
        INSERT INTO # VALUES (1, 0), (2, 0)\
        """
            .replace("#", name));
  }

  private String refusalOf(String command) {
    SecuredCluster.Result result = cluster.runAs(LOCAL, command);
    assertThat(result.exit()).as(result.output()).isNotZero();
    return result.output();
  }

  private void awaitRows(String query, String... rows) {
    await()
        .atMost(DEADLINE)
        .ignoreExceptions()
        .until(() -> root.rows(query), List.of(rows)::equals);
  }

  @Test
  void privilegeOnTheParent_reachesPartitionsOnlyThroughIt() throws Exception {
    create("jobs");
    root.run("CREATE USER app PASSWORD '" + PASSWORD + "'", "GRANT ALL ON jobs TO app");
    try (Sql app = cluster.connectSql(US, "app", PASSWORD)) {
      app.run(
          "DELETE FROM jobs WHERE k = 1",
          "INSERT INTO jobs VALUES (1, 5)",
          "UPDATE jobs SET k = 3 WHERE k = 1");
      assertThat(app.rows("SELECT * FROM jobs ORDER BY k FOR UPDATE"))
          .containsExactly("2 0", "3 5");
      assertThat(app.state("TABLE jobs_far")).isEqualTo("42501");
      assertThat(app.state("DROP TABLE jobs_far")).isEqualTo("42501");
      app.run("TRUNCATE jobs");
    }
    assertThat(root.rows("TABLE jobs_far")).isEmpty();
  }

  @Test
  void otherInterfaces_refuseTheParent_andKeepTheBound() throws Exception {
    create("items");
    assertThat(refusalOf("scan items")).contains("is partitioned");
    assertThat(refusalOf("watch items")).contains("is partitioned");
    root.run("CREATE INDEX ON items (n)");
    assertThat(cluster.administer("verify --table items")).contains("items_near", "items_far");
    assertThat(refusalOf("get items 1")).contains("is partitioned");
    assertThat(refusalOf("put items_near 7 {\"n\":1}")).contains("partition constraint");
    assertThat(root.state("SELECT * FROM erase('items', 1)")).isEqualTo("0A000");
    assertThat(root.state("SELECT * FROM items AS OF SYSTEM TIME '-1ms'")).isEqualTo("0A000");
    assertThat(root.state("ALTER TABLE items_near SET (locality = 'by-row')")).isEqualTo("0A000");
    assertThat(String.join(" ", root.rows("EXPLAIN SELECT * FROM items WHERE k = 0 + 1")))
        .doesNotContain("us-east");
  }

  @Test
  void attach_besideAWriterOfTheDefaultPartition_seesItsRow() throws Exception {
    create("races");
    try (Sql writer = cluster.connectSql(US, "root", PASSWORD);
        Sql owner = cluster.connectSql(EU, "root", PASSWORD)) {
      writer.run("BEGIN", "INSERT INTO races_far VALUES (9, 0)");
      CompletableFuture<String> state =
          owner.start("CREATE TABLE races_9 PARTITION OF races FOR VALUES IN (9)");
      awaitRows("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted", "t");
      writer.run("COMMIT");
      assertThat(state.get()).isEqualTo("23514");

      writer.run("BEGIN", "UPDATE races SET k = 5, n = 1 WHERE k = 1");
      state = owner.start("UPDATE races SET n = n + 10");
      awaitRows("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted", "t");
      writer.run("COMMIT");
      assertThat(state.get()).isEqualTo("00000");
    }
    assertThat(root.rows("SELECT * FROM races ORDER BY k")).containsExactly("2 10", "5 11", "9 10");
  }

  @Test
  void undrop_bringsPartitionsWithTheirParent_andOneAloneDetached() throws Exception {
    create("logs");
    root.run("DROP TABLE logs_near", "INSERT INTO logs VALUES (1, 7)", "DROP TABLE logs");

    cluster.administer("table undrop logs");
    assertThat(cluster.administer("table undrop logs_near")).contains("is no partition now");

    awaitRows("TABLE logs_near", "1 0");
    assertThat(root.rows("SELECT * FROM logs ORDER BY k")).containsExactly("1 7", "2 0");
  }

  @Test
  void restore_ofTheParent_bringsItsPartitions(@TempDir Path dir) throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("backup.key");
    create("bills");
    cluster.administer("backup run --once --to " + place);
    root.run("DROP TABLE bills");

    cluster.administer("restore --from " + place + " --table bills");

    awaitRows("SELECT * FROM bills ORDER BY k", "1 0", "2 0");
    assertThat(root.state("INSERT INTO bills VALUES (2, 1)")).isEqualTo("23505");
    assertThat(root.state("INSERT INTO bills_far VALUES (1, 1)")).isEqualTo("23514");
  }
}
