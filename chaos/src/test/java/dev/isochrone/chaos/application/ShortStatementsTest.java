package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.MoreCollectors;
import com.sun.management.ThreadMXBean;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the work of an ORM's page, of its order and of a put, on three nodes. Each request has
 * other values, and SQL is sent as text. Timers add entries and messages, so each request runs
 * several times.
 */
@Tag("ci")
class ShortStatementsTest {
  private static final int RUNS = 12;

  /** For pages, because a timer sometimes closes the time that a page would otherwise log. */
  private static final int MEDIAN = RUNS / 2;

  /** For orders, whose last entry is logged after the answer, and may count for the next run. */
  private static final int LEAST = 0;

  /** Each customer has six orders, and each order two lines. */
  private static final String SHOP =
      """
      CREATE TABLE products (id bigserial PRIMARY KEY, name text NOT NULL, price numeric(10, 2));
      CREATE TABLE customers (id bigserial PRIMARY KEY, email varchar(254) NOT NULL UNIQUE);
      CREATE TABLE orders (id bigserial PRIMARY KEY, customer_id bigint NOT NULL REFERENCES customers,
        status varchar(20) NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
      CREATE TABLE lines (id bigserial PRIMARY KEY, order_id bigint NOT NULL REFERENCES orders,
        product_id bigint NOT NULL REFERENCES products);
      CREATE INDEX ON orders (customer_id); CREATE INDEX ON orders (created_at);
      CREATE INDEX ON lines (order_id); CREATE INDEX ON lines (product_id);
      INSERT INTO products SELECT g, 'product ' || g, 0.99 FROM generate_series(1, 100) g;
      INSERT INTO customers SELECT g, 'user' || g || '@example.org' FROM generate_series(1, 60) g;
      INSERT INTO orders (customer_id, status) SELECT g % 60 + 1, 'paid' FROM generate_series(1, 360) g;
      INSERT INTO lines (order_id, product_id) SELECT (g + 1) / 2, g % 100 + 1 FROM generate_series(1, 720) g\
      """;

  /**
   * The work of all nodes together.
   *
   * @param messages those between nodes, besides Raft's
   */
  private record Counts(
      long plans, long scans, long rowGets, long confirmations, long messages, long logEntries) {
    Counts combine(Counts other, LongBinaryOperator each) {
      return new Counts(
          each.applyAsLong(plans, other.plans),
          each.applyAsLong(scans, other.scans),
          each.applyAsLong(rowGets, other.rowGets),
          each.applyAsLong(confirmations, other.confirmations),
          each.applyAsLong(messages, other.messages),
          each.applyAsLong(logEntries, other.logEntries));
    }

    void assertWithin(Counts budget) {
      assertThat(combine(budget, Math::max)).isEqualTo(budget);
    }
  }

  private interface Check {
    void run(Sql atLeader, Sql atFollower) throws Exception;
  }

  private interface Request {
    void send(int number) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void pageAndOrder_atLeaderAndFollower_keepTheirBudgets(int partitions, @TempDir Path dir)
      throws Exception {
    var zones = new TreeMap<>(Map.of(EU, List.of(new Zone("a"), new Zone("b"), new Zone("c"))));
    try (Cluster cluster = new Cluster(dir, zones, partitions, UnaryOperator.identity())) {
      try (Sql sql = connect(cluster, /* isLeader= */ true)) {
        sql.run("BEGIN", SHOP, "COMMIT");
      }
      checkPages(cluster);
      checkOrders(cluster);
      try (Sql atLeader = connect(cluster, /* isLeader= */ true);
          Sql atFollower = connect(cluster, /* isLeader= */ false)) {
        checkFreshness(atFollower, atLeader);
        checkErrors(atFollower, atLeader);
        checkSmallDdl(cluster, atFollower);
      }
      checkPuts(cluster);
    }
  }

  private static void checkPages(Cluster cluster) {
    awaitWithSessions(
        cluster,
        (atLeader, atFollower) -> {
          count(cluster, n -> raisePrice(atLeader, n), n -> showPage(atLeader, n), MEDIAN)
              .assertWithin(new Counts(0, 3, 12, 4, 0, 0));
          assertThat(kibibytes(atLeader, n -> showPage(atLeader, n))).isLessThan(250);
        });
    awaitWithSessions(
        cluster,
        (_, atFollower) ->
            count(cluster, n -> {}, n -> showPage(atFollower, n), MEDIAN)
                .assertWithin(new Counts(0, 3, 12, 4, 4, 0)));
    // After a write, a query finds the follower behind, and asks the leader a second time. The
    // node then skips its follower for 100 ms, so only a slow machine pays that in each page.
    awaitWithSessions(
        cluster,
        (atLeader, atFollower) ->
            count(cluster, n -> raisePrice(atLeader, n), n -> showPage(atFollower, n), MEDIAN)
                .assertWithin(new Counts(0, 3, 12, 5, 5, 0)));
  }

