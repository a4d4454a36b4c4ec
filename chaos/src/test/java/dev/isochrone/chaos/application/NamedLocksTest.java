package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Table and advisory locks between two gateways. Only {@code a} is connected to their home. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamedLocksTest {
  private static final String DONE = "00000";
  private static final String BUSY = "55P03";

  private Cluster cluster;
  private Sql a;
  private Sql b;
  private Sql c;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU, Cluster.US));
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run(
          "CREATE TABLE t (id int PRIMARY KEY)",
          "CREATE TABLE child (id int REFERENCES t ON DELETE CASCADE)");
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws SQLException {
    a = cluster.connectSql(Cluster.EU);
    b = cluster.connectSql(Cluster.US);
    c = cluster.connectSql(Cluster.US);
    a.run("TRUNCATE t, child", "INSERT INTO t VALUES (1)", "SELECT pg_advisory_xact_lock(1)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    for (Sql sql : List.of(a, b, c)) {
      sql.close();
    }
  }

  @Test
  @Tag("full")
  void lock_eachPairOfModes_conflictsAsInPostgres() throws SQLException {
    List<String> free = new ArrayList<>();
    for (LockMode held : LockMode.values()) {
      a.run(lock(held));
      StringBuilder row = new StringBuilder();
      for (LockMode wanted : LockMode.values()) {
        row.append(b.state(lock(wanted) + " NOWAIT").equals(DONE) ? '+' : ' ');
        b.run("ROLLBACK");
      }
      a.run("COMMIT");
      free.add(row.toString().stripTrailing());
    }
    assertThat(free).containsExactly("+++++++", "++++++", "++++", "+++", "++  +", "++", "+", "");
  }

  private static String lock(LockMode mode) {
    return "BEGIN; LOCK t IN " + mode.name().replace('_', ' ') + " MODE";
  }

  @Test
  void statements_besideAnExclusiveLock_onlyRead() throws SQLException {
    a.run(lock(LockMode.EXCLUSIVE));
    b.run("SET lock_timeout = 1", "TABLE t");
    assertThat(
            List.of(
                "SELECT FROM t FOR SHARE",
                "DELETE FROM t WHERE false",
                "INSERT INTO child VALUES (1)",
                "COPY t FROM STDIN",
                "ALTER TABLE t ADD x int"))
        .extracting(b::state)
        .containsOnly(BUSY);
    a.run("COMMIT; BEGIN; LOCK child IN SHARE MODE");
    assertThat(b.state("DELETE FROM t")).isEqualTo(BUSY);
  }

  @Test
  void truncate_waitsForAWriter_andLaterStatementsQueueBehindIt() throws Exception {
    b.run("BEGIN; INSERT INTO t VALUES (2)");
    var truncate = blocked(a, "TRUNCATE t CASCADE; INSERT INTO t VALUES (10)");
    var copy = blocked(c, "INSERT INTO t SELECT id + 100 FROM t");
    b.run("LOCK t IN SHARE MODE", "COMMIT");
    assertThat(List.of(truncate.get(), copy.get())).containsOnly(DONE);
    assertThat(b.rows("TABLE t")).containsExactlyInAnyOrder("10", "110");
  }

  @Test
  void cycle_throughTheOrderOfAQueue_failsNobody() throws Exception {
    a.run("BEGIN; TABLE t");
    c.run("BEGIN; SELECT pg_advisory_xact_lock(1)");
    var strong = blocked(b, "BEGIN; LOCK t; COMMIT");
    var queued = blocked(c, "TABLE t; COMMIT");
    a.run("SELECT pg_advisory_xact_lock(1); COMMIT");
    assertThat(List.of(strong.get(), queued.get())).containsOnly(DONE);
  }

  @Test
  void cycle_overARowATableAndAnAdvisoryLock_failsTheYoungest() throws Exception {
    a.run("SELECT pg_advisory_lock(1)", "BEGIN; TABLE t");
    b.run("BEGIN; SELECT FROM t FOR UPDATE");
    c.run("BEGIN; LOCK child");
    var forRow = blocked(a, "SELECT FROM t FOR UPDATE");
    var forTable = blocked(b, "TABLE child; COMMIT");
    assertThat(c.state("SELECT pg_advisory_lock(1)")).isEqualTo("40P01");
    assertThat(List.of(forRow.get(), forTable.get())).containsOnly(DONE);
  }

  @Test
  void error_freesTheTransactionsLocksAfterTheSavepoint() throws SQLException {
    b.run(
        "BEGIN READ ONLY; SELECT pg_advisory_xact_lock(11); SAVEPOINT s",
        "LOCK t",
        "SELECT pg_advisory_xact_lock(11), pg_advisory_xact_lock(12), pg_advisory_lock(13)");
    assertThat(b.state("SELECT 1 / 0")).isEqualTo("22012");
    String free = "SELECT k FROM t, generate_series(11, 13) k WHERE pg_try_advisory_xact_lock(k)";
    assertThat(a.rows(free)).containsExactly("12");
    b.run("ROLLBACK TO s; LOCK t; ROLLBACK TO s");
    assertThat(a.rows(free)).containsExactly("12");
    b.run("COMMIT", "DISCARD ALL");
    assertThat(a.rows(free)).hasSize(3);
  }

  @Test
  void wait_endsByACancel_orWhenTheHolderDisconnects() throws Exception {
    b.run("SELECT pg_advisory_lock_shared(1)");
    var cancelled = blocked(a, "SELECT pg_advisory_lock(1)");
    assertThat(c.rows("SELECT pg_try_advisory_xact_lock_shared(1), pg_try_advisory_lock(0, 1)"))
        .containsExactly("f t");
    assertThat(c.rows("SELECT mode, granted FROM pg_locks WHERE objid = 1 AND objsubid = 1"))
        .containsExactlyInAnyOrder("ShareLock t", "ExclusiveLock f");
    c.run("SELECT pg_cancel_backend(pid) FROM pg_locks WHERE NOT granted");
    assertThat(cancelled.get()).isEqualTo("57014");
    c.run("SELECT pg_advisory_xact_lock_shared(1)");
    var next = blocked(a, "SELECT pg_advisory_lock(1)");
    b.close();
    assertThat(next.get()).isEqualTo(DONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "serializable"})
  void repeat_ofAStatementOrRequest_takesASessionLockOnce(String isolation) throws Exception {
    a.run("BEGIN; UPDATE t SET id = 2");
    b.run("SET default_transaction_isolation = '" + isolation + "'");
    var repeated = blocked(b, "DELETE FROM t WHERE (SELECT pg_try_advisory_lock(1))");
    a.run("COMMIT");
    assertThat(repeated.get()).isEqualTo(DONE);
    assertThat(b.rows("SELECT pg_advisory_unlock(1), pg_advisory_unlock(1), count(*) FROM t"))
        .containsExactly("t f 0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT pg_advisory_xact_lock(1)", "LOCK t IN EXCLUSIVE MODE"})
  @Tag("full")
  void holders_takeTurns_andEachSeesTheLastOnesRow(String lock) throws SQLException {
    String turns =
        ("BEGIN; " + lock + "; INSERT INTO t SELECT max(id) + 1 FROM t; COMMIT;").repeat(10);
    assertThat(List.of(a.start(turns), b.start(turns), c.start(turns)))
        .extracting(CompletableFuture::join)
        .containsOnly(DONE);
    assertThat(a.rows("SELECT max(id) FROM t")).containsExactly("31");
  }

  @Test
  void delete_byKey_waitsOnlyForACommittedRowThatItWants() throws SQLException {
    a.run("BEGIN; SELECT FROM t FOR UPDATE; INSERT INTO t VALUES (2)");
    b.run("SET lock_timeout = 1");

    assertThat(List.of("id = 2", "id = 1 AND id % 2 = 0", "id = 1"))
        .extracting(where -> b.state("DELETE FROM t WHERE " + where))
        .containsExactly(DONE, DONE, BUSY);
  }

  @Test
  void grpcWriter_holdsTheTable_andWaitsForIt() throws Exception {
    try (IsochroneClient client = cluster.connect(Cluster.US);
        Transaction writer = client.begin()) {
      writer.put(client.table("t"), KeyForm.of(2), Document.EMPTY);
      writer.flush();
      var strong = blocked(a, lock(LockMode.SHARE));
      var _ = writer.commit();
      assertThat(strong.get()).isEqualTo(DONE);
      var put = new FutureTask<>(() -> client.table("t").put("3", Document.EMPTY));
      new Thread(put).start();
      assertThatThrownBy(() -> put.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThat(a.rows("TABLE t")).containsExactlyInAnyOrder("1", "2");
      a.run("COMMIT");
      assertThat(put.get()).isNotNull();
    }
  }

  @Test
  void holder_isPassedByAWrite_losesItsConnection_andTheWriteStays() throws SQLException {
    a.run("CREATE TABLE passed (id int PRIMARY KEY)", "INSERT INTO passed VALUES (1)");
    String undrop = "table undrop passed --as-of " + cluster.present();
    a.run("DELETE FROM passed", "BEGIN; LOCK passed; INSERT INTO t SELECT id + 1 FROM passed");
    cluster.run(Cluster.EU, undrop, any -> {}).requireDone();
    a.run("TRUNCATE passed");

    assertThat(a.state("COMMIT")).isEqualTo("57P01");
    assertThat(a.connection().isValid(60)).isFalse();
    assertThat(b.rows("TABLE passed")).containsExactly("1");
  }

  @Test
  void holder_ofAContinuousView_commits_andTheViewCatchesUp() throws SQLException {
    String view = "CREATE MATERIALIZED VIEW %s WITH (refresh = 'continuous') AS TABLE counted";
    a.run(
        "CREATE TABLE counted (id serial PRIMARY KEY)",
        view.formatted("locked"),
        view.formatted("free"));
    b.run("BEGIN; ALTER MATERIALIZED VIEW locked RENAME TO renamed");
    for (int rows = 1; rows <= 3; rows++) {
      a.run("INSERT INTO counted DEFAULT VALUES");
      Cluster.eagerly().until(() -> a.rows("TABLE free").size(), Predicate.isEqual(rows));
    }

    assertThat(b.state("COMMIT")).isEqualTo(DONE);
    Cluster.eagerly().until(() -> a.rows("TABLE renamed").size() == 3);
    a.run("DROP TABLE counted CASCADE");
  }

  @Test
  void refresh_ofALockedView_waitsForTheHolder() throws Exception {
    a.run("CREATE MATERIALIZED VIEW kept AS TABLE t");
    b.run("BEGIN; ALTER MATERIALIZED VIEW kept RENAME id TO number");
    var refresh = blocked(a, "INSERT INTO t VALUES (2); REFRESH MATERIALIZED VIEW kept");

    assertThat(List.of(b.state("COMMIT"), refresh.get())).containsOnly(DONE);
    a.run("REFRESH MATERIALIZED VIEW kept");
    assertThat(a.rows("SELECT sum(number) FROM kept")).containsExactly("3");
    a.run("DROP MATERIALIZED VIEW kept");
  }

  @Test
  @Tag("full")
  void holder_throughExpiryASplitAndItsOwnDdl_commits() throws Exception {
    a.run(
        "CREATE TABLE brief (id int PRIMARY KEY)",
        "CREATE TABLE kept (id serial PRIMARY KEY, n int)",
        "CREATE TABLE gone (id int)",
        "INSERT INTO kept (n) SELECT generate_series(1, 50)");
    cluster.run(Cluster.EU, "table alter brief --ttl 3s", any -> {}).requireDone();
    a.run("INSERT INTO brief VALUES (1)", "BEGIN; LOCK brief, kept, gone");

    cluster.split(Cluster.EU);
    a.run(
        "CREATE UNIQUE INDEX ON kept (n)", "ALTER TABLE kept ALTER n TYPE text", "DROP TABLE gone");

    assertThat(a.state("INSERT INTO kept (n) VALUES ('x'); COMMIT")).isEqualTo(DONE);
    Cluster.patiently().until(() -> a.rows("TABLE brief").isEmpty());
  }

  @Test
  @Tag("full")
  void writer_couldNotVisitTheHome_failsToCommitOnce() throws Exception {
    a.run("CREATE TABLE far (id int PRIMARY KEY)");
    cluster.kill(Cluster.EU);
    b.run("BEGIN; LOCK far IN ROW EXCLUSIVE MODE");
    cluster.restart(Cluster.EU);
    b.run("INSERT INTO far VALUES (1)");

    assertThat(b.state("COMMIT")).isEqualTo("40001");
    b.run("BEGIN; INSERT INTO far VALUES (1); COMMIT");
  }

  @Test
  void holder_wakesFromAPause_losesItsConnectionAndItsWrites() throws SQLException {
    b.run("SELECT pg_advisory_lock(1)", "BEGIN; INSERT INTO t VALUES (2)");
    cluster.pause(Duration.ofSeconds(13));
    a.run("SELECT pg_advisory_lock(1)");
    assertThat(b.state("COMMIT")).isNotEqualTo(DONE);
    assertThat(b.connection().isValid(60)).isFalse();
    assertThat(a.rows("TABLE t")).containsExactly("1");
  }

  @Test
  @Tag("full")
  void gateway_isKilled_holdsNoLockUp_andObeysAfterItsRestart() throws Exception {
    b.run("BEGIN; INSERT INTO t VALUES (2); SELECT pg_advisory_lock(1)");
    cluster.kill(Cluster.US);
    a.run(lock(LockMode.SHARE), "SELECT pg_advisory_lock(1)");
    cluster.restart(Cluster.US);
    try (Sql again = cluster.connectSql(Cluster.US)) {
      assertThat(again.state("SET lock_timeout = 1; INSERT INTO t VALUES (3)")).isEqualTo(BUSY);
      a.run("COMMIT");
      again.run("INSERT INTO t VALUES (3)");
    }
  }

  @Test
  @Tag("full")
  void update_ofAKeyRunsAgain_waitsWithoutTheRowsOfItsFirstAttempt() throws Exception {
    a.run(
        "CREATE TABLE p (id int PRIMARY KEY, u int UNIQUE, n int)",
        "INSERT INTO p VALUES (1, 1), (2, 2)");
    a.run("BEGIN; SELECT FROM p WHERE id = 1 FOR KEY SHARE");
    b.run("BEGIN; UPDATE p SET id = 3 WHERE id = 2");
    String holder = a.rows("SELECT pg_backend_pid()").get(0);
    String blockers =
        "SELECT unnest(pg_blocking_pids(%s))".formatted(c.rows("SELECT pg_backend_pid()").get(0));
    CompletableFuture<String> update = blocked(c, "BEGIN; UPDATE p SET u = -u; COMMIT");
    b.run("COMMIT");
    Cluster.patiently().until(() -> b.rows(blockers).contains(holder));

    assertThat(a.state("UPDATE p SET n = 1 WHERE id = 1; COMMIT")).isEqualTo(DONE);
    assertThat(update.get()).isEqualTo(DONE);
  }

  @Test
  @Tag("full")
  void rowLocks_ofAnotherRegionsGateway_outlastASplit() throws Exception {
    a.run("INSERT INTO t SELECT generate_series(2, 100)");
    b.run("BEGIN; DELETE FROM t WHERE id > 1");

    try (IsochroneClient client = cluster.connect(Cluster.EU)) {
      PartitionSplit split = client.partitions().split(Cluster.EU, 1);
      Cluster.patiently().until(() -> client.partitions().hasEnded(Cluster.EU, split));
    }

    assertThat(a.rows("SELECT id FROM t FOR KEY SHARE SKIP LOCKED")).containsExactly("1");
    b.run("COMMIT");
    assertThat(a.rows("TABLE t")).containsExactly("1");
  }

  @Test
  @Tag("full")
  void lock_ofARenamedTable_followsTheTableAndNotItsName() throws SQLException {
    a.run(
        "CREATE TABLE first (id int)",
        "BEGIN; LOCK first; ALTER TABLE first RENAME TO second; COMMIT",
        "BEGIN; LOCK second");
    b.run("CREATE TABLE first (id int)", "SET lock_timeout = 1", "INSERT INTO first VALUES (1)");
    assertThat(b.state("INSERT INTO second VALUES (1)")).isEqualTo(BUSY);
    a.run("COMMIT");
    b.run("INSERT INTO second VALUES (1)");
  }

  @Test
  @Tag("full")
  void truncate_thatReplacesALargeTable_losesNoLaterInsert() throws Exception {
    a.run(
        "CREATE TABLE large (id int PRIMARY KEY)",
        "INSERT INTO large SELECT generate_series(1, 50001)");
    b.run("BEGIN; INSERT INTO large VALUES (-1)");
    var truncate = blocked(a, "BEGIN; TRUNCATE large");
    var queued = blocked(c, "BEGIN; INSERT INTO large VALUES (-2); COMMIT");
    b.run("COMMIT");
    assertThat(truncate.get()).isEqualTo(DONE);
    var late = blocked(b, "INSERT INTO large VALUES (-3)");
    a.run("COMMIT");
    assertThat(List.of(queued.get(), late.get())).containsOnly(DONE);
    assertThat(a.rows("TABLE large")).containsExactlyInAnyOrder("-2", "-3");
  }

  /** Starts statements, and returns once they wait for a lock. */
  private CompletableFuture<String> blocked(Sql sql, String statements) throws SQLException {
    return cluster.startBlocked(sql, statements);
  }
}
