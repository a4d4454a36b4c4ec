package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.store.record.PeerProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region is away for longer than the others keep changes for it. */
@Tag("full")
class RegionAwayTest {
  private static final int ROWS = 400;
  private static final int ROW_BYTES = 2_000;

  private static final InProcessCluster.NodeOverrides SMALL_OUTBOX =
      new InProcessCluster.NodeOverrides() {
        @Override
        public Directory directory(NodeId node, Directory directory) {
          return directory;
        }

        @Override
        public ZoneNodeConfig settings(ZoneNodeConfig config) {
          OutboxLimits limits = new OutboxLimits(100_000, Duration.ofDays(1));
          return config.with(
              draft -> draft.disk = new DiskWatermarks(0.85, 0.92, 0.9, Optional.of(limits)));
        }
      };

  @Test
  void region_awayTooLong_getsAllRowsWhenItReturns(@TempDir Path dir) throws Exception {
    List<Zone> zones = List.of(new Zone("a"));
    try (ThreeRegionCluster cluster =
        ThreeRegionCluster.start(
            dir,
            new TreeMap<>(Map.of(EU_WEST, zones, US_EAST, zones)),
            List.of(StrictTables.letters()),
            RegionSettings.PLAIN,
            SMALL_OUTBOX)) {
      Table table = cluster.client(EU_WEST).table("letters");
      table.put("FR/9999", text("old"));
      table.put("FR/0", text("old"));
      cluster.awaitConverged(EU_WEST);
      List<NodeId> away = cluster.nodes(US_EAST).stream().map(NodeEntry::id).toList();
      away.forEach(cluster.cluster::kill);

      table.delete("FR/9999");
      for (int id = 0; id < ROWS; id++) {
        table.put("FR/" + id, text("x".repeat(ROW_BYTES)));
      }

      ThreeRegionCluster.await()
          .untilAsserted(
              () -> {
                assertThat(peer(cluster).state()).isEqualTo(PeerProgress.State.NEEDS_BOOTSTRAP);
                table.put("FR/1", text("last"));
                assertThat(cluster.replica(cluster.leader(EU_WEST)).metadata().outbox())
                    .matches(outbox -> outbox.last() - outbox.trimmed() <= 1);
              });

      for (NodeId node : away) {
        cluster.cluster.start(node);
      }

      ThreeRegionCluster.await()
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

  private static PeerProgress peer(ThreeRegionCluster cluster) {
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