  private static void checkOrders(Cluster cluster) {
    awaitWithSessions(
        cluster,
        (atLeader, _) -> {
          Request order = n -> placeOrder(atLeader, 30 + n);
          count(cluster, n -> {}, order, LEAST).assertWithin(new Counts(0, 0, 2, 1, 0, 1));
          assertThat(kibibytes(atLeader, order)).isLessThan(380);
        });
    awaitWithSessions(
        cluster,
        (_, atFollower) ->
            count(cluster, n -> {}, n -> placeOrder(atFollower, 30 + n), LEAST)
                .assertWithin(new Counts(0, 0, 2, 1, 4, 1)));
  }

  /** A follower may lack the last write. Within a transaction, its queries can't travel. */
  private static void checkFreshness(Sql reader, Sql writer) throws SQLException {
    reader.run("BEGIN");
    for (int n = 1; n <= 50; n++) {
      writer.run("UPDATE products SET name = '%s' WHERE id IN (1, 2, 3)".formatted(n));
      assertThat(reader.rows("SELECT name FROM products WHERE id IN (1, 2, 3)"))
          .containsExactly(n + "", n + "", n + "");
    }
    reader.run("COMMIT");
  }

  /** Locks that are taken ahead must not move an error, nor outlast it. */
  private static void checkErrors(Sql sql, Sql other) throws SQLException {
    sql.run("BEGIN", "SAVEPOINT s");
    assertThat(sql.state("INSERT INTO lines VALUES (1, 1, 101)")).isEqualTo("23505");
    sql.run("ROLLBACK TO s");
    assertThat(sql.state("INSERT INTO lines VALUES (-1, 1, 101)")).isEqualTo("23503");
    sql.run("ROLLBACK TO s", "INSERT INTO lines VALUES (-1, 2, 1)");

    assertThat(other.state("SELECT FROM orders WHERE id = 1 FOR UPDATE NOWAIT")).isEqualTo("00000");
    assertThat(other.state("SELECT FROM orders WHERE id = 2 FOR UPDATE NOWAIT")).isEqualTo("55P03");
    sql.run("COMMIT");
  }

  private static void checkSmallDdl(Cluster cluster, Sql sql) throws Exception {
    sql.run("CREATE TABLE tags (id bigserial PRIMARY KEY, name text)");
    long before = directoryVersion(cluster);

    sql.run("CREATE UNIQUE INDEX ON tags (name)");

    assertThat(directoryVersion(cluster) - before).isEqualTo(1);
    sql.run("INSERT INTO tags (name) VALUES ('tea')");
    assertThat(sql.state("INSERT INTO tags (name) VALUES ('tea')")).isEqualTo("23505");
  }

  private static void checkPuts(Cluster cluster) throws RefusedException {
    cluster.run(EU, "table create carts --key id:int64 --pinned eu-west", any -> {}).requireDone();
    try (IsochroneClient client = cluster.connect(EU)) {
      Request put = n -> client.table("carts").put(n + "", Document.of(Map.of("items", n)));
      awaitBudget(
          () -> count(cluster, n -> {}, put, MEDIAN).assertWithin(new Counts(0, 0, 0, 0, 0, 1)));
    }
  }

  private static long directoryVersion(Cluster cluster) throws RefusedException {
    try (IsochroneClient client = cluster.connect(EU)) {
      return client.directory().version();
    }
  }

  /** What the connection's thread allocates. At the leader, it does all but the work of the log. */
  private static long kibibytes(Sql sql, Request request) throws Exception {
    String name = "sql-" + sql.rows("SELECT pg_backend_pid()").get(0);
    long thread =
        Thread.getAllStackTraces().keySet().stream()
            .filter(each -> each.getName().equals(name))
            .collect(MoreCollectors.onlyElement())
            .threadId();
    var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long least = Long.MAX_VALUE;
    for (int n = 1; n <= RUNS; n++) {
      long before = threads.getThreadAllocatedBytes(thread);
      request.send(n);
      least = Math.min(least, threads.getThreadAllocatedBytes(thread) - before);
    }
    return least >> 10;
  }

