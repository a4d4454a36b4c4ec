package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Reads in order from a table with four partitions in Europe, and a copy in America. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OrderedReadsTest {
  private static final String NEWEST = "SELECT id FROM t ORDER BY id DESC LIMIT 20";
  private static final String RANGE =
      "SELECT id FROM t WHERE id BETWEEN 501 AND 600 ORDER BY id DESC";
  private static final String BY_INDEX = "SELECT id FROM t ORDER BY n LIMIT 20";
  private static final Pattern ROWS_READ = Pattern.compile("read (\\d+) rows");

  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US), 4);
    try (Sql sql = cluster.connectSql(EU)) {
      create(sql, "t");
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void select_fromTheHomeOrACopy_readsFewRows() throws SQLException {
    try (Sql sql = cluster.connectSql(US)) {
      requireCheap(sql, BY_INDEX, down(1_000, 20));
      requireCheap(sql, "SELECT id FROM t ORDER BY n DESC LIMIT 20", Lists.reverse(down(20, 20)));
      for (String level : List.of("strong", "snapshot", "eventual")) {
        sql.run("SET isochrone.consistency = '" + level + "'");
        Cluster.patiently()
            .ignoreException(SQLException.class)
            .until(() -> sql.rows("TABLE t").size() == 1_000);
        requireCheap(sql, NEWEST, down(1_000, 20));
        requireCheap(sql, RANGE, down(600, 100));
      }
    }
  }

  @Test
  void select_afterSpilledWrites_seesThem() throws SQLException {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "BEGIN",
          "INSERT INTO t SELECT i, -i, repeat('x', 200000) FROM generate_series(1001, 1015) i",
          "DELETE FROM t WHERE id > 1012");

      requireCheap(sql, NEWEST, down(1_012, 20));
      requireCheap(sql, BY_INDEX, down(1_012, 20));
    }
  }

  /** The query waits for the locks of its first rows, finds them deleted, and needs more pages. */
  @Tag("full")
  @Test
  void select_splitAndMergeBetweenPages_missesNoRow() throws Exception {
    try (Sql reader = cluster.connectSql(EU);
        Sql writer = cluster.connectSql(EU);
        IsochroneClient client = cluster.connect(EU)) {
      create(writer, "jobs");
      String blockers =
          "SELECT pg_blocking_pids(" + reader.rows("SELECT pg_backend_pid()").get(0) + ")";
      int child = client.partitions().layout(EU).entries().size();
      for (int left : List.of(900, 800)) {
        writer.run("BEGIN", "DELETE FROM jobs WHERE id > " + left);
        var rows =
            new FutureTask<>(
                () -> reader.rows("SELECT id FROM jobs ORDER BY id DESC LIMIT 40 FOR UPDATE"));
        new Thread(rows).start();
        Cluster.eagerly().until(() -> !writer.rows(blockers).contains("{}"));
        if (left == 900) {
          cluster.split(EU);
        } else {
          cluster.run(EU, "partition merge eu-west " + child, any -> {}).requireDone();
        }
        writer.run("COMMIT");

        assertThat(rows.get()).isEqualTo(down(left, 40));
      }
    }
  }

  @Tag("full")
  @Test
  void commit_afterASplit_failsOnlyForAPhantomInItsPages() throws Exception {
    try (Sql low = cluster.connectSql(EU);
        Sql high = cluster.connectSql(EU);
        Sql writer = cluster.connectSql(EU)) {
      create(writer, "seats");
      String begin = "BEGIN ISOLATION LEVEL SERIALIZABLE";
      low.run(begin, "SELECT id FROM seats ORDER BY id LIMIT 20", "DELETE FROM seats WHERE id = 1");
      high.run(
          begin,
          "SELECT id FROM seats ORDER BY id DESC LIMIT 20",
          "DELETE FROM seats WHERE id = 999");
      cluster.split(EU);
      writer.run("INSERT INTO seats VALUES (2000, 0)");

      assertThat(low.state("COMMIT")).isEqualTo("00000");
      assertThat(high.state("COMMIT")).isEqualTo("40001");
    }
  }

  private static void create(Sql sql, String table) throws SQLException {
    sql.run(
        "CREATE TABLE " + table + " (id int PRIMARY KEY, n int NOT NULL UNIQUE, body text)",
        "INSERT INTO " + table + " SELECT i, -i FROM generate_series(1, 1000) i");
  }

  private static void requireCheap(Sql sql, String query, List<String> expected)
      throws SQLException {
    assertThat(sql.rows(query)).isEqualTo(expected);
    String plan = String.join("\n", sql.rows("EXPLAIN ANALYZE " + query));
    assertThat(
            ROWS_READ
                .matcher(plan)
                .results()
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .sum())
        .as("%s", plan)
        .isBetween(1, 499);
  }

  private static List<String> down(int first, int count) {
    return IntStream.range(0, count).mapToObj(i -> Integer.toString(first - i)).toList();
  }
}
