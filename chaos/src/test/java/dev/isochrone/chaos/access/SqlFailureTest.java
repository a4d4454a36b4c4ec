package dev.isochrone.chaos.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.wire.grpc.Address;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL over pgJDBC in one region of three zones, while nodes fail. */
@Tag("full")
class SqlFailureTest {
  private static final int ACCOUNTS = 20;
  private static final int TRANSFERS_PER_PHASE = 100;
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  private final AtomicInteger committed = new AtomicInteger();
  private final AtomicInteger unknown = new AtomicInteger();
  private final AtomicBoolean isOver = new AtomicBoolean();

  @Test
  void transfers_whileEachNodeIsKilledInTurn_keepTheTotalAndTheIndex(@TempDir Path dir)
      throws Exception {

    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir)
            .region(SecuredCluster.EU, 3)
            .start((id, failure) -> failures.add(failure))) {
      List<Address> nodes = cluster.nodes().stream().map(cluster::sqlAddress).toList();
      try (Sql sql = connect(nodes.get(0))) {
        sql.run(
            "CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL)",
            "CREATE INDEX ON accounts (balance)",
            "CREATE TABLE transfers (id serial PRIMARY KEY, payer int REFERENCES accounts)",
            "INSERT INTO accounts SELECT i, 100 FROM generate_series(0, " + (ACCOUNTS - 1) + ") i");
      }

      List<CompletableFuture<Void>> tellers =
          IntStream.range(0, 6)
              .mapToObj(seed ->
                  CompletableFuture.runAsync(
                      () -> transfer(nodes, seed), task -> new Thread(task).start()))
              .toList();
      try {
        for (NodeId node : cluster.nodes()) {
          awaitTransfers(tellers);
          cluster.kill(node);
          awaitTransfers(tellers);
          cluster.start(node);
        }
      } finally {
        isOver.set(true);
        tellers.forEach(CompletableFuture::join);
      }

      try (Sql sql = connect(nodes.get(0))) {
        assertTotal(sql);
        assertThat(Integer.parseInt(sql.rows("SELECT count(*) FROM transfers").get(0)))
            .isBetween(committed.get(), committed.get() + unknown.get());
      }
    }
    assertThat(failures).isEmpty();
  }

  private void awaitTransfers(List<CompletableFuture<Void>> tellers) {
    int wanted = committed.get() + TRANSFERS_PER_PHASE;
    await()
        .atMost(DEADLINE)
        .until(() ->
            committed.get() >= wanted || tellers.stream().anyMatch(CompletableFuture::isDone));
  }

  /** Goes on at the next node after any error. */
  private void transfer(List<Address> nodes, int seed) {
    Random random = new Random(seed);
    for (int next = seed; !isOver.get(); next++) {
      try (Sql sql = connect(nodes.get(next % nodes.size()))) {
        while (!isOver.get()) {
          int payer = random.nextInt(ACCOUNTS - 1);
          int payee = payer + 1 + random.nextInt(ACCOUNTS - 1 - payer);
          sql.run(
              "BEGIN",
              "UPDATE accounts SET balance = balance - 7 WHERE id = " + payer,
              "UPDATE accounts SET balance = balance + 7 WHERE id = " + payee,
              "INSERT INTO transfers (payer) VALUES (" + payer + ")");
          String state = sql.state("COMMIT");
          committed.addAndGet(state.equals("00000") ? 1 : 0);
          unknown.addAndGet(state.equals("40003") || state.startsWith("08") ? 1 : 0);
          assertTotal(sql);
        }
      } catch (SQLException e) {
        assertThat(e.getSQLState()).as("%s", e).matches("08...|40001|53000|55P03|57P01|58000");
      }
    }
  }

  /** Reads the table, and the same rows through the index. */
  private static void assertTotal(Sql sql) throws SQLException {
    assertThat(
            sql.rows(
                "SELECT sum(balance), (SELECT sum(balance) FROM accounts WHERE balance BETWEEN -1000000 AND 1000000) FROM accounts"))
        .containsExactly(100 * ACCOUNTS + " " + 100 * ACCOUNTS);
  }

  private static Sql connect(Address node) throws SQLException {
    return Sql.connect(node, "user=teller");
  }
}
