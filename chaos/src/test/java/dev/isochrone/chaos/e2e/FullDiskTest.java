package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.wire.cluster.LeaderOrder;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.store.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of a region of three have full disks: their limit is below any use. */
@Tag("full")
class FullDiskTest {
  private static final NodeId A = new NodeId("eu-west-a");
  private static final NodeId B = new NodeId("eu-west-b");
  private static final NodeId C = new NodeId("eu-west-c");
  private static final Document ROW = Document.of(Map.of("v", new Value.Text("x".repeat(500_000))));

  @TempDir Path dir;

  private final Set<NodeId> full = ConcurrentHashMap.newKeySet();
  private RunningCluster cluster;
  private Table table;

  @BeforeEach
  void start() throws Exception {
    cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .tables(StrictTables.letters().with(TableAttributes.DEFAULT.transactional()))
                .overrides(NodeOverrides.ofSettings(this::withDisk)));
    table = cluster.client(EU_WEST).table("letters");
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.errors()).isEmpty();
  }

  @Test
  void oneDiskFull_nodeHandsOverAndIsNotGivenLeadershipBack() throws Exception {
    fill(A);

    RunningCluster.await()
        .until(() -> cluster.replica(cluster.leader(EU_WEST)).transferLeadership(A).join());

    table.put("FR/1", ROW);
    assertThat(cluster.leader(EU_WEST)).isNotEqualTo(A);
    IsochroneClient client = cluster.client(EU_WEST);
    RunningCluster.await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> client.leadership().transfer(new LeaderOrder(EU_WEST, 0, A)))
                .isInstanceOfSatisfying(
                    RefusedException.class,
                    refused ->
                        assertThat(refused.refusal().code()).isEqualTo(RefusalCode.DISK_FULL)));
  }

  @Test
  void mostDisksFull_refuseWritesButTakeDeletionsAndFreeTheirLogs() throws Exception {
    for (int i = 0; i < 60; i++) {
      table.put("FR/" + i, ROW);
    }
    assertThat(cluster.replica(cluster.leader(EU_WEST)).group().logBytes())
        .isGreaterThan(28L << 20);

    fill(A);
    fill(B);

    RunningCluster.await()
        .until(
            () -> cluster.replica(C).checkWritable().map(Refusal::code),
            Optional.of(RefusalCode.DISK_FULL)::equals);
    RunningCluster.await()
        .until(() -> {
          table.delete("FR/1");
          return cluster.replica(A).group().logBytes() < 10 << 20;
        });
    assertThat(table.get("FR/1").document()).isEmpty();
  }

  @Test
  void allDisksFull_refuseCommitsButNotDeletionsAndGiveUpTheOldestHistory() throws Exception {
    HlcTimestamp first = timeOf(table.put("FR/1", ROW));
    for (int i = 0; i < 60; i++) {
      table.put("FR/1", ROW);
    }
    HlcTimestamp last = timeOf(table.put("FR/1", Document.EMPTY));
    assertThat(table.get("FR/1", ReadLevel.asOf(first)).document()).contains(ROW);
    IsochroneClient client = cluster.client(EU_WEST);
    KeyForm key = new KeyForm.Text("FR/1");

    for (NodeId node : List.of(A, B, C)) {
      fill(node);
    }

    for (NodeId node : List.of(A, B, C)) {
      RunningCluster.await()
          .until(() -> cluster.replica(node).store().historyLog().bytes() < 10 << 20);
    }
    assertThatThrownBy(() -> client.transact(tx -> tx.put(table, key, ROW)))
        .hasMessageContaining("disk");
    client.transact(tx -> tx.delete(table, key));
    assertThat(table.get("FR/1").document()).isEmpty();
    assertThat(table.get("FR/1", ReadLevel.asOf(last)).document()).contains(Document.EMPTY);
    assertThatThrownBy(() -> table.get("FR/1", ReadLevel.asOf(first)))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.refusal().code()).isEqualTo(RefusalCode.HISTORY_GONE));
  }

  private static HlcTimestamp timeOf(WriteAnswer written) {
    return written.header().version().orElseThrow().stamp().at();
  }

  private void fill(NodeId node) throws IOException {
    cluster.servers.kill(node);
    full.add(node);
    cluster.servers.start(node);
  }

  private ZoneNodeConfig withDisk(ZoneNodeConfig config) {
    return config.with(draft -> {
      draft.store =
          new StoreConfig(40L << 20, 192L << 20, Duration.ofSeconds(1), 64L << 20, 256L << 20);
      draft.disk =
          full.contains(config.node())
              ? new DiskWatermarks(1e-12, 2e-12, 1e-12, Optional.empty())
              : config.disk();
    });
  }
}
