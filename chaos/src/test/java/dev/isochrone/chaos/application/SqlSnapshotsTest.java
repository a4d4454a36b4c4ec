package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Placement;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Statements that run again, and snapshots that last. Europe has two logs. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlSnapshotsTest {
  private static final String EXPORT = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";

  private Cluster cluster;
  private IsochroneClient client;
  private Sql one;
  private Sql other;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    client = cluster.connect(EU);
    split(1);
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "CREATE TABLE t (id int PRIMARY KEY, n int)",
          "CREATE TABLE spread (region text, id int, n int, PRIMARY KEY (region, id)) WITH (home_column = 'region')",
          "INSERT INTO spread VALUES ('us-east', 1, 0)");
    }
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void connect() throws SQLException {
    one = cluster.connectSql(EU);
    other = cluster.connectSql(EU);
    one.run("DELETE FROM t; INSERT INTO t SELECT generate_series(1, 40), 0");
  }

  @AfterEach
  void disconnect() throws SQLException {
    one.close();
    other.close();
  }

  @Test
  void select_afterManyDeletions_readsTheirTombstonesOnlyOnce() throws Exception {
    one.run(
        "CREATE TABLE job (id int PRIMARY KEY, state int)",
        "CREATE INDEX ON job (state, id)",
        "INSERT INTO job SELECT generate_series(1, 2000), 0",
        "DELETE FROM job WHERE id NOT BETWEEN 1001 AND 1010");
    long before = cluster.tombstonesRead(EU);
    assertThat(pollJobs()).containsExactly("1001", "1001", "1010", "10");
    long learned = cluster.tombstonesRead(EU);
    assertThat(learned - before).isGreaterThan(2_000);

    one.run("INSERT INTO job VALUES (500, 0), (1500, 0)");
    assertThat(pollJobs()).containsExactly("500", "500", "1500", "12");
    other.run(EXPORT, "TABLE t");
    one.run("BEGIN ISOLATION LEVEL SERIALIZABLE", "DELETE FROM job WHERE id % 500 = 0", "COMMIT");
    assertThat(pollJobs()).containsExactly("1001", "1001", "1010", "10");

    assertThat(cluster.tombstonesRead(EU) - learned).isLessThan(400);
    assertThat(other.rows("SELECT count(*) FROM job")).containsExactly("12");
  }

  private List<String> pollJobs() throws SQLException {
    List<String> answers = new ArrayList<>();
    answers.addAll(one.rows("SELECT id FROM job WHERE state = 0 ORDER BY id LIMIT 1"));
    answers.addAll(one.rows("SELECT id FROM job ORDER BY id LIMIT 1"));
    answers.addAll(one.rows("SELECT max(id) FROM job"));
    answers.addAll(one.rows("SELECT count(*) FROM job"));
    return answers;
  }

  @Test
  void select_indexIsNewerThanTheSnapshot_keepsTheSnapshot() throws Exception {
    one.run(
        "CREATE TABLE late (id int PRIMARY KEY, n int)",
        "INSERT INTO late SELECT i, i FROM generate_series(1, 500) i");
    other.run(EXPORT, "TABLE late");

    one.run("UPDATE late SET n = 0 WHERE id = 7", "CREATE UNIQUE INDEX ON late (n)");

    assertThat(other.rows("SELECT id FROM late WHERE n = 7")).containsExactly("7");
    assertThat(other.rows("SELECT id FROM late ORDER BY n LIMIT 1")).containsExactly("1");
  }

  @Test
  void get_asOfBeforeARewrite_hasTheOldColumnsUntilAnErasure() throws Exception {
    one.run(
        "CREATE TABLE aged (id int PRIMARY KEY, n int)",
        "INSERT INTO aged VALUES (1, 5)",
        "ALTER TABLE aged RENAME n TO age");
    String then = " --as-of " + cluster.present();

    one.run("ALTER TABLE aged ALTER age TYPE text USING 'old'", "ALTER TABLE aged DROP age");

    assertThat(run("get aged 1" + then).output()).contains("\"age\":5");
    assertThat(run("scan aged" + then).output()).contains("\"age\":5");
    run("erase aged 1 --yes").requireDone();
    assertThat(run("get aged 1" + then).output()).contains("HISTORY_GONE");
  }

  @Test
  @Tag("full")
  void rewrite_ofATableWithAMovedHome_leavesItsRowsThere() throws Exception {
    one.run(
        "CREATE TABLE retyped_away (id int PRIMARY KEY, n int)",
        "INSERT INTO retyped_away VALUES (1, 5)");
    run("home move retyped_away --from eu-west --to us-east").requireDone();

    one.run("ALTER TABLE retyped_away ALTER n TYPE text USING n + 1");

    ReadAnswer row = client.table("retyped_away").get("1");
    assertThat(row.header().served().region()).isEqualTo(US);
    assertThat(row.document().orElseThrow().getString("n")).isEqualTo("6");
  }

  @Test
  void feed_acrossRewrites_mirrorsTheTable() throws Exception {
    one.run(
        "CREATE TABLE fed (a int, b int, was int, PRIMARY KEY (a, b))",
        "ALTER TABLE fed RENAME was TO n");
    HlcTimestamp start = cluster.present();
    var early =
        new FeedMirror(client.table("fed"), FeedScope.ALL.with(FeedOrder.TRANSACTION), start);
    one.run(
        "INSERT INTO fed SELECT i / 10, i, i FROM generate_series(0, 39) i",
        "BEGIN; ALTER TABLE fed ALTER n TYPE text; DELETE FROM fed WHERE b < 2; INSERT INTO fed VALUES (9, 9, 'new'); COMMIT",
        "UPDATE fed SET n = 'x' WHERE b = 11",
        "ALTER TABLE fed ALTER n TYPE text USING upper(n)",
        "DELETE FROM fed WHERE b = 12");
    HlcTimestamp end = cluster.present();

    assertThat(early.advanceTo(end)).isEqualTo(40 + 41 + 1 + 2 + 1);
    String rows = "SELECT a || '/' || b, n FROM fed";
    assertThat(early.rows("n")).hasSameElementsAs(one.rows(rows));
    var late = new FeedMirror(client.table("fed"), FeedScope.ALL.withPrefix(Key.of(1L)), start);
    assertThat(late.advanceTo(end)).isEqualTo(10 + 10 + 1 + 1 + 1);
    assertThat(late.rows("n")).hasSameElementsAs(one.rows(rows + " WHERE a = 1"));
  }

  @Test
  @Tag("full")
  void rewrite_ofATableWithMovedKeysAndValues_keepsThemAndItsFeedAndView(@TempDir Path dir)
      throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("spans.yaml"),
            """
            spans:
              key: [{name: a, type: int64}]
              columns: [{name: n, type: int64}]
              locality: regional-by-row
              home: {by-range: {column: a, spans: [{to: 9000, region: eu-west}]}}
            """);
    run("table create -f " + file).requireDone();
    run("table alter spans --transactional").requireDone();
    var mirror = new FeedMirror(client.table("spans"), FeedScope.ALL, cluster.present());
    run("home move spans 1 --to us-east").requireDone();
    run("home move spans --key 2 --to us-east").requireDone();
    one.run(
        "INSERT INTO spans VALUES (1, 1), (2, 2), (3, 3)",
        "CREATE MATERIALIZED VIEW counted WITH (refresh = 'continuous') AS SELECT count(*) FROM spans");

    assertThat(
            one.warnings(
                "BEGIN; ALTER TABLE spans ALTER n TYPE text; TRUNCATE spans; INSERT INTO spans VALUES (1, 'a'); COMMIT"))
        .isEmpty();
    one.run("INSERT INTO spans VALUES (2, 'b')");

    for (String key : List.of("1", "2", "3")) {
      assertThat(client.table("spans").get(key).header().home().region())
          .isEqualTo(key.equals("3") ? EU : US);
    }
    assertThat(mirror.advanceTo(cluster.present())).isEqualTo(7);
    assertThat(mirror.rows("n")).containsExactlyInAnyOrder("1 a", "2 b");
    Cluster.patiently().until(() -> one.rows("TABLE counted").equals(List.of("2")));

    run("home move spans --key 4 --to us-east").requireDone();
    assertThat(one.warnings("ALTER TABLE spans ALTER n TYPE text USING n || '!'"))
        .singleElement()
        .asString()
        .contains("loses moved homes");
    assertThatThrownBy(() -> mirror.advanceTo(cluster.present()))
        .hasMessageContaining("can't follow");
  }

  @Test
  void block_ofATableWithIndexes_isOneTransactionUnlessARowIsRefusedOrLocked() throws Exception {
    one.run(
        "CREATE TABLE filled (id int PRIMARY KEY, n int UNIQUE)",
        "INSERT INTO filled VALUES (1, 0)");

    assertThat(
            putBlock(1, 2, 3).stream().map(answer -> answer.join().header().version()).distinct())
        .hasSize(1);

    other.run("BEGIN", "SELECT FROM filled WHERE id = 1 FOR UPDATE");
    List<CompletableFuture<WriteAnswer>> beside = putBlock(0, 5);
    assertThat(beside.get(1).join().header().version()).isPresent();
    other.run("COMMIT");
    assertThat(beside.get(0).join().header().version()).isPresent();

    List<CompletableFuture<WriteAnswer>> mixed = putBlock(3, 6);
    assertThatThrownBy(mixed.get(0)::join).hasMessageContaining("23505");
    assertThat(mixed.get(1).join().header().version()).isPresent();
    assertThat(one.rows("SELECT id FROM filled WHERE n IN (0, 3, 6) ORDER BY n"))
        .containsExactly("1", "3", "2");
  }

  private List<CompletableFuture<WriteAnswer>> putBlock(int... values) throws RefusedException {
    List<RowWrite> rows =
        IntStream.range(0, values.length)
            .mapToObj(i -> RowWrite.put(KeyForm.of(i + 1), Document.of(Map.of("n", values[i]))))
            .toList();
    return client.table("filled").toBlocks(rows).stream()
        .flatMap(block -> block.send().values().stream())
        .toList();
  }

  private Cluster.Result run(String command) {
    return cluster.run(EU, command, any -> {});
  }

  @Test
  void commit_rowAppearedInSkippedRange_conflicts() throws Exception {
    one.run("INSERT INTO t SELECT generate_series(41, 200), 0", "DELETE FROM t", "TABLE t");
    one.run("BEGIN ISOLATION LEVEL SERIALIZABLE", "TABLE t", "INSERT INTO t VALUES (1, 0)");
    other.run("INSERT INTO t VALUES (100, 0)");

    assertThat(one.state("COMMIT")).isEqualTo("40001");
  }

  @Test
  void update_keyChangesDuringItsWait_runsAgainAndKeepsEarlierWrites() throws Exception {
    one.run("BEGIN", "INSERT INTO t VALUES (41, 100)");
    other.run("BEGIN", "UPDATE t SET id = 99 WHERE id = 7");

    assertThat(acrossCommit("UPDATE t SET n = n + 1 RETURNING id")).hasSize(41).contains("99");

    assertThat(other.state("SET lock_timeout = '5s'; INSERT INTO t VALUES (7, 0)"))
        .isEqualTo("00000");
    one.run("COMMIT");
    assertThat(other.rows("SELECT sum(n) FROM t")).containsExactly("141");
  }

  @Test
  void lockingQuery_runsAgainAfterManyBytes_freesTheRowsThatItNoLongerWants() throws Exception {
    one.run("BEGIN");
    other.run("BEGIN", "UPDATE t SET id = 0 WHERE id = 30", "INSERT INTO t VALUES (-1, 0)");

    List<String> rows =
        acrossCommit("SELECT id, repeat(' ', 9000) FROM t ORDER BY id LIMIT 30 FOR UPDATE");

    assertThat(rows).map(String::strip).hasSize(30).startsWith("-1", "0", "1").endsWith("28");
    assertThat(other.rows("SELECT id FROM t WHERE id < 30 FOR UPDATE SKIP LOCKED"))
        .containsExactly("29");
  }

  @Test
  void update_manySessionsChangeTheKeyOfOneRow_noneFailsOrIsLost() throws Exception {
    List<FutureTask<String>> sessions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      sessions.add(
          inBackground(() -> {
            try (Sql sql = cluster.connectSql(EU)) {
              return sql.state("BEGIN; UPDATE t SET id = id + 1 WHERE id >= 40; COMMIT;".repeat(5));
            }
          }));
    }

    for (FutureTask<String> session : sessions) {
      assertThat(session.get()).isEqualTo("00000");
    }
    assertThat(one.rows("SELECT max(id) FROM t")).containsExactly("60");
  }

  @Test
  void update_afterAWait_hasItsSubqueryFromBefore() throws Exception {
    String ids =
        IntStream.rangeClosed(2, 40).mapToObj(Integer::toString).collect(Collectors.joining(","));
    one.run("BEGIN");
    other.run("BEGIN", "UPDATE t SET n = 1");

    assertThat(
            acrossCommit(
                "UPDATE t SET n = n + (SELECT sum(n) FROM t WHERE id IN ("
                    + ids
                    + ")) WHERE id = 1 RETURNING n"))
        .containsExactly("1");
  }

  @Test
  void cursor_reachesAnotherLogAfterAWrite_keepsItsSnapshot() throws SQLException {
    String gets =
        IntStream.rangeClosed(1, 40)
            .mapToObj(id -> "SELECT n FROM t WHERE id = " + id)
            .collect(Collectors.joining(" UNION ALL "));
    one.run("BEGIN", "DECLARE c CURSOR FOR " + gets);

    other.run("UPDATE t SET n = 1");

    assertThat(one.rows("FETCH ALL c")).hasSize(40).containsOnly("0");
    assertThat(
            one.rows(
                "SELECT sum(round_trips) FROM pg_stat_statements WHERE query ~* '^declare c '"))
        .containsExactly("0");
  }

  @Test
  void readers_reachAnotherRegionAfterAWrite_keepTheirSnapshots() throws SQLException {
    String remote = "SELECT n FROM spread WHERE region = 'us-east' AND id = 1";
    try (Sql export = cluster.connectSql(EU)) {
      export.run(EXPORT, "TABLE t");
      one.run("BEGIN", "DECLARE far CURSOR FOR SELECT n FROM t WHERE id = 1 UNION ALL " + remote);

      other.run("UPDATE t SET n = 1", "UPDATE spread SET n = 1");

      assertThat(export.rows(remote)).containsExactly("0");
      assertThat(one.rows("FETCH ALL far")).containsExactly("0", "0");
    }
  }

  @Tag("full")
  @Test
  void readers_throughDdlSplitAndMerge_keepTheirSnapshots() throws Exception {
    try (Sql export = cluster.connectSql(US);
        Sql cursor = cluster.connectSql(US)) {
      export.run(EXPORT, "SELECT n FROM t WHERE id = 1");
      cursor.run(
          "BEGIN",
          "DECLARE rest CURSOR FOR SELECT n FROM t WHERE id = 1 UNION ALL SELECT n FROM t");
      other.run("UPDATE t SET n = 1", "ALTER TABLE spread ADD a int");
      assertThat(export.rows("SELECT count(*), sum(n) FROM t")).containsExactly("40 0");

      int child = client.partitions().layout(EU).entries().size();
      split(0);
      assertThat(export.rows("SELECT count(*), sum(n) FROM t")).containsExactly("40 0");
      other.run("UPDATE t SET n = 2");
      cluster.run(EU, "partition merge eu-west " + child, any -> {}).requireDone();
      assertThat(export.rows("SELECT count(*), sum(n) FROM t")).containsExactly("40 0");
      assertThat(cursor.rows("FETCH ALL rest")).hasSize(41).containsOnly("0");
    }
  }

  @Tag("full")
  @Test
  void export_afterMoreRowsThanItRemembers_outlastsWritesAndARestartOfTheHome() throws Exception {
    one.run(
        "CREATE TABLE big (id int PRIMARY KEY, n int) WITH (home = 'us-east')",
        "INSERT INTO big SELECT generate_series(1, 5000), 0",
        EXPORT);
    for (int rows = 0; rows <= TransactionLimits.ROWS_MAX; rows += 5_000) {
      one.run("SELECT sum(n) FROM big");
    }

    other.run("UPDATE t SET n = 1", "UPDATE big SET n = 1 WHERE id < 9");
    cluster.kill(US);
    cluster.restart(US);

    assertThat(one.rows("SELECT sum(n) FROM t")).containsExactly("0");
    assertThat(one.rows("SELECT sum(n) FROM big")).containsExactly("0");
  }

  @Tag("full")
  @Test
  void export_ofAMovedTable_outlastsDdlButNotTheNextMove() throws SQLException {
    one.run(
        "CREATE TABLE moved (region text PRIMARY KEY, n int) WITH (home_column = 'region')",
        "INSERT INTO moved VALUES ('eu-west', 0)");
    cluster.run(EU, "home move moved eu-west --to us-east", any -> {}).requireDone();
    one.run("TABLE moved", EXPORT, "TABLE moved");

    other.run("UPDATE moved SET n = 1", "ALTER TABLE spread ADD b int");
    assertThat(one.rows("SELECT n FROM moved")).containsExactly("0");

    cluster.run(EU, "home move moved eu-west --to eu-west", any -> {}).requireDone();
    assertThat(one.state("TABLE moved")).isEqualTo("40001");
  }

  @Tag("full")
  @Test
  void commit_splitHasCutItsScans_failsOnlyIfTheirRowsHaveChanged() throws Exception {
    one.run("CREATE TABLE emptied AS SELECT generate_series(1, 200)", "BEGIN", "TRUNCATE emptied");
    try (Sql stale = cluster.connectSql(EU)) {
      stale.run(
          "BEGIN ISOLATION LEVEL SERIALIZABLE",
          "INSERT INTO spread (region, id, n) SELECT 'eu-west', 2, sum(n) FROM t");
      other.run("UPDATE t SET n = 1 WHERE id = " + idIn(2));

      split(2);

      assertThat(one.state("COMMIT")).isEqualTo("00000");
      assertThat(stale.state("COMMIT")).isEqualTo("40001");
    }
    assertThat(other.rows("TABLE emptied")).isEmpty();
  }

  private long idIn(int partition) throws RefusedException {
    Directory directory = client.refreshDirectory();
    TableSpec table = directory.table(TableName.parse("t")).orElseThrow();
    Layout layout = client.partitions().layout(EU);
    return LongStream.rangeClosed(1, 40)
        .filter(id ->
            layout
                    .owner(
                        Placement.place(directory, table, Key.of(id))
                            .toOptional()
                            .orElseThrow()
                            .slot())
                    .id()
                == partition)
        .findFirst()
        .orElseThrow();
  }

  /** Runs a query until it waits for the other session, which then commits. */
  private List<String> acrossCommit(String query) throws Exception {
    String blockers = "SELECT pg_blocking_pids(" + one.rows("SELECT pg_backend_pid()").get(0) + ")";
    FutureTask<List<String>> rows = inBackground(() -> one.rows(query));
    Cluster.patiently().until(() -> rows.isDone() || !other.rows(blockers).contains("{}"));
    assertThat(rows).isNotDone();
    other.run("COMMIT");
    return rows.get();
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  private void split(int partition) throws RefusedException {
    PartitionSplit split = client.partitions().split(EU, partition);
    Cluster.patiently().until(() -> client.partitions().hasEnded(EU, split));
  }
}
