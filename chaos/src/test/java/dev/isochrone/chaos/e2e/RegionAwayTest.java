package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.store.record.PeerProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region is away for longer than the others keep changes for it. */
@Tag("full")
class RegionAwayTest {
  private static final int ROWS = 400;
  private static final int ROW_BYTES = 2_000;

  private static final DiskWatermarks SMALL_OUTBOX =
      new DiskWatermarks(
          0.85, 0.92, 0.9, Optional.of(new OutboxLimits(100_000, Duration.ofDays(1))));

  @Test
  void region_awayTooLong_getsAllRowsWhenItReturns(@TempDir Path dir) throws Exception {

    try (RunningCluster cluster =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 1)
                .region(US_EAST, 1)
                .tables(StrictTables.letters())
                .overrides(
                    NodeOverrides.ofSettings(
                        node -> node.with(draft -> draft.disk = SMALL_OUTBOX))))) {
      Table table = cluster.client(EU_WEST).table("letters");
      table.put("FR/9999", text("old"));
      table.put("FR/0", text("old"));
      cluster.awaitConverged(EU_WEST);
      List<NodeId> away = cluster.nodes(US_EAST).stream().map(NodeEntry::id).toList();
      away.forEach(cluster.servers::kill);

      table.delete("FR/9999");
      for (int id = 0; id < ROWS; id++) {
        table.put("FR/" + id, text("x".repeat(ROW_BYTES)));
      }

      RunningCluster.await()
          .untilAsserted(() -> {
            assertThat(peer(cluster).state()).isEqualTo(PeerProgress.State.NEEDS_BOOTSTRAP);
            table.put("FR/1", text("last"));
            assertThat(cluster.replica(cluster.leader(EU_WEST)).metadata().outbox())
                .matches(outbox -> outbox.last() - outbox.trimmed() <= 1);
          });

      for (NodeId node : away) {
        cluster.servers.start(node);
      }

      RunningCluster.await()
          .until(() -> peer(cluster), peer -> peer.copy().isEmpty() && peer.acknowledged() > ROWS);
      Table copy = cluster.client(US_EAST).table("letters");
      for (int id = 0; id < ROWS; id++) {
        assertThat(copy.get("FR/" + id, Consistency.EVENTUAL).document())
            .as("row " + id)
            .isPresent();
      }
      assertThat(copy.get("FR/9999", Consistency.EVENTUAL).document()).isEmpty();
      assertThat(copy.get("FR/1", Consistency.EVENTUAL).document()).contains(text("last"));
      assertThat(cluster.errors()).isEmpty();
    }
  }

  private static PeerProgress peer(RunningCluster cluster) {
    return cluster
        .replica(cluster.leader(EU_WEST))
        .metadata()
        .parts()
        .peers()
        .values()
        .iterator()
        .next();
  }

  private static Document text(String text) {
    return Document.of(Map.of("text", new Value.Text(text)));
  }
}
