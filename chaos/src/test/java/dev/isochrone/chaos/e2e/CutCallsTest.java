package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.core.grpc.GrpcDepartureCalls;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Controllers reach the leader of an heir's partition through any of its replicas. */
@Tag("full")
class CutCallsTest {
  @Test
  void cut_askedOfFollowers_isRedirectedToAPortThatServesIt(@TempDir Path dir) throws Exception {

    try (RunningCluster cluster = RunningCluster.start(ClusterBuilder.in(dir).region(EU_WEST, 3));
        Channels channels =
            Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      Directory directory = cluster.client(EU_WEST).directory();
      var partition = new OriginPartition(directory.region(EU_WEST).orElseThrow().origin(), 0);
      Cut unknown = new Cut(new Region("us-east"), 1, Optional.empty(), Optional.empty());
      var calls = new GrpcDepartureCalls(channels);

      // The leader refuses this cut for now. So a call tries further replicas, and may end with a
      // follower's redirect; the next one begins with another replica.
      RunningCluster.await()
          .untilAsserted(() -> {
            for (int i = 0; i < cluster.nodes(EU_WEST).size(); i++) {
              String answer =
                  calls
                      .cut(directory, partition, unknown)
                      .join()
                      .fold(Object::toString, Refusal::message);
              assertThat(answer)
                  .isIn(
                      Refusals.OTHER_DIRECTORY.message(),
                      "the leader is " + cluster.leader(EU_WEST));
            }
          });
    }
  }
}
