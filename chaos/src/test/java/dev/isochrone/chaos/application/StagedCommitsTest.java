package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.application.CommitTrap.Point;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.disk.DiskWatermarks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Staged commits on real nodes, held up before or after their decision. The tables' home is EU. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StagedCommitsTest {
  private static final String DONE = "00000";
  private static final String MIGRATION =
      """
      BEGIN;
      ALTER TABLE t ADD w int;
      UPDATE t SET w = v, v = v + 1000;
      DELETE FROM t WHERE id > 50;
      CREATE TABLE copied AS SELECT id FROM t;
      UPDATE version SET n = n + 1;
      COMMIT\
      """;

  private Cluster cluster;
  private Sql eu;
  private Sql us;
  private int schemas;
  private final List<CommitTrap> traps = new ArrayList<>();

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
    traps.forEach(CommitTrap::close);
    traps.clear();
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
              Point.APPLYING);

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
      resume();

      assertThat(all).extracting(CompletableFuture::join).containsOnly(DONE);
      assertThat(eu.rows("SELECT sum(v), max(n) FROM t, version")).containsExactly("-4649 20");
    }
  }

  @Test
  void firstNotify_whileAMigrationCommits_waits() throws Exception {
    var commit = hold(us, "CREATE TABLE other (); UPDATE t SET v = -v", Point.APPLYING);

    eu.run("SET lock_timeout = 100");
    assertThat(eu.state("NOTIFY news")).isEqualTo("55P03");
    eu.run("RESET lock_timeout");
    var notify = eu.start("NOTIFY news");
    resume();

    assertThat(List.of(commit, notify)).extracting(CompletableFuture::join).containsOnly(DONE);
  }

  @Test
  @Tag("full")
  void commits_thatWaitForEachOthersTables_endWithADeadlock() throws Exception {
    eu.run(
        "BEGIN; CREATE TABLE a (); SELECT FROM t WHERE id = 1 FOR SHARE; INSERT INTO version VALUES (2)");
    us.run("BEGIN; CREATE TABLE b (); SELECT FROM version FOR SHARE; DELETE FROM t WHERE id = 2");
    var first = hold(us, "COMMIT", Point.UPLOADING);
    var second = cluster.startBlocked(eu, "COMMIT");
    resume();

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
    var commit = hold(us, MIGRATION, Point.APPLYING);
    cluster.split(EU);
    resume();

    assertThat(commit.get()).isEqualTo(DONE);
    assertMigrated(eu);
  }

  @Test
  @Tag("full")
  void migration_gatewayDiesBeforeTheDecision_hasNoEffect() throws Exception {
    crashGateway(MIGRATION, Point.UPLOADING);

    assertNotMigrated(eu);
  }

  @Test
  @Tag("full")
  void migration_gatewayDiesAfterTheDecision_isFinished() throws Exception {
    crashGateway(MIGRATION, Point.APPLYING);

    assertMigrated(eu);
  }

  @Test
  void patch_ofTwoHomesWhoseGatewayDies_isAppliedFromItsPacks() throws Exception {
    eu.run(
        "CREATE TABLE spread (id int PRIMARY KEY, pad text) WITH (locality = 'by-row')",
        "INSERT INTO spread SELECT g, repeat('x', 100) FROM generate_series(1, 900) g");

    crashGateway(
        """
        CREATE TABLE other ();
        UPDATE spread SET sql_home = 'us-east' WHERE id % 3 = 0;
        DELETE FROM spread WHERE id % 3 = 1;
        UPDATE spread SET pad = repeat('y', 20000) WHERE id = 2\
        """,
        Point.DECIDED); // The gateway has applied no row yet.

    eu.run("UPDATE spread SET pad = pad WHERE id = 2"); // It waits for the recovery.
    assertThat(
            eu.rows(
                "SELECT sql_home, count(*), sum(length(pad)) FROM spread GROUP BY 1 ORDER BY 1"))
        .containsExactly("eu-west 300 49900", "us-east 300 30000");
  }

  @Test
  @Tag("full")
  void delete_ofAParentWhoseLockDiedWithAPatch_findsTheNewChild() throws Exception {
    eu.run("CREATE TABLE child (id int REFERENCES t)");
    var _ = hold(us, "CREATE TABLE other (); INSERT INTO child VALUES (1)", Point.APPLYING);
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
        hold(losesGateway ? eu : us, MIGRATION, isDecided ? Point.APPLYING : Point.UPLOADING);
    cluster.kill(EU);
    try (Sql heir = connect(US)) {
      cluster.run(US, "region failover eu-west --isolated", any -> {}).requireDone();
      resume();

      assertThat(commit.get()).matches(losesGateway ? "08006|57P01" : (isDecided ? DONE : "40001"));
      if (isDecided) {
        assertMigrated(heir);
      } else {
        assertNotMigrated(heir);
      }
    } finally {
      cluster.failBack(EU, US);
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
    var commit = hold(us, MIGRATION, Point.APPLYING);
    run("backup run --once --to " + backup).requireDone();

    assertThat(run("scan " + schema + ".t -c snapshot --count").output()).contains("100 rows");

    resume();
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

  @ParameterizedTest
  @ValueSource(strings = {"INCREMENT -1", "MAXVALUE 5 CYCLE"})
  void nextval_byUncommittedSettings_neverSetsTheCounterBack(String settings) throws Exception {
    eu.run("CREATE SEQUENCE s MAXVALUE 100", "SELECT nextval('s') FROM generate_series(1, 5)");

    assertThat(eu.state("ALTER SEQUENCE s " + settings + "; SELECT nextval('s')"))
        .isEqualTo("0A000");
    assertThat(eu.rows("SELECT nextval('s')")).containsExactly("6");
  }

  @Test
  @Tag("full")
  void refresh_ofALockedSource_awaitsItsCommit() throws Exception {
    eu.run(
        "CREATE MATERIALIZED VIEW m AS TABLE version",
        "BEGIN; TRUNCATE version; INSERT INTO version VALUES (2)");
    var refresh = cluster.startBlocked(us, "REFRESH MATERIALIZED VIEW m");
    eu.run("COMMIT");

    assertThat(refresh.get()).isEqualTo(DONE);
    assertThat(us.rows("TABLE m")).containsExactly("2");
  }

  @Test
  @Tag("full")
  void loneSelect_atAGatewayThatMissedAMigration_waitsForItsDefinition() throws Exception {
    eu.run("CREATE TABLE lone (id int PRIMARY KEY, v int); INSERT INTO lone VALUES (1, 1)");
    String select = "SELECT v FROM lone WHERE id = 1";
    TableSpec old = specOf("s" + schemas + ".lone");
    cluster.distort(US, directory -> with(directory, old));
    eu.run("ALTER TABLE lone DROP v, ADD v int; UPDATE lone SET v = 2");
    us.run("SET statement_timeout = 500");
    String whileBehind = us.state(select);
    cluster.distort(US, directory -> directory);
    eu.run("CREATE TABLE news ()");
    us.run("RESET statement_timeout");

    assertThat(whileBehind).isEqualTo("57014");
    assertThat(us.rows(select)).containsExactly("2");
  }

  private static Directory with(Directory all, TableSpec table) {
    var tables = new TreeMap<>(all.tables());
    tables.put(table.name(), table);
    return new Directory(
        all.version(),
        all.cluster(),
        all.regions(),
        tables,
        all.domains(),
        all.overrides(),
        all.lastTableId(),
        all.departures(),
        all.joinedLater(),
        all.copyPlan(),
        all.relocation());
  }

  @Test
  @Tag("full")
  void migration_withoutAnyAnswerToItsDecision_commits() throws Exception {
    CommitTrap trap = trap(us, Point.PUBLISHED);
    trap.loseAnswers(StepCommitRequest::hasDecide);
    var commit = trap.start(MIGRATION);
    resume();

    assertThat(commit.get()).isEqualTo(DONE);
    assertMigrated(eu);
  }

  @Test
  @Tag("full")
  void applier_thatWakesAfterATakeover_undoesNoLaterWrite() throws Exception {
    CommitTrap trap = trap(us, Point.APPLYING);
    var commit =
        trap.start("CREATE TABLE other (); INSERT INTO version VALUES (2)"); // It locks no row.
    trap.silence();
    Cluster.patiently().until(() -> eu.rows("TABLE version").contains("2"));
    eu.run("UPDATE version SET n = 3");
    resume();

    assertThat(commit.get()).isEqualTo(DONE);
    assertThat(us.rows("TABLE version")).containsExactly("3", "3");
  }

  @Test
  @Tag("full")
  void patch_ofSubjectsThatAnotherNodeFinishes_staysErasable(@TempDir Path dir) throws Exception {
    eu.run("CREATE TABLE people (id int PRIMARY KEY, name text)");
    run("subject create ann --rows s%s.people/1 --key %s"
            .formatted(schemas, WrappingKeys.createFile(dir.resolve("key"))))
        .requireDone();
    crashGateway(
        "CREATE TABLE other (); INSERT INTO people VALUES (1, 'Ann'), (2, 'Bob')", Point.DECIDED);
    eu.run("INSERT INTO people VALUES (3, 'Cy')");

    assertThat(eu.rows("SELECT name FROM people")).containsExactlyInAnyOrder("Ann", "Bob", "Cy");

    Files.delete(dir.resolve("key"));
    run("subject erase ann --yes").requireDone();

    assertThat(eu.rows("SELECT name FROM people")).containsExactlyInAnyOrder("Bob", "Cy");
  }

  @Test
  @Tag("full")
  void patches_inDomains_surviveTheirGatewaysRegionOrAreRefused(@TempDir Path dir)
      throws Exception {
    try (Cluster world = new Cluster(dir, Set.of(EU, US, new Region("asia")), 1);
        Sql gateway = world.connectSql(US);
        Sql heir = world.connectSql(EU);
        CommitTrap trap = world.trap(gateway, Point.DECIDED)) {
      world.run(EU, "residency create atlantic --regions eu-west,us-east", any -> {}).requireDone();
      world.run(US, "residency create pacific --regions asia,us-east", any -> {}).requireDone();
      gateway.run(
          "CREATE TABLE a (n int) WITH (residency = 'atlantic')",
          "CREATE TABLE p (n int) WITH (residency = 'pacific')",
          "CREATE TABLE anywhere (n int)");
      String migration = "CREATE TABLE other (); INSERT INTO a VALUES (1); INSERT INTO ";

      assertThat(gateway.state(migration + "p VALUES (2)")).isEqualTo("0A000");

      assertThat(trap.start(migration + "anywhere VALUES (2)")).isNotDone();
      world.kill(US);
      world.run(EU, "region failover us-east --isolated", any -> {}).requireDone();
      heir.run("INSERT INTO a VALUES (3)");

      assertThat(heir.rows("TABLE a UNION ALL TABLE anywhere"))
          .containsExactlyInAnyOrder("1", "2", "3");
    }
  }

  private Cluster.Result run(String command) {
    return cluster.run(EU, command, any -> {});
  }

  private LoadState loadOf(String table) throws RefusedException {
    return specOf(table).load();
  }

  private TableSpec specOf(String table) throws RefusedException {
    try (IsochroneClient client = cluster.connect(US)) {
      return client.directory().table(TableName.parse(table)).orElseThrow();
    }
  }

  @Test
  @Tag("full")
  void rename_whileAHolderIsDown_isRefusedWithoutEffect() throws Exception {
    cluster.kill(US);
    try {
      assertThatThrownBy(() -> eu.run("ALTER TABLE t RENAME v TO w"))
          .hasMessageContaining("us-east");
    } finally {
      cluster.restart(US);
    }

    assertThat(eu.state("ALTER TABLE t RENAME v TO w")).isEqualTo(DONE);
  }

  private void crashGateway(String statements, Point point) throws Exception {
    var commit = hold(us, statements, point);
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

  private CommitTrap trap(Sql sql, Point point) throws SQLException {
    CommitTrap trap = cluster.trap(sql, point);
    traps.add(trap);
    return trap;
  }

  private CompletableFuture<String> hold(Sql sql, String statements, Point point)
      throws SQLException {
    CompletableFuture<String> state = trap(sql, point).start(statements);
    assertThat(state).isNotDone();
    return state;
  }

  private void resume() {
    traps.forEach(CommitTrap::release);
  }

  private Sql connect(Region region) throws SQLException {
    Sql sql = cluster.connectSql(region);
    sql.run("SET search_path = s" + schemas);
    return sql;
  }
}
