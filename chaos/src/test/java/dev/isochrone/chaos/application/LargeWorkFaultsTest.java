package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.application.CommitTrap.Point;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.table.TableName;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Work that spills is whole or undone after a fault. Its rows are in EU, and its gateway in US. */
@Tag("ci")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeWorkFaultsTest {
  private static final String TABLES =
      """
      CREATE TABLE p (id int PRIMARY KEY) WITH (locality = 'by-row');
      CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE, n int, pad text) WITH (home_of = 'p');
      CREATE INDEX ON c (p);
      INSERT INTO p SELECT generate_series(1, 1500);
      INSERT INTO c SELECT g, g % 1500 + 1, g, repeat('x', 700) FROM generate_series(1, 45000) g\
      """;

  private static final String STATE =
      """
      SELECT count(*), sum(n), count(*) FILTER (WHERE sql_home = 'us-east'), (SELECT count(*) FROM p),
             (SELECT count(*) FROM pg_indexes WHERE schemaname = current_schema)
      FROM c\
      """;

  private static final String UNDONE = "45000 1012522500 0 1500 3";

  enum Work {
    LOAD("INSERT INTO c SELECT -id, p, -n, pad FROM c", "90000 0 0 1500 3"),
    INDEX("CREATE INDEX ON c (n, pad)", "45000 1012522500 0 1500 4"),
    REWRITE("ALTER TABLE c ALTER n TYPE bigint USING 2", "45000 90000 0 1500 3"),
    LOCALITY("ALTER TABLE c SET (locality = 'by-row')", UNDONE),
    UPDATE("UPDATE c SET n = 1", "45000 45000 0 1500 3"),
    CASCADE("DELETE FROM p", "0 null 0 0 3"),
    MOVE("UPDATE p SET sql_home = 'us-east'", "45000 1012522500 45000 1500 3");

    final String statement;
    final String whole;

    Work(String statement, String whole) {
      this.statement = statement;
      this.whole = whole;
    }
  }

  private Cluster cluster;
  private int schemas;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US), 2);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @BeforeEach
  void fill() throws SQLException {
    schemas++;
    try (Sql eu = connect(EU)) {
      eu.run("CREATE SCHEMA s" + schemas, TABLES);
    }
  }

  @Test
  void update_gatewayDiesAfterTheDecision_isWhole() throws Exception {
    work_gatewayDiesLate_followsTheDecision(Work.UPDATE);
  }

  @Test
  void update_ofMostRows_holdsOnlyThoseUntilItIsPublished() throws Exception {
    try (Sql large = connect(US);
        Sql other = connect(EU);
        Sql waiting = connect(EU);
        CommitTrap trap = cluster.trap(large, Point.SEALING)) {
      HlcTimestamp begun = cluster.present();
      large.run("BEGIN", "UPDATE c SET n = 0 WHERE id > 2", "DELETE FROM p WHERE id = 1500");
      other.run("SET lock_timeout = '1min'", "UPDATE c SET n = -1 WHERE id = 1");
      other.run("INSERT INTO c VALUES (0, 7, 0)", "INSERT INTO p VALUES (-1)");
      assertThat(other.rows("SELECT id FROM c WHERE id < 9 ORDER BY 1 FOR UPDATE SKIP LOCKED"))
          .containsExactly("0", "1", "2");
      assertThat(other.state("SELECT FROM p WHERE id = 1500 FOR KEY SHARE NOWAIT"))
          .isEqualTo("55P03");

      var commit = trap.start("COMMIT"); // All rows are written, but not published.
      var increment = waiting.start("UPDATE c SET n = n + 100 WHERE id = 3");
      other.run("UPDATE c SET n = -2 WHERE id = 2");
      HlcTimestamp within = cluster.present();
      String first = "SELECT n FROM c WHERE id BETWEEN 1 AND 4 ORDER BY id";
      assertThat(other.rows(first)).containsExactly("-1", "-2", "3", "4");
      assertThat(other.rows("SELECT count(*) FROM c")).containsExactly("45001");
      assertThat(increment).isNotDone();
      trap.release();

      assertThat(List.of(commit.get(), increment.get())).containsOnly("00000");
      assertThat(other.rows(first)).containsExactly("-1", "-2", "100", "0");
      other.run("BEGIN AS OF SYSTEM TIME '" + within + "'");
      assertThat(other.rows(first)).containsExactly("-1", "-2", "3", "4");
      assertState(EU, "44971 97 0 1500 3");
      // Three small commits, the large one, and the increment.
      assertThat(countChangesByCommit(begun)).startsWith(1, 1, 1, 44_998, 1);
    }
  }

  @Test
  @Tag("full")
  void update_thatDropsTheParent_commitsBoth() throws Exception {
    try (Sql us = connect(US)) {
      us.run("BEGIN", "UPDATE c SET n = 1", "DROP TABLE p CASCADE", "COMMIT");

      assertThat(us.rows("SELECT sum(n), to_regclass('p') FROM c")).containsExactly("45000 null");
      assertThat(us.rows("SELECT verify_indexes('c')")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void work_gatewayDiesLate_followsTheDecision(Work work) throws Exception {
    try (Sql us = connect(US);
        CommitTrap trap = hold(us, work, Point.APPLYING)) {
      cluster.kill(US);
      cluster.restart(US);
      if (work == Work.LOAD && trap.isDecided()) {
        awaitNewRows(); // A load locks only its new rows, so no other write waits for its recovery.
      }

      assertState(EU, trap.isDecided() ? work.whole : UNDONE);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void work_homeDiesDuringTheUpload_isWholeIfItReportsSo(Work work) throws Exception {
    try (Sql us = connect(US);
        CommitTrap trap = cluster.trap(us, Point.UPLOADING)) {
      var state = trap.start(work.statement);
      cluster.kill(EU);
      trap.release();
      cluster.restart(EU);

      assertThat(state.get()).isIn("00000", "40001");
      assertState(US, state.get().equals("00000") ? work.whole : UNDONE);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void work_throughASplit_isWhole(Work work) throws Exception {
    try (Sql us = connect(US);
        CommitTrap trap = cluster.trap(us, Point.UPLOADING)) {
      var state = trap.start(work.statement);
      cluster.split(EU);
      trap.release();

      assertThat(state.get()).isEqualTo("00000");
      assertState(EU, work.whole);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void work_throughAFailover_followsTheDecision(Work work) throws Exception {
    try (Sql us = connect(US);
        CommitTrap trap = cluster.trap(us, Point.APPLYING)) {
      var state = trap.start(work.statement);
      cluster.kill(EU);
      cluster.run(US, "region failover eu-west --isolated", any -> {}).requireDone();
      trap.release();

      // The connection ends if the failover has cost it a lock.
      String outcome = state.get();
      assertThat(outcome).isIn(trap.isDecided() ? "00000" : "40001", "57P01", "08006");
      assertState(US, trap.isDecided() ? work.whole : UNDONE);
    } finally {
      cluster.failBack(EU, US);
    }
  }

  /** The numbers of consecutive changes with the same time in the feed of the children. */
  private List<Integer> countChangesByCommit(HlcTimestamp since) throws Exception {
    HlcTimestamp end = cluster.present();
    List<HlcTimestamp> times = new ArrayList<>();
    try (IsochroneClient client = cluster.connect(EU)) {
      Feed feed =
          client
              .backups()
              .feed(TableName.parse("s" + schemas + ".c"), FeedScope.ALL, FeedStart.after(since));
      FeedPage page;
      do {
        page = feed.poll();
        page.changes().forEach(change -> times.add(change.time()));
      } while (!page.upTo().isAfter(end));
    }
    assertThat(times).isSorted();
    return ImmutableMultiset.copyOf(times).entrySet().stream()
        .map(Multiset.Entry::getCount)
        .toList();
  }

  private CommitTrap hold(Sql sql, Work work, Point point) throws SQLException {
    CommitTrap trap = cluster.trap(sql, point);
    assertThat(trap.start(work.statement)).isNotDone();
    return trap;
  }

  private void awaitNewRows() throws SQLException {
    try (Sql sql = connect(EU)) {
      Cluster.patiently().until(() -> !sql.rows("SELECT id FROM c WHERE id = -1").isEmpty());
    }
  }

  private void assertState(Region region, String expected) throws SQLException {
    try (Sql sql = connect(region)) {
      sql.run(
          "UPDATE c SET n = n WHERE id = 1",
          "DELETE FROM p WHERE id = 0"); // They await the recovery.
      assertThat(sql.rows(STATE)).containsExactly(expected);
      assertThat(sql.rows("SELECT verify_indexes('c'), verify_foreign_keys('c')")).isEmpty();
    }
  }

  private Sql connect(Region region) throws SQLException {
    Sql sql = cluster.connectSql(region);
    sql.run("SET search_path = s" + schemas);
    return sql;
  }
}
