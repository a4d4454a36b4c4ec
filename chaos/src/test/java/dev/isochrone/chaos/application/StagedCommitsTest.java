package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.disk.DiskWatermarks;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Staged commits on real nodes, held up before or after their decision. The tables' home is EU. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StagedCommitsTest {
  private static final String DONE = "00000";
  private static final String BEFORE_DECISION = "upload";
  private static final String AFTER_DECISION = "applyPatches";
  private static final String MIGRATION =
      """
      BEGIN;
      ALTER TABLE t ADD w int;
      UPDATE t SET w = v, v = v + 1000;
      DELETE FROM t WHERE id > 50;
      CREATE TABLE copied AS SELECT id FROM t;
      UPDATE version SET n = n + 1;
      COMMIT""";

  private Cluster cluster;
  private Sql eu;
  private Sql us;
  private int schemas;
  private CompletableFuture<Boolean> resume;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @BeforeEach
  void createTables() throws SQLException {
    schemas++;
    resume = new CompletableFuture<>();
    eu = connect(EU);
    us = connect(US);
    eu.run(
        "CREATE SCHEMA s"
            + schemas
            + "; CREATE TABLE t (id serial PRIMARY KEY, v int UNIQUE); CREATE TABLE version (n int)",
        "INSERT INTO t SELECT i, i FROM generate_series(1, 100) i; INSERT INTO version VALUES (1)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    cluster.onTicker(() -> {});
    resume.complete(true);
    eu.close();
    us.close();
  }

  @Test
  void patch_whileItIsApplied_letsOthersReadTheOldRows_andWaitToWrite() throws Exception {
    try (Sql early = connect(EU);
        Sql serializable = connect(US)) {
      early.run("BEGIN; INSERT INTO t VALUES (200, 200)");
      serializable.run("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (201, 201)");
      var commit =
          hold(
              us,
              "CREATE TABLE other (); UPDATE t SET v = -v; UPDATE version SET n = 2",
              AFTER_DECISION);

      assertThat(eu.rows("SELECT sum(v), max(n) FROM t, version")).containsExactly("5050 1");
      TableName patch = loadOf("s" + schemas + ".t").open().orElseThrow().hiddenName();
      run("get " + patch + " 1").requireRefused("uncommitted");
      run("scan " + patch).requireRefused("uncommitted");
      run("watch " + patch + " --until now").requireRefused("uncommitted");
      assertThat(eu.state("SET LOCAL lock_timeout = 20; INSERT INTO t VALUES (0, 0)"))
          .isEqualTo("55P03");
      eu.run("SET statement_timeout = 100");
      assertThat(eu.state("INSERT INTO t VALUES (0, 0)")).isEqualTo("57014");
      eu.run("RESET statement_timeout");
      var all =
          List.of(
              commit,
              cluster.startBlocked(early, "COMMIT"),
              cluster.startBlocked(serializable, "COMMIT"),
              cluster.startBlocked(eu, "UPDATE version SET n = n * 10"));
      resume.complete(true);

      assertThat(all).extracting(CompletableFuture::join).containsOnly(DONE);
      assertThat(eu.rows("SELECT sum(v), max(n) FROM t, version")).containsExactly("-4649 20");
    }
  }

  @Test
  @Tag("full")
  void commits_thatWaitForEachOthersTables_endWithADeadlock() throws Exception {
    eu.run(
        "BEGIN; CREATE TABLE a (); SELECT FROM t WHERE id = 1 FOR SHARE; INSERT INTO version VALUES (2)");
    us.run("BEGIN; CREATE TABLE b (); SELECT FROM version FOR SHARE; DELETE FROM t WHERE id = 2");
    var first = hold(us, "COMMIT", BEFORE_DECISION);
    var second = cluster.startBlocked(eu, "COMMIT");
    resume.complete(true);

    assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder(DONE, "40P01");
  }

  @Test
  void commit_serializableReadHasChanged_hasNoEffect() throws Exception {
    us.run(
        "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE version; CREATE TABLE other (); DELETE FROM t");
    eu.run("INSERT INTO version VALUES (2)");

    assertThat(us.state("COMMIT")).isEqualTo("40001");
    assertThat(eu.rows("SELECT count(*), to_regclass('other') FROM t")).containsExactly("100 null");
  }

  @Test
  @Tag("full")
  void commit_afterADeletedParentsKeyIsDropped_allowsItsOrphan() throws Exception {
    eu.run(
        "CREATE TABLE child (id int CONSTRAINT up REFERENCES t, other int REFERENCES t)",
        "DELETE FROM t WHERE id = 1; ALTER TABLE child DROP CONSTRAINT up; INSERT INTO child VALUES (1)");

    assertThat(us.rows("TABLE child")).containsExactly("1 null");
  }

  @Test
  @Tag("full")
  void commit_ofItsLockedSource_isAwaitedByCreateTableAs() throws Exception {
    eu.run("BEGIN; TRUNCATE version; INSERT INTO version VALUES (2)");
    var copy = cluster.startBlocked(us, "CREATE TABLE copied AS TABLE version");
    eu.run("COMMIT");

    assertThat(copy.get()).isEqualTo(DONE);
    assertThat(us.rows("TABLE copied")).containsExactly("2");
  }

  @Test
  @Tag("full")
  void patch_withoutRoomToApplyIt_isRefused(@TempDir Path dir) throws Exception {
    // The disk takes writes, but has no room to promise.
    var disk = new DiskWatermarks(0.0001, 1, 0.0001, Optional.empty());
    try (Cluster tight =
            new Cluster(dir, Set.of(EU), 1, node -> node.with(draft -> draft.disk = disk));
        Sql sql = tight.connectSql(EU)) {
      sql.run("CREATE TABLE t AS SELECT generate_series(1, 100) id");

      assertThat(sql.state("ALTER TABLE t ADD w text; UPDATE t SET w = repeat('x', 20000)"))
          .startsWith("53");
      assertThat(sql.rows("DELETE FROM t WHERE id = 1 RETURNING *")).containsExactly("1");
    }
  }

  @Test
  @Tag("full")
  void migration_throughASplit_commits() throws Exception {
    var commit = hold(us, MIGRATION, AFTER_DECISION);
    cluster.split(EU);
    resume.complete(true);

    assertThat(commit.get()).isEqualTo(DONE);
    assertMigrated(eu);
  }

  @Test
  @Tag("full")
  void migration_gatewayDiesBeforeTheDecision_hasNoEffect() throws Exception {
    crashGateway(MIGRATION, BEFORE_DECISION);

    assertNotMigrated(eu);
  }

  @Test
  @Tag("full")
  void migration_gatewayDiesAfterTheDecision_isFinished() throws Exception {
    crashGateway(MIGRATION, AFTER_DECISION);

    assertMigrated(eu);
  }

  @Test
  @Tag("full")
  void delete_ofAParentWhoseLockDiedWithAPatch_findsTheNewChild() throws Exception {
    eu.run("CREATE TABLE child (id int REFERENCES t)");
    var unused = hold(us, "CREATE TABLE other (); INSERT INTO child VALUES (1)", AFTER_DECISION);
    var delete = cluster.startBlocked(eu, "DELETE FROM t WHERE id = 1");
    cluster.kill(US);
    cluster.restart(US);

    assertThat(delete.get()).isEqualTo("23503");
  }

  @ParameterizedTest
  @Tag("full")
  @CsvSource({"false, false", "true, false", "true, true"})
  void migration_throughAFailoverOfItsHome_followsTheDecision(
      boolean isDecided, boolean losesGateway) throws Exception {
    var commit =
        hold(losesGateway ? eu : us, MIGRATION, isDecided ? AFTER_DECISION : BEFORE_DECISION);
    cluster.kill(EU);
    try (Sql heir = connect(US)) {
      cluster.run(US, "region failover eu-west --isolated", any -> {}).requireDone();
      resume.complete(true);

      assertThat(commit.get()).matches(losesGateway ? "08006|57P01" : (isDecided ? DONE : "40001"));
      if (isDecided) {
        assertMigrated(heir);
      } else {
        assertNotMigrated(heir);
      }
    } finally {
      failBack();
    }
  }

  @Test
  @Tag("full")
  void migration_isWholeOrAbsent_inSnapshotsViewsAndRestores(@TempDir Path dir) throws Exception {
    String backup = dir.resolve("backup") + " --key " + WrappingKeys.createFile(dir.resolve("key"));
    String schema = "s" + schemas;
    eu.run(
        "CREATE MATERIALIZED VIEW total WITH (refresh = 'continuous') AS SELECT sum(n) FROM version");
    run("backup run --once --to " + backup).requireDone();
    var commit = hold(us, MIGRATION, AFTER_DECISION);
    run("backup run --once --to " + backup).requireDone();

    assertThat(run("scan " + schema + ".t -c snapshot --count").output()).contains("100 rows");

    resume.complete(true);
    assertThat(commit.get()).isEqualTo(DONE);
    Cluster.eagerly().until(() -> eu.rows("TABLE total").contains("2"));
    run("backup run --once --to " + backup).requireDone();

    HlcTimestamp published = loadOf(schema + ".copied").loadedAt();
    String restore =
        "restore --from %s --table %s.t --table %2$s.version --at ".formatted(backup, schema);
    eu.run("DROP TABLE t, version, copied CASCADE");
    run(restore + new HlcTimestamp(published.packed() - 1)).requireDone();
    assertNotMigrated(eu);
    eu.run("DROP TABLE t, version");
    run(restore + published + " --table " + schema + ".copied").requireDone();
    assertMigrated(eu);
  }

  private Cluster.Result run(String command) {
    return cluster.run(EU, command, any -> {});
  }

  private LoadState loadOf(String table) throws RefusedException {
    try (IsochroneClient client = cluster.connect(US)) {
      return client.directory().table(TableName.parse(table)).orElseThrow().load();
    }
  }

  private void failBack() throws Exception {
    cluster.restart(EU);
    try (IsochroneClient client = cluster.connect(US)) {
      Cluster.patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
    }
    cluster.run(US, "region failback eu-west", any -> {}).requireDone();
  }

  private void crashGateway(String statements, String step) throws Exception {
    var commit = hold(us, statements, step);
    cluster.kill(US);
    assertThat(commit.get()).isNotEqualTo(DONE);
    cluster.restart(US);
  }

  private static void assertMigrated(Sql sql) throws SQLException {
    assertThat(sql.rows("UPDATE version SET n = n RETURNING n")).containsExactly("2");
    assertThat(sql.rows("SELECT count(*), sum(v), sum(w) FROM t FULL JOIN copied USING (id)"))
        .containsExactly("50 51275 1275");
    assertThat(sql.state("INSERT INTO t VALUES (0, 1001)")).isEqualTo("23505");
    assertThat(sql.state("INSERT INTO t VALUES (100, 1)")).isEqualTo(DONE);
  }

  private static void assertNotMigrated(Sql sql) throws SQLException {
    assertThat(sql.rows("UPDATE version SET n = n RETURNING n")).containsExactly("1");
    assertThat(sql.rows("DELETE FROM t WHERE v = 100 RETURNING *, to_regclass('copied')"))
        .containsExactly("100 100 null");
  }

  /**
   * Starts a commit, and holds its thread in a method of NodeCommit, before its last table's rows.
   */
  private CompletableFuture<String> hold(Sql sql, String statements, String step) {
    AtomicBoolean isHeld = new AtomicBoolean();
    // The thread of a killed node may still try to apply its patch.
    Set<Thread> uploaders = ConcurrentHashMap.newKeySet();
    cluster.onTicker(
        () -> {
          List<String> methods = isHeld.get() ? List.of() : methodsOfCommit();
          if (methods.contains(BEFORE_DECISION)) {
            uploaders.add(Thread.currentThread());
          }
          if (methods.containsAll(List.of(step, "finish"))
              && uploaders.contains(Thread.currentThread())) {
            isHeld.set(true);
            resume.join();
          }
        });
    CompletableFuture<String> state = sql.start(statements);
    Cluster.eagerly().until(() -> isHeld.get() || state.isDone());
    assertThat(state).isNotDone();
    return state;
  }

  private static List<String> methodsOfCommit() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .limit(16)
                    .filter(frame -> frame.getClassName().endsWith(".NodeCommit"))
                    .map(StackWalker.StackFrame::getMethodName)
                    .toList());
  }

  private Sql connect(Region region) throws SQLException {
    Sql sql = cluster.connectSql(region);
    sql.run("SET search_path = s" + schemas);
    return sql;
  }
}
