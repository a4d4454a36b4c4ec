package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.EU;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.util.PSQLException;

/** Backups and restores of SQL's objects. */
@Tag("full")
class SqlBackupTest {
  @TempDir private Path dir;

  @Test
  void restore_ofEverything_hasTheObjectsOfItsMoment_withoutErasedRows() throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("backup.key");
    String backUp = "backup run --once --to " + place;
    String restore = "restore --from " + place;
    HlcTimestamp moment;
    try (SecuredCluster cluster = start("first");
        Sql sql = connect(cluster);
        IsochroneClient client = cluster.connect(LOCAL)) {
      sql.run(
          "CREATE SCHEMA shop",
          "CREATE TYPE size AS ENUM ('small', 'large')",
          "CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE)",
          "CREATE TABLE shop.orders (id int PRIMARY KEY, buyer int REFERENCES users, size size)",
          "CREATE VIEW buyers AS SELECT email, size FROM users JOIN shop.orders ON buyer = users.id",
          "CREATE TABLE notes (id int PRIMARY KEY)",
          "INSERT INTO notes VALUES (1), (2)",
          "CREATE ROLE clerk; GRANT SELECT ON users TO clerk; GRANT CREATE ON SCHEMA public TO clerk",
          "ALTER TABLE users ENABLE ROW LEVEL SECURITY; REVOKE TEMP ON DATABASE isochrone FROM PUBLIC",
          "CREATE POLICY one ON users USING (email = 'ada')",
          "INSERT INTO users (email) VALUES ('ada')",
          "INSERT INTO shop.orders VALUES (1, 1, 'large'), (2, 1, 'large')",
          "CREATE MATERIALIZED VIEW sold WITH (refresh = 'continuous') AS SELECT count(*) FROM shop.orders");
      cluster.administer(backUp);
      moment = client.backups().catalog().at();
      cluster.administer(backUp);
      sql.run(
          "DELETE FROM shop.orders WHERE id = 2",
          "CREATE UNIQUE INDEX ON shop.orders (buyer)",
          "ALTER TABLE notes RENAME TO memos");
      var unusedErased = client.table("memos").erase(Key.of(1));
      HlcTimestamp afterChanges = client.backups().catalog().at();
      cluster.administer(backUp, backUp);

      cluster.administer(restore + " --table shop.orders --at " + afterChanges + " --as later");
      assertThat(sql.rows("TABLE later")).containsExactly("1 1 large");
      cluster.administer(restore + " --table users --as users_before");
      await().until(() -> sql.state("TABLE users_before"), "00000"::equals);
      assertThat(sql.rows("SELECT id FROM users_before WHERE email = 'ada'")).containsExactly("1");
      sql.run("DROP TABLE users_before", "DROP TABLE shop.orders CASCADE");
      assertThat(cluster.runAs(LOCAL, restore + " --table shop.orders").output())
          .contains("the parent users of orders is live");
    }

    try (SecuredCluster cluster = start("second");
        Sql sql = connect(cluster)) {
      cluster.administer(restore + " --at " + moment);

      await()
          .ignoreException(PSQLException.class)
          .until(() -> sql.rows("TABLE buyers"), List.of("ada large", "ada large")::equals);
      assertThat(sql.rows("TABLE notes")).containsExactly("2");
      assertThat(sql.state("INSERT INTO users (email) VALUES ('ada')")).isEqualTo("23505");
      assertThat(sql.state("DELETE FROM users")).isEqualTo("23503");
      sql.run(
          "INSERT INTO users (email) VALUES ('bob')",
          "INSERT INTO shop.orders VALUES (3, 1, 'small')");
      await()
          .atMost(SecuredCluster.DEADLINE)
          .ignoreException(PSQLException.class)
          .until(() -> sql.rows("TABLE sold"), List.of("3")::equals);
      sql.run("SET ROLE clerk", "CREATE TABLE mine (id int)");
      assertThat(sql.rows("SELECT email FROM users")).containsExactly("ada");
      assertThat(sql.state("CREATE TEMP TABLE brief (id int)")).isEqualTo("42501");
    }
  }

  @Test
  void restore_nodeDoesNotConfirmTheConstraints_namesThatNode() throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    String place = dir.resolve("backup") + " --key file:" + dir.resolve("backup.key");
    try (SecuredCluster cluster = start("only");
        Sql sql = connect(cluster)) {
      sql.run("CREATE TABLE notes (id int PRIMARY KEY CHECK (id > 0))");
      cluster.administer("backup run --once --to " + place);
      String restore = "restore --from " + place + " --table notes --as ";
      assertThat(cluster.administer(restore + "first")).doesNotContain("may not know");

      cluster.servers().stop(cluster.node(SecuredCluster.US).id());

      assertThat(cluster.runAs(LOCAL, restore + "second --timeout 20").output())
          .contains("the nodes [us-east-a] may not know the constraints");
    }
  }

  private SecuredCluster start(String name) throws Exception {
    SecuredCluster cluster = new SecuredCluster(dir.resolve(name), security -> security);
    cluster.administer(
        "user create root --password-file "
            + Files.writeString(dir.resolve("password"), "battery-staple"),
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    return cluster;
  }

  private static Sql connect(SecuredCluster cluster) {
    return cluster.connectSql(EU, "root", "battery-staple");
  }
}
