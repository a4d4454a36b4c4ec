package dev.isochrone.zone.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Times are those of the simulation. */
@Tag("ci")
class FailureDetectorTest {
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @ForSeeds(10)
  void deadNode_among300_isSuspectedEverywhereWithinTenSecondsAndForgivenAfterItsRestart(
      long seed) {
    GossipingCluster cluster = new GossipingCluster(300, seed);
    cluster.run(Duration.ofSeconds(5));
    NodeId dead = cluster.nodes.get((int) (seed * 37 % 300));

    for (int life = 0; life < 2; life++) {
      cluster.kill(dead);
      assertThat(cluster.runUntilSuspected(List.of(dead))).isLessThanOrEqualTo(TEN_SECONDS);
      cluster.start(dead);
      assertThat(cluster.runUntilSuspected(List.of())).isLessThanOrEqualTo(TEN_SECONDS);
    }
  }

  @Test
  @Tag("full")
  void livingNodes_forAnHour_areNeverSuspected() {
    GossipingCluster cluster = new GossipingCluster(300, 1);
    for (int second = 0;
        second < 3_600;
        second++) { // A suspicion is known for longer than a second.
      cluster.run(Duration.ofSeconds(1));
      assertThat(cluster.opinions()).as("second %s", second).containsExactly(List.of());
    }
  }

  @Test
  void traffic_ofTheBusiestOf300_isAtMostTwiceThatOf12() {
    GossipingCluster small = new GossipingCluster(12, 1);
    GossipingCluster large = new GossipingCluster(300, 1);

    small.run(MINUTE);
    large.run(MINUTE);

    assertThat(Collections.max(large.messages.values()))
        .isLessThanOrEqualTo(2 * Collections.max(small.messages.values()));
    assertThat(Collections.max(large.bytes.values()))
        .isLessThanOrEqualTo(2 * Collections.max(small.bytes.values()));
  }

  @ForSeeds(5)
  void brokenPathBetweenTwoRegions_isBridgedByHelpers(long seed) {
    GossipingCluster cluster = new GossipingCluster(48, seed);
    cluster.cut(
        (from, to) -> GossipingCluster.isInRegion(from, 0) && GossipingCluster.isInRegion(to, 1));

    for (int second = 0; second < 60; second++) {
      cluster.run(Duration.ofSeconds(1));
      assertThat(cluster.opinions()).containsExactly(List.of());
    }
  }

  @ForSeeds(5)
  void deadRegion_isSuspectedWhole(long seed) {
    GossipingCluster cluster = new GossipingCluster(300, seed);
    List<NodeId> region =
        cluster.nodes.stream().filter(node -> GossipingCluster.isInRegion(node, 3)).toList();

    region.forEach(cluster::kill);

    assertThat(cluster.runUntilSuspected(region)).isLessThanOrEqualTo(TEN_SECONDS.multipliedBy(2));
  }

  @ForSeeds(10)
  void longPartition_heals(long seed) {
    GossipingCluster cluster = new GossipingCluster(48, seed);
    cluster.cut(
        (from, to) -> GossipingCluster.isInRegion(from, 0) != GossipingCluster.isInRegion(to, 0));
    cluster.run(MINUTE.multipliedBy(2));
    assertThat(cluster.opinions().stream().map(List::size)).containsExactlyInAnyOrder(6, 42);

    cluster.cut((from, to) -> false);

    assertThat(cluster.runUntilSuspected(List.of())).isLessThanOrEqualTo(MINUTE);
  }

  @Test
  void smallestClusters_work() {
    GossipingCluster alone = new GossipingCluster(1, 1);
    GossipingCluster pair = new GossipingCluster(2, 1);
    alone.run(MINUTE);
    pair.kill(pair.nodes.get(0));

    assertThat(alone.messages).isEmpty();
    assertThat(pair.runUntilSuspected(List.of(pair.nodes.get(0)))).isLessThanOrEqualTo(TEN_SECONDS);
  }
}
