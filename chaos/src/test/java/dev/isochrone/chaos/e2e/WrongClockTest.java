package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One node of three has a wrong clock. Reads and writes go on, and the others' clocks stay right.
 */
@Tag("full")
class WrongClockTest {
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir Path dir;

  /** How far the nodes' wall clocks are ahead. */
  private final Map<NodeId, Long> aheadMillis = new ConcurrentHashMap<>();

  private RunningCluster cluster;
  private int writes;

  @BeforeEach
  void start() throws Exception {
    cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .tables(StrictTables.notes())
                .overrides(new OwnWallClocks()));
  }

  @AfterEach
  void stop() {
    assertThat(cluster.errors()).isEmpty();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {-HOUR_MILLIS, HOUR_MILLIS})
  void leader_clockIsSet_handsLeadershipOnUntilClockIsRight(long stepMillis) throws Exception {
    Table table = cluster.client(EU_WEST).table("notes");
    writeAndRead(table);
    NodeId wrong = cluster.leader(EU_WEST);

    aheadMillis.put(wrong, stepMillis);
    RunningCluster.await()
        .until(() -> {
          writeAndRead(table);
          return !replica(wrong).isLeader();
        });
    NodeId other = cluster.leader(EU_WEST);
    replica(other).transferLeadership(wrong).join();
    RunningCluster.await().until(() -> !cluster.leader(EU_WEST).equals(wrong));
    writeAndRead(table);
    assertThat(replica(wrong).metadata().time().closed().millis())
        .isLessThan(PhysicalClock.system().millis() + 1_000);

    aheadMillis.clear();
    RunningCluster.await()
        .until(() -> {
          NodeId leader = cluster.leader(EU_WEST);
          return leader.equals(wrong) || replica(leader).transferLeadership(wrong).join();
        });
    writeAndRead(table);
  }

  @Test
  void follower_startsWithClockAhead_servesWritesOfItsClients() throws Exception {
    NodeId leader = cluster.leader(EU_WEST);
    NodeId wrong =
        cluster.servers.nodes().stream()
            .filter(node -> !node.equals(leader))
            .findFirst()
            .orElseThrow();
    cluster.servers.kill(wrong);
    aheadMillis.put(wrong, HOUR_MILLIS);
    cluster.servers.start(wrong);

    String address =
        cluster.nodes(EU_WEST).stream()
            .filter(node -> node.id().equals(wrong))
            .findAny()
            .orElseThrow()
            .client()
            .address();
    ClientConfig config =
        ClientConfig.forEndpoints(address).withRegion(EU_WEST).withTimeout(Duration.ofSeconds(30));
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      writeAndRead(client.table("notes"));
    }
  }

  private void writeAndRead(Table table) throws RefusedException {
    Document document = Document.of(Map.of("v", new Value.Int64(++writes)));
    table.put("a", document);
    assertThat(table.get("a", Consistency.STRONG).document()).contains(document);
  }

  private PartitionReplica replica(NodeId node) {
    return cluster.replica(node);
  }

  private final class OwnWallClocks implements InProcessCluster.NodeOverrides {
    @Override
    public Directory directory(NodeId node, Directory directory) {
      return directory;
    }

    @Override
    public PhysicalClock wallClock(NodeId node, PhysicalClock defaultClock) {
      return () -> defaultClock.millis() + aheadMillis.getOrDefault(node, 0L);
    }
  }
}
