package dev.isochrone.chaos.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** READ COMMITTED without retries, in one region of three zones whose leaders change. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocksThroughFaultsTest {
  private static final Region EU = SecuredCluster.EU;
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private static final int CUSTOMERS = 6;
  private static final int ROUNDS_PER_PHASE = 100;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private InProcessCluster cluster;

  /** All connections go to this node, which never fails. */
  private NodeId gateway;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = ClusterBuilder.in(dir).region(EU, 3).start((id, failure) -> failures.add(failure));
    gateway = cluster.nodes().get(0);
  }

  @AfterAll
  void stop() {
    List<Throwable> whileServing = List.copyOf(failures);
    cluster.close();
    assertThat(whileServing).isEmpty();
  }

  @Test
  void locks_throughASplitATransferAndAKill_areKeptAndCommit() throws Throwable {
    try (Sql holder = connect();
        Sql other = connect()) {
      holder.run(
          "CREATE TABLE bin (id int PRIMARY KEY, n int)",
          "CREATE TABLE item (id serial PRIMARY KEY, bin int REFERENCES bin)",
          "INSERT INTO bin SELECT g, 0 FROM generate_series(1, 602) g",
          "BEGIN",
          "UPDATE bin SET n = 1 WHERE id <= 600",
          "DELETE FROM bin WHERE id <= 20",
          "INSERT INTO item (bin) VALUES (601)");

      afterEachFault(() -> {
        assertThat(other.rows("SELECT id FROM bin FOR UPDATE SKIP LOCKED")).containsExactly("602");
        other.run("INSERT INTO item (bin) VALUES (600)", "UPDATE bin SET n = 2 WHERE id = 601");
      });
      holder.run("COMMIT");

      assertThat(other.rows("SELECT count(*), sum(n) FROM bin")).containsExactly("582 582");
    }
  }

  @Test
  @Tag("full")
  void namedLocks_throughASplitAKillAndARestart_keepTheirOneHolder() throws Throwable {
    String tryKey = "SELECT pg_try_advisory_xact_lock(7)";
    String insert = "SET lock_timeout = 1; INSERT INTO ledger VALUES (2)";
    try (Sql holder = connect();
        Sql other = connect(cluster.nodes().get(1))) {
      holder.run("CREATE TABLE ledger (id int PRIMARY KEY)", "SELECT pg_advisory_lock(7)");
      afterEachFault(() -> assertThat(other.rows(tryKey)).containsExactly("f"));
      NodeId third = cluster.nodes().get(2);
      try (Sql restarted = connect(third)) {
        assertThat(restarted.rows(tryKey)).containsExactly("f");
      }

      moveLeader(third);
      holder.run("BEGIN; LOCK ledger; INSERT INTO ledger VALUES (1)");
      cluster.kill(third);
      try {
        assertThat(other.state(insert)).isEqualTo("55P03");
        holder.run("COMMIT", "TRUNCATE ledger", "SELECT pg_advisory_unlock(7)");
        assertThat(other.rows(tryKey)).containsExactly("t");
      } finally {
        cluster.start(third);
      }
    }
  }

  @Test
  void skipLocked_ofAnUncommittedInsert_isValidatedWhenSerializable() throws SQLException {
    try (Sql first = connect();
        Sql second = connect()) {
      first.run(
          "CREATE TABLE seat (id int PRIMARY KEY)",
          "BEGIN ISOLATION LEVEL SERIALIZABLE",
          "INSERT INTO seat VALUES (1)");
      second.run(
          "BEGIN ISOLATION LEVEL SERIALIZABLE",
          "INSERT INTO seat VALUES (2)",
          "SELECT FROM seat WHERE id = 1 FOR UPDATE SKIP LOCKED");
      first.run("SELECT FROM seat WHERE id = 2 FOR UPDATE SKIP LOCKED", "COMMIT");

      assertThat(second.state("COMMIT")).isEqualTo("40001");
    }
  }

  @Test
  @Tag("full")
  void pgbench_throughASplitATransferAndAKill_hasNoFailedTransaction() throws Throwable {
    try (Sql sql = connect()) {
      pgbench("--initialize", "--init-steps=dtp");
      sql.run(
          "INSERT INTO pgbench_branches VALUES (1, 0)",
          "INSERT INTO pgbench_tellers SELECT g, 1, 0 FROM generate_series(1, 10) g",
          "INSERT INTO pgbench_accounts SELECT g, 1, 0 FROM generate_series(1, 100000) g");

      int rounds =
          repeatThroughFaults(
              2, 2, (_, random) -> pgbench("--no-vacuum", "--client=4", "--transactions=25"));

      assertThat(
              sql.rows(
                  """
                  SELECT count(*), sum(delta) = (SELECT sum(bbalance) FROM pgbench_branches),
                    sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts) FROM pgbench_history
                  """))
          .containsExactly(100 * rounds + " t t");
    }
  }

  @Test
  @Tag("full")
  void foreignKeysAndUpserts_throughASplitATransferAndAKill_neverFail() throws Throwable {
    try (Sql sql = connect()) {
      sql.run(
          "CREATE TABLE customer (id serial PRIMARY KEY, mail text UNIQUE, orders int)",
          "CREATE TABLE product (id int PRIMARY KEY, views int)",
          "INSERT INTO product VALUES (1, 0)",
          "CREATE TABLE orders (id serial PRIMARY KEY, product int REFERENCES product, customer int REFERENCES customer ON DELETE CASCADE)",
          "CREATE INDEX ON orders (product)");

      int rounds = repeatThroughFaults(8, ROUNDS_PER_PHASE, LocksThroughFaultsTest::shop);

      assertThat(sql.rows("SELECT views FROM product")).containsExactly(String.valueOf(rounds));
      assertThat(sql.rows("SELECT customer, count(*) FROM orders GROUP BY 1 ORDER BY 1"))
          .isEqualTo(sql.rows("SELECT id, orders FROM customer ORDER BY 1"));
    }
  }

  private static void shop(Sql sql, Random random) throws SQLException {
    String mail = "'m" + random.nextInt(CUSTOMERS) + "'";
    sql.run("BEGIN");
    if (random.nextInt(5) == 0) {
      sql.run("DELETE FROM customer WHERE mail = " + mail);
    } else {
      String id =
          sql.rows(
                  "INSERT INTO customer (mail, orders) VALUES ("
                      + mail
                      + ", 1) ON CONFLICT (mail) DO UPDATE SET orders = customer.orders + 1 RETURNING id")
              .get(0);
      sql.run("INSERT INTO orders (product, customer) VALUES (1, " + id + ")");
    }
    sql.run("COMMIT", "BEGIN", "UPDATE product SET views = views + 1", "COMMIT");
  }

  @Test
  @Tag("full")
  void skipLocked_sixteenWorkers_takeEachJobOnce() throws Exception {
    Queue<String> taken = new ConcurrentLinkedQueue<>();
    try (Sql sql = connect()) {
      sql.run(
          "CREATE TABLE job (id serial PRIMARY KEY, runs int)",
          "INSERT INTO job (runs) SELECT 0 FROM generate_series(1, 2000)");

      for (FutureTask<?> worker : startClients(16, (own, random) -> work(own, taken))) {
        worker.get();
      }

      assertThat(taken).hasSize(2_000).doesNotHaveDuplicates();
      assertThat(sql.rows("SELECT runs, count(*) FROM job GROUP BY 1")).containsExactly("1 2000");
    }
  }

  private static void work(Sql sql, Queue<String> taken) throws SQLException {
    for (boolean hasJob = true; hasJob; ) {
      sql.run("BEGIN");
      hasJob =
          taken.addAll(
              sql.rows(
                  """
                  UPDATE job SET runs = runs + 1
                  WHERE id = (SELECT id FROM job WHERE runs = 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id
                  """));
      sql.run("COMMIT");
    }
  }

  @FunctionalInterface
  private interface Work {
    void run(Sql sql, Random random) throws Exception;
  }

  private List<FutureTask<?>> startClients(int count, Work work) {
    List<FutureTask<?>> clients = new ArrayList<>();
    for (int seed = 0; seed < count; seed++) {
      Random random = new Random(seed);
      clients.add(
          new FutureTask<>(() -> {
            try (Sql sql = connect()) {
              work.run(sql, random);
              return true;
            }
          }));
    }
    clients.forEach(client -> new Thread(client).start());
    return clients;
  }

  /** Returns how often the clients have done the work. */
  private int repeatThroughFaults(int count, int roundsPerPhase, Work work) throws Throwable {
    AtomicInteger rounds = new AtomicInteger();
    AtomicBoolean isOver = new AtomicBoolean();
    List<FutureTask<?>> clients =
        startClients(
            count,
            (sql, random) -> {
              for (; !isOver.get(); rounds.incrementAndGet()) {
                work.run(sql, random);
              }
            });
    try {
      afterEachFault(() -> {
        int wanted = rounds.get() + roundsPerPhase;
        await()
            .atMost(DEADLINE)
            .until(() -> rounds.get() >= wanted || clients.stream().anyMatch(FutureTask::isDone));
      });
    } finally {
      isOver.set(true);
    }
    for (FutureTask<?> client : clients) {
      client.get();
    }
    return rounds.get();
  }

  private void afterEachFault(Executable check) throws Throwable {
    check.execute();
    String address =
        cluster
            .directory()
            .region(EU)
            .orElseThrow()
            .nodes()
            .values()
            .iterator()
            .next()
            .client()
            .address();
    try (IsochroneClient client =
        IsochroneClient.connect(ClientConfig.forEndpoints(address).withTimeout(DEADLINE))) {
      PartitionSplit split =
          await()
              .atMost(DEADLINE)
              .ignoreExceptionsInstanceOf(RefusedException.class)
              .until(() -> client.partitions().split(EU, 0), any -> true);
      await().atMost(DEADLINE).until(() -> client.partitions().hasEnded(EU, split));
    }
    check.execute();
    NodeId victim = cluster.nodes().get(2);
    moveLeader(cluster.nodes().get(1));
    check.execute();
    moveLeader(victim);
    check.execute();
    moveLeader(victim);
    cluster.kill(victim);
    try {
      check.execute();
    } finally {
      cluster.start(victim);
    }
  }

  private void moveLeader(NodeId to) {
    await()
        .atMost(DEADLINE)
        .until(() -> {
          for (NodeId node : cluster.nodes()) {
            Optional<PartitionReplica> leader =
                cluster
                    .node(node)
                    .flatMap(each -> each.replica(0))
                    .filter(PartitionReplica::isLeader);
            if (leader.isPresent()) {
              return node.equals(to) || leader.get().transferLeadership(to).join();
            }
          }
          return false;
        });
  }

  private void pgbench(String... options) throws Exception {
    List<String> command =
        new ArrayList<>(Lists.asList(Postgres.program("pgbench").toString(), options));
    command.add("postgresql://teller@" + cluster.sqlAddress(gateway) + "/isochrone");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
    assertThat(output).doesNotContainPattern("failed transactions: [1-9]");
  }

  private Sql connect() throws SQLException {
    return connect(gateway);
  }

  private Sql connect(NodeId node) throws SQLException {
    return Sql.connect(cluster.sqlAddress(node), "user=teller");
  }
}
