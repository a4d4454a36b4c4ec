package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.zone.store.history.HistoryPage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Maintenance neither fails nor repeats the work of other sessions, on real nodes. */
@Tag("ci")
@Isolated // The counts are those of the whole process.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NeighboursTest {
  record Counted(long id) {}

  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US), 2);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void serializableCommits_besideDdlOnAnotherTable_allSucceed() throws Exception {
    try (Sql own = cluster.connectSql(EU);
        Sql other = cluster.connectSql(US)) {
      own.run(
          "CREATE TABLE own (id int PRIMARY KEY, n int) WITH (locality = 'by-row')",
          "INSERT INTO own (id, n, sql_home) VALUES (1, 0, 'eu-west'), (2, 0, 'us-east')");
      other.run("CREATE TABLE indexed (id int PRIMARY KEY)", "INSERT INTO indexed VALUES (1)");
      int commits = 0;

      for (int build = 0; build < 6; build++) {
        CompletableFuture<String> ddl = other.start("CREATE INDEX ON indexed (id)");
        do {
          own.run("BEGIN ISOLATION LEVEL SERIALIZABLE", "UPDATE own SET n = n + 1", "COMMIT");
          commits++;
        } while (!ddl.isDone());
        assertThat(ddl.get()).isEqualTo("00000");
      }

      assertThat(own.rows("SELECT DISTINCT n FROM own")).containsExactly(commits + "");
    }
  }

  @Test
  void commitsOverGrpc_besideDdlOnAnotherTable_allSucceed() throws Exception {
    try (IsochroneClient client = cluster.connect(EU);
        Sql other = cluster.connectSql(US)) {
      other.run(
          "CREATE TABLE counted (id bigint PRIMARY KEY)", "CREATE TABLE built AS SELECT 1 id");
      TypedTable<Counted> counted = client.table("counted", Counted.class);
      for (int build = 0; build < 6; build++) {
        CompletableFuture<String> ddl = other.start("CREATE INDEX ON built (id)");
        do {
          try (Transaction transaction = client.begin()) {
            transaction.put(counted, new Counted(transaction.list(counted, ScanRange.ALL).size()));
            var _ = transaction.commit();
          }
        } while (!ddl.isDone());
        assertThat(ddl.get()).isEqualTo("00000");
      }
      assertThat(other.rows("SELECT count(*) - max(id) FROM counted")).containsExactly("1");
    }
  }

  @Test
  void erasure_thatWaits_isInTheStatus_andEndsWhenItsCallerCancels() throws Exception {
    try (Sql holder = cluster.connectSql(EU);
        Sql eraser = cluster.connectSql(EU);
        Sql operator = cluster.connectSql(US)) {
      holder.run(
          "CREATE TABLE people (id int PRIMARY KEY, mail text UNIQUE)",
          "INSERT INTO people VALUES (1)");
      holder.run("BEGIN", "SELECT FROM people FOR UPDATE");

      CompletableFuture<String> state = eraser.start("SELECT erase('people', 1)");
      String status = Cluster.patiently().until(this::status, text -> text.contains("erasure in"));
      assertThat(status)
          .containsPattern("work +erasure in \\S*people on eu-west-a: 0 keys in \\d+ s");
      operator.run(
          status.substring(status.indexOf("SELECT pg_cancel")).lines().findFirst().orElseThrow());
      assertThat(state.get()).isEqualTo("57014");
      assertThat(status()).doesNotContain("erasure in");

      try (IsochroneClient client = cluster.connect(EU)) {
        Table people = client.table("people");
        new Thread(new FutureTask<>(() -> people.erase(Key.of(1)))).start();
        Cluster.patiently().until(this::status, text -> text.contains("erasure in"));
      }
      // Sooner than the erasure would give up waiting for the lock.
      Cluster.patiently()
          .atMost(Duration.ofSeconds(40))
          .until(this::status, text -> !text.contains("erasure in"));
      holder.run("COMMIT");
      assertThat(holder.rows("SELECT id FROM people")).containsExactly("1");
    }
  }

  private String status() {
    return cluster.run(EU, "status", any -> {}).output();
  }

  @Test
  void comments_besideOpenWriters_blockAndFailNone() throws Exception {
    try (Sql ddl = cluster.connectSql(US);
        Sql writer = cluster.connectSql(EU)) {
      writer.run(
          "CREATE TABLE noted (id serial PRIMARY KEY, n int); CREATE INDEX by_n ON noted (n); CREATE POLICY p ON noted USING (true)",
          "SET lock_timeout = '5s'",
          "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO noted (n) SELECT count(*) FROM noted");

      ddl.run("SET lock_timeout = '5s'", "BEGIN");
      for (String subject :
          List.of(
              "TABLE noted",
              "COLUMN noted.n",
              "INDEX by_n",
              "POLICY p ON noted",
              "SEQUENCE noted_id_seq")) {
        ddl.run("COMMENT ON " + subject + " IS 'x'");
      }
      writer.run("UPDATE noted SET n = n + 1");
      ddl.run("COMMIT");
      writer.run("UPDATE noted SET n = n + 1", "COMMIT");

      assertThat(writer.rows("SELECT n, obj_description('noted'::regclass) FROM noted"))
          .containsExactly("2 x");
    }
  }

  @Test
  void ddlOnAParent_besideOpenWritersOfItsChild_waitsOnlyToChangeItsRows() throws Exception {
    try (Sql ddl = cluster.connectSql(EU);
        Sql writer = cluster.connectSql(EU)) {
      ddl.run(
          "CREATE TABLE shops (id int PRIMARY KEY, n int); CREATE TABLE sales (shop int REFERENCES shops); INSERT INTO shops VALUES (1, 0), (2, 0)",
          "SET lock_timeout = '5s'");
      writer.run("SET lock_timeout = '5s'", "BEGIN; INSERT INTO sales VALUES (1)");

      ddl.run(
          "CREATE INDEX CONCURRENTLY ON shops (n)",
          "BEGIN; CREATE UNIQUE INDEX ON shops (n, id); CREATE TABLE staff (shop int REFERENCES shops)");
      writer.run("INSERT INTO sales VALUES (2)");
      ddl.run("SAVEPOINT s; SET LOCAL lock_timeout = '50ms'");
      for (String change :
          List.of("DELETE FROM shops WHERE id = 2", "SELECT FROM shops FOR UPDATE")) {
        assertThat(ddl.state(change)).isEqualTo("55P03");
        ddl.run("ROLLBACK TO s; SET LOCAL lock_timeout = '50ms'");
      }
      ddl.run("RESET lock_timeout", "COMMIT");
      writer.run("UPDATE shops SET n = 7 WHERE id = 1", "COMMIT");

      assertThat(ddl.rows("SELECT shop FROM sales, shops WHERE shop = id AND n = 7"))
          .containsExactly("1");
    }
  }

  @Test
  void rowLock_thatWaitsForAnIndexBuild_doesNotFail() throws Exception {
    try (Sql ddl = cluster.connectSql(EU);
        Sql locker = cluster.connectSql(EU)) {
      ddl.run("CREATE TABLE seats (id int PRIMARY KEY, n int)", "INSERT INTO seats VALUES (1, 0)");
      ddl.run("BEGIN; CREATE INDEX ON seats (n)");
      locker.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      String isBlocked =
          "SELECT cardinality(pg_blocking_pids(%s))"
              .formatted(locker.rows("SELECT pg_backend_pid()").get(0));

      CompletableFuture<String> lock = locker.start("SELECT FROM seats FOR UPDATE");
      Cluster.patiently().until(() -> ddl.rows(isBlocked), List.of("1")::equals);
      ddl.run("COMMIT");

      assertThat(lock.get()).isEqualTo("00000");
      locker.run("UPDATE seats SET n = 1", "COMMIT");
    }
  }

  @Test
  void migration_besideDdlOnOtherTables_checksNoneOfItsOwnAgain() throws Exception {
    try (Sql migration = cluster.connectSql(EU);
        Sql other = cluster.connectSql(EU)) {
      migration.run("BEGIN");
      for (int table = 0; table < 20; table++) {
        migration.run("CREATE TABLE t%s (id serial PRIMARY KEY, n int UNIQUE)".formatted(table));
      }
      other.run("CREATE TABLE unrelated (id int PRIMARY KEY)");

      try (var checks = new CallCounter(Dependencies.class, "of")) {
        long before = checks.getAsLong();
        migration.run("TABLE unrelated");
        assertThat(checks.getAsLong() - before).isBetween(1L, 5L);
      }
      other.run("CREATE TABLE t7_n_key ()");

      assertThat(migration.state("COMMIT")).isEqualTo("40001");
    }
  }

  @Test
  void locality_whileRowsChangeAndParentsMove_catchesUp() throws Exception {
    try (Sql alter = cluster.connectSql(US);
        Sql slow = cluster.connectSql(EU);
        Sql other = cluster.connectSql(EU)) {
      other.run(
          "CREATE TABLE users (id int PRIMARY KEY) WITH (locality = 'by-row')",
          "CREATE TABLE posts (id serial PRIMARY KEY, author int REFERENCES users, slug int UNIQUE)",
          "INSERT INTO users VALUES (1), (2)",
          "INSERT INTO posts (author, slug) SELECT 1 + (g <= 5)::int, g FROM generate_series(1, 12000) g");
      slow.run("BEGIN", "DELETE FROM posts WHERE id = 3");

      // It has copied all rows when it waits for the slow writer.
      var state = cluster.startBlocked(alter, "ALTER TABLE posts SET (home_of = 'author')");
      other.run(
          "SET lock_timeout = '1min'",
          "UPDATE posts SET slug = -slug WHERE id <= 2; UPDATE posts SET slug = 3 + slug WHERE id <= 2",
          "INSERT INTO posts (author, slug) VALUES (2, 0)",
          "UPDATE users SET sql_home = 'us-east' WHERE id = 2");
      slow.run("COMMIT");

      assertThat(state.get()).isEqualTo("00000");
      assertThat(other.rows("SELECT slug FROM posts WHERE sql_home = 'us-east' ORDER BY id"))
          .containsExactly("2", "1", "4", "5", "0");
      assertThat(other.rows("SELECT count(*) FROM posts")).containsExactly("12000");
      assertThat(other.rows("SELECT verify_indexes('posts'), verify_foreign_keys('posts')"))
          .isEmpty();
      assertThat(other.rows("TABLE isochrone_missing_homes")).isEmpty();
    }
  }

  /** A sample takes this table for a small one, like a table whose local copy is behind. */
  @Test
  void locality_ofALargeTableWithOnePartitionKey_letsOthersWrite() throws Exception {
    try (Sql alter = cluster.connectSql(US);
        Sql slow = cluster.connectSql(EU);
        Sql other = cluster.connectSql(EU)) {
      other.run(
          "CREATE TABLE events (tenant int, id int, PRIMARY KEY (tenant, id)) WITH (partition_key = 'tenant')",
          "INSERT INTO events SELECT 1, generate_series(1, 10000)");
      slow.run("BEGIN", "DELETE FROM events WHERE tenant = 1 AND id = 1");

      var state = cluster.startBlocked(alter, "ALTER TABLE events SET (locality = 'by-row')");
      other.run("SET lock_timeout = '20s'", "INSERT INTO events VALUES (2, 1)");
      slow.run("COMMIT");

      assertThat(state.get()).isEqualTo("00000");
      assertThat(other.rows("SELECT count(*) FROM events")).containsExactly("10000");
    }
  }

  @Test
  void locality_ofAGlobalTableFromItsSecondHome_keepsEachRowOnce() throws Exception {
    try (Sql alter = cluster.connectSql(US);
        Sql slow = cluster.connectSql(EU)) {
      slow.run(
          "CREATE TABLE tags (n int) WITH (locality = 'global')",
          "INSERT INTO tags SELECT generate_series(1, 12000)");
      slow.run("BEGIN", "DELETE FROM tags WHERE n = 1", "UPDATE tags SET n = 0 WHERE n = 2");

      var state = cluster.startBlocked(alter, "ALTER TABLE tags SET (locality = 'by-row')");
      slow.run("COMMIT");

      assertThat(state.get()).isEqualTo("00000");
      assertThat(slow.rows("SELECT n FROM tags WHERE n < 4 ORDER BY n")).containsExactly("0", "3");
    }
  }

  @Test
  void split_andARestartRightAfterIt_keepThePastWithoutACopy() throws Exception {
    try (Sql sql = cluster.connectSql(EU);
        var pages = new CallCounter(HistoryPage.class, "read")) {
      sql.run("CREATE TABLE prices AS SELECT generate_series(1, 1000) id, 1 price");
      HlcTimestamp before = cluster.present();
      sql.run("UPDATE prices SET price = 2");
      long copied = pages.getAsLong();

      cluster.split(EU);
      cluster.kill(EU);
      cluster.restart(EU);

      try (Sql reader = cluster.connectSql(EU)) {
        reader.run("BEGIN AS OF SYSTEM TIME '" + before + "'");
        assertThat(reader.rows("SELECT sum(price) FROM prices")).containsExactly("1000");
      }
      assertThat(pages.getAsLong()).isEqualTo(copied);
    }
  }
}
