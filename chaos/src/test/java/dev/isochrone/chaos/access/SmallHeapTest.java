package dev.isochrone.chaos.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Zone;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions of SQL that don't fit into the heap of their node together. */
@Tag("full")
class SmallHeapTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final String INSERT =
      "BEGIN; INSERT INTO t SELECT g, repeat('x', 500) FROM generate_series(%s, %s) g";

  /** It reads absent keys, so only the gateway needs memory. */
  private static final String READ =
      "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT pg_advisory_xact_lock(1); SELECT count((SELECT id FROM t WHERE id = -g AND pad = repeat('x', 500))) FROM generate_series(1, 16000) g";

  @Test
  void statement_lacksMemory_waitsUntilACancelADeadlockOrRoom(@TempDir Path dir) throws Exception {
    LocalDeploymentFile file =
        LocalDeploymentFile.plan(
            "small",
            new TreeMap<>(Map.of(SecuredCluster.EU, List.of(new Zone("a")))),
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault()));
    LocalDeployment deployment =
        LocalDeployment.create(dir.resolve("cluster"), file, InstalledServers.program());
    try {
      deployment.up(DEADLINE, waitedFor -> {});
      try (Sql largest = Sql.connect(file.sqlAddresses().get(0), "user=postgres");
          Sql second = Sql.connect(file.sqlAddresses().get(0), "user=postgres")) {
        compete(largest, second);
      }
    } finally {
      deployment.remove();
    }
  }

  private static void compete(Sql largest, Sql second) throws Exception {
    String pid = second.rows("SELECT pg_backend_pid()").get(0);
    largest.run(
        "CREATE TABLE t (id int, pad text, PRIMARY KEY (id, pad))", INSERT.formatted(1, 12_000));

    var cancelled = blocked(second.start(READ), pid, largest);
    largest.run("SELECT pg_cancel_backend(" + pid + ")");
    assertThat(cancelled.get()).isEqualTo("57014");

    var inCycle = blocked(second.start("ROLLBACK; " + READ), pid, largest);
    largest.run("SELECT pg_advisory_xact_lock(1)");
    assertThat(inCycle.get()).isEqualTo("40P01");

    var patient =
        blocked(second.start("ROLLBACK; " + INSERT.formatted(20_001, 30_000)), pid, largest);
    largest.run("ROLLBACK");
    assertThat(patient.get()).isEqualTo("00000");
    assertThat(second.rows("SELECT count(*) FROM t")).containsExactly("10000");
  }

  private static CompletableFuture<String> blocked(
      CompletableFuture<String> state, String pid, Sql blocker) {
    String isBlocker = "SELECT pg_backend_pid() = ANY (pg_blocking_pids(" + pid + "))";
    await().atMost(DEADLINE).until(() -> state.isDone() || blocker.rows(isBlocker).contains("t"));
    assertThat(state).isNotDone();
    return state;
  }
}
