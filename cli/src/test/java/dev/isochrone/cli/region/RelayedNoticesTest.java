package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idle notices travel through the trees of a cluster that is too large to send them directly. */
@Tag("full")
class RelayedNoticesTest {
  private static final String[] REGIONS = {"r1", "r2", "r3", "r4", "r5", "r6", "r7"};

  /** The roots of the first two regions store nothing, so notices go up, across and down. */
  @Test
  void get_rowOfAnIdleRegion_statesLessStalenessThanItsFrontier(@TempDir Path dir)
      throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, REGIONS)) {
      cluster.startAll(REGIONS);
      List<String> second = new ArrayList<>();
      for (String region : REGIONS) {
        second.add(cluster.startSecondNode(region));
      }
      eventually(() ->
          done(
              Command.at(
                  second.get(0), "table create rows --key id:int64 --pinned r1".split(" ", -1))));
      eventually(() -> done(Command.at(second.get(0), "node", "drain", "r1-a")));
      eventually(() -> done(Command.at(second.get(1), "node", "drain", "r2-a")));
      PartitionReplica copy = cluster.node("r2-b").replica(0).orElseThrow();
      Origin home = cluster.directory("r1").region(new Region("r1")).orElseThrow().origin();

      try (IsochroneClient client =
          IsochroneClient.connect(ClientConfig.forEndpoints(second.get(1)))) {
        Table rows = client.table("rows");
        eventually(() -> {
          long before = System.currentTimeMillis();
          Duration stated =
              rows.get(KeyForm.of(1), Consistency.EVENTUAL).header().staleness().orElseThrow();
          long frontierAge = before - copy.frontier(home).frontier().millis();
          assertThat(stated.toMillis()).isLessThan(frontierAge - 100);
        });
      }
      assertThat(cluster.failures).isEmpty();
    }
  }
}
