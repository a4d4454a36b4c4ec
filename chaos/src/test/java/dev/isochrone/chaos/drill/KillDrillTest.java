package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.bench.BenchTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills processes of a three-node region under load with {@code kill -9}: any node, the leader, or
 * all nodes at once. After each round the nodes restart from their disks, and the results of all
 * rounds must match what clients were told.
 *
 * <p>Runs three rounds by default; {@code -Ddrill.rounds=20} runs more, and {@code -Ddrill.seed=N}
 * selects other victims.
 */
@Tag("full")
@Tag("processes")
class KillDrillTest {
  private static final int ROUNDS = Integer.getInteger("drill.rounds", 3);
  private static final long SEED = Long.getLong("drill.seed", 1);

  /**
   * Number of acknowledged writes before and after each kill, so that nodes are killed under load.
   */
  private static final int WRITES_AROUND_KILL = 60;

  /** Number of concurrent reads. */
  private static final int CONCURRENT_READS = 128;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
  private final DrillClients clients = new DrillClients();

  /** The nodes to kill in each round. */
  private enum Victims {
    ANY_ONE,
    LEADER,
    ALL;

    static Victims of(int round) {
      return values()[round % values().length];
    }
  }

  @Test
  @Timeout(1_800)
  void kill_underLoad_losesAndRepeatsNoWrite(@TempDir Path dir) throws Exception {
    LocalDeployment cluster =
        BenchTable.cluster(dir)
            .tables(BenchTable.table())
            .startProcesses(InstalledServers.program(), InstalledServers.program());
    try {
      for (int round = 0; round < ROUNDS; round++) {
        Victims victims = Victims.of(round);
        runRound(cluster, victims);
        assertThat(violations(cluster)).as("round %d, %s", round, victims).isEmpty();
      }
    } finally {
      cluster.kill(cluster.serverNames());
    }
    assertThat(clients.clientLog().increments()).isNotEmpty();
  }

  private void runRound(LocalDeployment cluster, Victims victims) throws Exception {
    List<String> killed = nodesOf(victims, cluster);
    try (IsochroneClient client = client(cluster)) {
      clients.start(client);
      try {
        awaitWrites();
        cluster.kill(killed);
        if (killed.size() == 1) {
          awaitWrites(); // The remaining majority continues.
        }
        cluster.start(killed);
        cluster.awaitHealthy(TIMEOUT);
        awaitWrites();
      } finally {
        clients.stop();
      }
    }
    assertThat(clients.exceptions()).isEmpty();
  }

  private List<String> nodesOf(Victims victims, LocalDeployment cluster) throws Exception {
    List<String> nodes = cluster.nodes().stream().map(LocalDeployment.Server::name).toList();
    return switch (victims) {
      case ANY_ONE -> List.of(nodes.get(random.nextInt(nodes.size())));
      case LEADER -> Leaders.await(cluster, BenchTable.HOME);
      case ALL -> nodes;
    };
  }

  private void awaitWrites() {
    long target = clients.acknowledged() + WRITES_AROUND_KILL;
    await().until(() -> clients.acknowledged() >= target || !clients.exceptions().isEmpty());
  }

  private List<String> violations(LocalDeployment cluster) throws Exception {
    ClientLog clientLog = clients.clientLog();
    Map<String, Long> values;
    try (IsochroneClient client = client(cluster)) {
      values = values(client.table("bench"), clientLog);
    }
    List<FinalRows.Replica> replicas =
        await()
            .until(
                () -> replicas(cluster),
                all ->
                    all.size() == cluster.nodes().size()
                        && all.stream().map(FinalRows.Replica::appliedIndex).distinct().count()
                            == 1);
    return DrillChecker.violations(clientLog, new FinalRows(values, replicas));
  }

  /** Reads all rows strongly, in batches. */
  private static Map<String, Long> values(Table table, ClientLog clientLog) {
    List<String> rows =
        Stream.concat(
                clientLog.writes().stream().map(ClientLog.Write::row),
                DrillClients.COUNTERS.stream())
            .toList();
    Map<String, Long> values = new HashMap<>();
    for (int from = 0; from < rows.size(); from += CONCURRENT_READS) {
      Map<String, CompletableFuture<ReadAnswer>> reads = new HashMap<>();
      for (String row : rows.subList(from, Math.min(from + CONCURRENT_READS, rows.size()))) {
        reads.put(row, table.getAsync(new KeyForm.Text(row), Consistency.STRONG));
      }
      reads.forEach((row, read) ->
          read.join()
              .document()
              .ifPresent(document -> values.put(row, DrillClients.number(document))));
    }
    return values;
  }

  private static List<FinalRows.Replica> replicas(LocalDeployment cluster) throws Exception {
    List<FinalRows.Replica> replicas = new ArrayList<>();
    Collection<Outcome<NodeStatus>> statuses;
    try (IsochroneClient client = client(cluster)) {
      statuses = client.status().values();
    }
    for (Outcome<NodeStatus> status : statuses) {
      if (status instanceof Outcome.Done<NodeStatus> done) {
        for (ReplicaStatus replica : done.value().replicas()) {
          replicas.add(
              new FinalRows.Replica(
                  done.value().node(),
                  replica.progress().appliedIndex(),
                  new ByteWriter(24)
                      .raw(replica.digest())
                      .u64(replica.sessionDigest().orElseThrow())
                      .toBytes()));
        }
      }
    }
    return replicas;
  }

  private static IsochroneClient client(LocalDeployment cluster) throws Exception {
    return IsochroneClient.connect(cluster.clientConfig().withTimeout(Duration.ofSeconds(20)));
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50));
  }
}