  private static void raisePrice(Sql sql, int n) throws SQLException {
    sql.run("UPDATE products SET price = price + 1 WHERE id = " + n);
  }

  private static void showPage(Sql sql, int n) throws SQLException {
    assertThat(
            sql.rows("SELECT * FROM customers WHERE email = 'user" + n + "@example.org' LIMIT 21"))
        .containsExactly(n + " user" + n + "@example.org");
    assertThat(sql.rows("SELECT count(*) FROM orders WHERE customer_id = " + n))
        .containsExactly("6");
    assertThat(
            sql.rows(
                "SELECT * FROM orders WHERE customer_id = "
                    + n
                    + " ORDER BY created_at DESC LIMIT 10"))
        .hasSize(6);
    assertThat(
            sql.rows(
                "SELECT l.*, p.name FROM lines l JOIN products p ON p.id = l.product_id WHERE l.order_id = "
                    + n))
        .hasSize(2);
  }

  private static void placeOrder(Sql sql, int n) throws SQLException {
    sql.run("BEGIN", "SELECT id, price FROM products WHERE id IN (%s, %<s + 1)".formatted(n));
    String id =
        sql.rows(
                "INSERT INTO orders (customer_id, status) VALUES (%s, 'new') RETURNING id"
                    .formatted(n))
            .get(0);
    sql.run(
        "INSERT INTO lines (order_id, product_id) VALUES (%1$s, %2$s), (%1$s, %2$s + 1)"
            .formatted(id, n),
        "UPDATE orders SET status = 'placed' WHERE id = " + id,
        "COMMIT");
  }

  private static Sql connect(Cluster cluster, boolean isLeader) throws SQLException {
    NodeId node =
        Cluster.eagerly()
            .until(
                () ->
                    cluster.servers().nodes().stream()
                        .filter(id -> replicaOf(cluster, id).isLeader() == isLeader)
                        .findFirst(),
                Optional::isPresent)
            .orElseThrow();
    return Sql.connect(cluster.servers().sqlAddress(node), "user=postgres&preferQueryMode=simple");
  }

  private static PartitionReplica replicaOf(Cluster cluster, NodeId node) {
    return cluster.servers().node(node).orElseThrow().replica(0).orElseThrow();
  }

  /** For some seconds after an election, each lock confirms its leader. */
  private static void awaitBudget(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(30)).pollInSameThread().untilAsserted(check);
  }

  /** Each attempt connects anew, because a busy machine can cause an election at any time. */
  private static void awaitWithSessions(Cluster cluster, Check check) {
    awaitBudget(() -> {
      try (Sql atLeader = connect(cluster, /* isLeader= */ true);
          Sql atFollower = connect(cluster, /* isLeader= */ false)) {
        check.run(atLeader, atFollower);
      }
    });
  }

  private static Counts count(Cluster cluster, Request before, Request counted, int rank)
      throws Exception {
    List<Counts> runs = new ArrayList<>();
    for (int n = 1; n <= RUNS; n++) {
      before.send(n);
      Counts start = totals(cluster);
      counted.send(n);
      runs.add(totals(cluster).combine(start, Math::subtractExact));
    }
    return new Counts(
        ranked(runs, Counts::plans, rank),
        ranked(runs, Counts::scans, rank),
        ranked(runs, Counts::rowGets, rank),
        // A leader asks the second follower, too, whenever the first one is slow.
        ranked(runs, Counts::confirmations, LEAST),
        ranked(runs, Counts::messages, rank),
        ranked(runs, Counts::logEntries, rank));
  }

  private static long ranked(List<Counts> runs, ToLongFunction<Counts> count, int rank) {
    return runs.stream().mapToLong(count).sorted().toArray()[rank];
  }

  private static Counts totals(Cluster cluster) {
    return new Counts(
        cluster.sum("isochrone_sql_plans"),
        cluster.sum("isochrone_transactions_scans"),
        cluster.sum("isochrone_transactions_row_gets"),
        cluster.sum("isochrone_confirmations"),
        cluster.sum("isochrone_transactions_messages"),
        cluster.servers().nodes().stream()
            .mapToLong(id -> replicaOf(cluster, id).group().commitIndex())
            .max()
            .orElseThrow());
  }
}
