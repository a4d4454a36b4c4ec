package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.placement.Placement;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.write.LockQueue;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the work of loads, indexes, cascades, moves and verification, on real nodes. */
@Tag("ci")
@Isolated // Some counts are those of the whole process.
class ManyRowsTest {
  private static final int CUSTOMERS = 4_000;
  private static final int LINES = 12 * CUSTOMERS;

  private static final String TABLES =
      """
      CREATE TABLE customers (id bigserial PRIMARY KEY, email varchar(254) NOT NULL UNIQUE);
      CREATE TABLE orders (id bigserial PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers ON DELETE CASCADE);
      CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE, quantity int);
      CREATE INDEX ON orders (customer_id); CREATE INDEX ON lines (order_id)\
      """;

  private static final String ROWS =
      """
      INSERT INTO customers SELECT g, 'user' || g || '@example.org' FROM generate_series(1, %1$s) g;
      INSERT INTO orders SELECT g, g %% %1$s + 1 FROM generate_series(1, 6 * %1$s) g;
      INSERT INTO lines SELECT g, (g + 1) / 2, g %% 7 FROM generate_series(1, 12 * %1$s) g\
      """;

  @Test
  void shop_inOneRegion_keepsItsBudgets(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU), 1);
        Sql sql = cluster.connectSql(EU)) {
      sql.run("BEGIN", TABLES, ROWS.formatted(CUSTOMERS), "COMMIT");
      LongSupplier puts = sumOfReplicas(cluster, replica -> replica.store().rowPuts());

      assertThat(count(puts, sql, "CREATE INDEX ON lines (id, quantity)")).isLessThan(LINES / 100);
      assertThat(count(puts, sql, "CREATE TABLE copied AS TABLE lines")).isLessThan(LINES / 100);
      assertThat(
              count(
                  counter(cluster, "isochrone_transactions_row_gets"),
                  sql,
                  "SELECT verify_indexes('lines'), verify_foreign_keys('lines')"))
          .isLessThan(LINES / 100);
      assertThat(leastScans(cluster, sql, "DELETE FROM customers WHERE id <= %s * 500"))
          .isLessThanOrEqualTo(20);

      assertThat(sql.rows("SELECT count(*) FROM lines")).containsExactly(LINES - 12 * 2_000 + "");
      // It deletes 25,000 rows and entries. A flush before the commit would double the reads.
      flush(cluster);
      try (var reads = new CallCounter(PartitionStore.class, "newestToReplace")) {
        assertThat(count(reads, sql, "DELETE FROM customers WHERE id > 3500"))
            .isBetween(25_000L, 26_000L);
      }
      assertThat(sql.rows("SELECT id FROM copied ORDER BY id DESC LIMIT 2"))
          .containsExactly(LINES + "", LINES - 1 + "");
      assertThat(
              sql.state(
                  "INSERT INTO lines SELECT -g, 3000 + g, 1 FROM generate_series(1, 21001) g"))
          .isEqualTo("23503");
    }
  }

  @Test
  void index_onThreeNodes_keepsItsBudgets(@TempDir Path dir) throws Exception {
    int rows = 200_000;
    var zones = new TreeMap<>(Map.of(EU, List.of(new Zone("a"), new Zone("b"), new Zone("c"))));
    try (Cluster cluster = new Cluster(dir, zones, 1, UnaryOperator.identity());
        Sql sql = cluster.connectSql(EU)) {
      sql.run("CREATE TABLE t (id bigserial PRIMARY KEY, n int)");
      String index = "CREATE INDEX ON t (n)";

      try (var placements = new CallCounter(Placement.class, "place")) {
        String load = "INSERT INTO t (n) SELECT -generate_series(1, %s)".formatted(rows);
        assertThat(count(placements, sql, load)).isBetween(1L, rows / 100L);
        assertThat(count(placements, sql, index)).isBetween(1L, rows / 100L);
      }
      try (var codings = new CallCounter(KeyTuple.class, "encode", "decode")) {
        assertThat(count(codings, sql, index) / rows).isBetween(1L, 4L);
      }
      // A turn may include merges, and objects that the compiler has not yet learned to avoid.
      long least = Long.MAX_VALUE;
      for (int turn = 0; turn < 6 && least >= 8 << 10; turn++) {
        flush(cluster);
        long before = allocatedBytes();
        sql.run(index);
        flush(cluster);
        least = Math.min(least, (allocatedBytes() - before) / rows);
      }
      assertThat(least).isLessThan(8 << 10);
    }
  }

  @Test
  void upsert_thatWaitsInABatch_holdsOnlyTheEarlierRows(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU), 1);
        Sql holder = cluster.connectSql(EU);
        Sql upserter = cluster.connectSql(EU)) {
      holder.run(
          "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t SELECT generate_series(1, 100), 0",
          "BEGIN; UPDATE t SET n = 5 WHERE id = 50");
      var upsert =
          cluster.startBlocked(
              upserter,
              "INSERT INTO t SELECT generate_series(1, 100), 1 ON CONFLICT (id) DO UPDATE SET n = t.n + 1");

      assertThat(holder.rows("SELECT min(id), count(*) FROM (TABLE t FOR UPDATE SKIP LOCKED) free"))
          .containsExactly("50 51");
      holder.run("COMMIT");
      assertThat(upsert.get()).isEqualTo("00000");
      assertThat(holder.rows("SELECT sum(n) FROM t")).containsExactly("105");
    }
  }

  @Test
  void move_ofCustomersToAnotherRegion_keepsItsBudgets(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US), 1);
        Sql sql = cluster.connectSql(EU)) {
      // This comes first, because the other region would count earlier rows as they arrive.
      sql.run(
          "CREATE TABLE copied AS SELECT generate_series(1, 50000) id",
          "SET isochrone.write_concern = 'all'",
          "INSERT INTO copied VALUES (0)",
          "RESET isochrone.write_concern");
      assertThat(sumOfReplicas(cluster, replica -> replica.store().rowPuts()).getAsLong())
          .isLessThan(2 * 50_000 / 100);

      sql.run("BEGIN", TABLES, ROWS.formatted(500), "COMMIT");
      sql.run(
          "ALTER TABLE customers SET (locality = 'by-row')",
          "ALTER TABLE orders SET (home_of = 'customer_id')",
          "ALTER TABLE lines SET (home_of = 'order_id')");

      assertThat(
              leastScans(
                  cluster,
                  sql,
                  "UPDATE customers SET sql_home = 'us-east' WHERE id BETWEEN %1$s * 100 - 99 AND %1$s * 100"))
          .isLessThanOrEqualTo(12);
      assertThat(sql.rows("SELECT count(*) FROM lines WHERE sql_home = 'us-east'"))
          .containsExactly("4800");

      // Its DDL makes this move commit like a large one, by a patch.
      assertThat(
              count(
                  sumOfReplicas(cluster, replica -> replica.metadata().outbox().last()),
                  sql,
                  "CREATE TABLE other (); UPDATE customers SET sql_home = 'us-east' WHERE id > 400"))
          .isBetween(2L * 1_900, 7L * 1_900);
      assertThat(sql.rows("SELECT DISTINCT sql_home FROM lines")).containsExactly("us-east");
    }
  }

  @Test
  void insert_ofDeletedIdsInAnotherHome_takesOverTheirClaimsInBatches(@TempDir Path dir)
      throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US), 1);
        Sql sql = cluster.connectSql(EU)) {
      // Ids that are so far apart have their claims in both regions.
      String insert = "INSERT INTO t (id, sql_home) SELECT generate_series(%s) * 100003, '%s'";
      sql.run(
          "CREATE TABLE t (id bigserial PRIMARY KEY) WITH (locality = 'by-row')",
          insert.formatted("1, 1000", "eu-west"),
          "DELETE FROM t WHERE id <= 900 * 100003");

      assertThat(sql.state(insert.formatted("1, 1000", "us-east"))).isEqualTo("23505");
      try (var calls = new CallCounter(LockQueue.class, "reserve")) {
        assertThat(count(calls, sql, insert.formatted("1, 450", "us-east"))).isBetween(1L, 30L);
        String upsert = insert.formatted("1, 1000", "us-east") + " ON CONFLICT DO NOTHING";
        assertThat(count(calls, sql, upsert)).isBetween(1L, 100L);
      }

      assertThat(
              sql.rows("SELECT sql_home, count(*), min(id) / 100003 FROM t GROUP BY 1 ORDER BY 1"))
          .containsExactly("eu-west 100 901", "us-east 900 1");
    }
  }

  private static long count(LongSupplier counter, Sql sql, String statement) throws SQLException {
    long before = counter.getAsLong();
    sql.run(statement);
    return counter.getAsLong() - before;
  }

  /** A page of a fragment also ends after some time, so cold code needs more calls. */
  private static long leastScans(Cluster cluster, Sql sql, String ofTurn) throws SQLException {
    long least = Long.MAX_VALUE;
    for (int turn = 1; turn <= 4; turn++) {
      least =
          Math.min(
              least,
              count(counter(cluster, "isochrone_transactions_scans"), sql, ofTurn.formatted(turn)));
    }
    return least;
  }

  private static LongSupplier sumOfReplicas(
      Cluster cluster, ToLongFunction<PartitionReplica> count) {
    return () -> replicas(cluster).mapToLong(count).sum();
  }

  private static void flush(Cluster cluster) {
    replicas(cluster).forEach(replica -> replica.store().flush().join());
  }

  private static Stream<PartitionReplica> replicas(Cluster cluster) {
    return cluster.servers().nodes().stream()
        .map(id -> cluster.servers().node(id).orElseThrow().replica(0).orElseThrow());
  }

  /** By the living threads of all servers. */
  private static long allocatedBytes() {
    var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds())).sum();
  }

  private static LongSupplier counter(Cluster cluster, String name) {
    return () -> cluster.sum(name);
  }
}
