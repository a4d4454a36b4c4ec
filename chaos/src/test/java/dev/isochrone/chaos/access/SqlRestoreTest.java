package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.restore.RegionMap;
import dev.isochrone.backup.restore.Restore;
import dev.isochrone.backup.restore.RestoreOrder;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tables return from a backup into the cluster in which mistakes have happened to them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class SqlRestoreTest {
  private Path dir;
  private WrappingKeyUri key;
  private SecuredCluster cluster;
  private IsochroneClient client;
  private Sql sql;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    key = WrappingKeys.createFile(dir.resolve("backup.key"));
    cluster = new SecuredCluster(dir.resolve("cluster"), security -> security);
    cluster.administer(
        "user create root --password-file "
            + Files.writeString(dir.resolve("password"), "battery-staple"),
        "grant admin to root",
        "grant admin to cert:local",
        "auth enable");
    client = cluster.connect(LOCAL);
    sql = cluster.connectSql(SecuredCluster.EU, "root", "battery-staple");
    backUp();
  }

  @AfterAll
  void stop() throws Exception {
    sql.close();
    client.close();
    cluster.close();
  }

  @Test
  void restore_ofAWholeLifeBetweenTwoRounds_hasTheMomentBeforeEachMistake() throws Exception {
    sql.run(
        "CREATE TABLE notes (id int PRIMARY KEY, n int, title text UNIQUE)",
        "INSERT INTO notes VALUES (1, 1, 'tea')");
    HlcTimestamp first = now();
    sql.run(
        "ALTER TABLE notes DROP COLUMN title",
        "ALTER TABLE notes ALTER COLUMN n TYPE text USING n || '0'",
        "INSERT INTO notes VALUES (2, 'two')");
    HlcTimestamp second = now();
    sql.run(
        "ALTER TABLE notes RENAME TO memos",
        "CREATE TABLE notes (other int PRIMARY KEY)",
        "DROP TABLE memos, notes");
    backUp();

    restore("--table notes --at " + first);
    restore("--table notes --as rewritten --at " + second);

    assertThat(sql.rows("TABLE notes")).containsExactly("1 1 tea");
    assertThat(sql.state("INSERT INTO notes VALUES (2, 2, 'tea')")).isEqualTo("23505");
    assertThat(sql.rows("TABLE rewritten")).containsExactlyInAnyOrder("1 10", "2 two");
  }

  @Test
  void target_afterAnotherTableHasTakenItsName_refusesWrites() throws Exception {
    sql.run("CREATE TABLE taken (id int PRIMARY KEY)");
    TableName name = client.table("taken").name();
    Table target = client.backups().target(name, client.directory().table(name).orElseThrow().id());
    target.put("1", Document.EMPTY);
    sql.run("DROP TABLE taken", "CREATE TABLE taken (id int PRIMARY KEY)");

    assertThatThrownBy(() -> target.put("2", Document.EMPTY))
        .hasMessageContaining("taken the name");
    assertThat(sql.rows("TABLE taken")).isEmpty();
  }

  @Test
  void restore_ofOneTable_bringsWhatIsGoneAndUsesWhatIsLive() throws Exception {
    sql.run(
        "CREATE SCHEMA work",
        "CREATE TYPE work.state AS ENUM ('new', 'done')",
        "CREATE SEQUENCE work.ids",
        "CREATE TABLE work.queues (id int PRIMARY KEY)",
        "CREATE TABLE owners (id int PRIMARY KEY)",
        "CREATE TABLE work.jobs (id int PRIMARY KEY DEFAULT nextval('work.ids'), s work.state DEFAULT 'new', q int REFERENCES work.queues, o int REFERENCES owners)",
        "INSERT INTO work.queues VALUES (1)",
        "INSERT INTO owners VALUES (1)",
        "INSERT INTO work.jobs (q, o) VALUES (1, 1)",
        "DROP SCHEMA work CASCADE",
        "ALTER TABLE owners RENAME TO people");
    backUp();

    restore("--table work.jobs");

    sql.run("INSERT INTO work.jobs (q) VALUES (1)");
    assertThat(sql.rows("SELECT s FROM work.jobs")).containsExactly("new", "new");
    assertThat(sql.state("UPDATE work.jobs SET s = 'odd'")).isEqualTo("22P02");
    assertThat(sql.state("DELETE FROM people")).isEqualTo("23503");
    assertThat(
            sql.rows(
                "SELECT conname, convalidated::text FROM pg_constraint WHERE conname LIKE 'jobs%fkey'"))
        .containsExactlyInAnyOrder("jobs_q_fkey true", "jobs_o_fkey false");
  }

  @Test
  void restore_needsADroppedSequenceOfALiveTable_namesThatTable() throws Exception {
    sql.run(
        "CREATE TABLE bills (id int PRIMARY KEY, number serial)",
        "CREATE TABLE refunds (number int PRIMARY KEY DEFAULT nextval('bills_number_seq'))");
    HlcTimestamp moment = now();
    sql.run("DROP TABLE refunds", "ALTER TABLE bills DROP COLUMN number");
    backUp();

    assertThatThrownBy(() -> restore("--table refunds --at " + moment))
        .hasMessageContaining("bills_number_seq belongs to default.bills, which is live");
  }

  @Test
  void restore_resumedBesideItsRenamedOriginal_takesNothingFromIt() throws Exception {
    sql.run(
        "CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE, n int UNIQUE INITIALLY DEFERRED REFERENCES users INITIALLY DEFERRED)",
        "CREATE TABLE orders (buyer int PRIMARY KEY REFERENCES users ON DELETE CASCADE)",
        "INSERT INTO users (email) VALUES ('ada')",
        "INSERT INTO orders VALUES (1)");
    HlcTimestamp moment = now();
    sql.run("INSERT INTO users (email) VALUES ('bob')", "ALTER TABLE users RENAME TO damaged");
    backUp();

    restoreUntilFirstFile(TableName.parse("users"), moment);
    int tables = client.refreshDirectory().tables().size();
    for (String early :
        List.of(
            "TABLE users",
            "COPY users TO STDOUT",
            "INSERT INTO users (id) VALUES (7)",
            "TRUNCATE users",
            "COMMENT ON TABLE users IS 'x'")) {
      assertThat(sql.state(early)).as(early).isEqualTo("55000");
    }
    restore("--table users");

    assertThat(client.refreshDirectory().tables()).hasSize(tables);
    sql.run("INSERT INTO users (email) VALUES ('bob')", "DELETE FROM users WHERE email = 'ada'");
    assertThat(sql.rows("TABLE orders")).containsExactly("1");
    assertThat(sql.state("INSERT INTO damaged (email) VALUES ('ada')")).isEqualTo("23505");

    sql.run("ALTER TABLE users RENAME TO earlier");
    restore("--table users --at " + moment);
    sql.run("DROP TABLE damaged, earlier CASCADE", "INSERT INTO users (email) VALUES ('bob')");
    assertThat(sql.state("INSERT INTO users (email) VALUES ('ada')")).isEqualTo("23505");
    assertThat(sql.state("BEGIN; UPDATE users SET n = 0; UPDATE users SET n = id; COMMIT"))
        .isEqualTo("00000");
    assertThat(sql.state("UPDATE users SET n = 1")).isEqualTo("23505");
  }

  private void restoreUntilFirstFile(TableName table, HlcTimestamp moment) throws Exception {
    WrappingKey wrapping = WrappingKeys.open(key, KeyServiceConfig.DEFAULT);
    try (ObjectStore store = ObjectStore.at(dir.resolve("backup").toString())) {
      var restore =
          new Restore(
              client,
              List.of(Backup.read(Archive.open(store, wrapping))),
              new RestoreOrder(
                  Optional.of(moment),
                  Map.of(table, table),
                  new RegionMap(Map.of()),
                  Set.of(),
                  Set.of(),
                  Set.of()),
              new SubjectCipher(uri -> wrapping),
              (phase, done, files, rows) -> {
                if (phase.equals("writing")) {
                  throw new CancellationException();
                }
              });
      assertThatThrownBy(restore::run).isInstanceOf(CancellationException.class);
    }
  }

  private HlcTimestamp now() throws RefusedException {
    return client.backups().catalog().at();
  }

  private void backUp() {
    cluster.administer("backup run --once --to " + place());
  }

  private void restore(String options) {
    cluster.administer("restore --from " + place() + " " + options);
  }

  private String place() {
    return dir.resolve("backup") + " --key file:" + dir.resolve("backup.key");
  }
}
