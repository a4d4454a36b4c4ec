package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogsTest {
  @Test
  void firstBehind_followerReplaysItsLog_namesIt() {
    assertThat(
            Backlogs.firstBehind(
                List.of(applied("a", "us", 0, 40_000), applied("b", "us", 0, 7_000))))
        .contains(new NodeId("b"));
  }

  @Test
  void firstBehind_usualLagOrOtherPartitions_isEmpty() {
    assertThat(
            Backlogs.firstBehind(
                List.of(
                    applied("a", "us", 0, 40_000),
                    applied("b", "us", 0, 39_000),
                    applied("b", "us", 1, 0),
                    applied("c", "eu", 0, 0))))
        .isEmpty();
  }

  private static Backlogs.Applied applied(String node, String region, int partition, long millis) {
    return new Backlogs.Applied(new NodeId(node), new Region(region), partition, millis);
  }
}
