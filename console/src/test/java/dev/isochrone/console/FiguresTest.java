package dev.isochrone.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.console.LoadCalls.Point;
import dev.isochrone.console.WorldCalls.RegionLink;
import dev.isochrone.console.WorldCalls.State;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.wire.cluster.ReplicaStatus.Behind;
import dev.isochrone.wire.cluster.ReplicaStatus.Link;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Sums must not hide what is unknown. */
class FiguresTest {
  private static final Region EU = new Region("eu");
  private static final Region US = new Region("us");

  @Test
  void sum_allPartitionsReport_isTheWorstOfThem() {
    RegionLink sum = WorldCalls.sum(EU, US, 2, List.of(streaming(9_000, 0), streaming(300, 7)));

    assertThat(sum.state()).isEqualTo(State.LAGGING);
    assertThat(sum.lag()).contains(Duration.ofSeconds(9));
    assertThat(sum.loss()).contains(Duration.ofMillis(300));
    assertThat(sum.changes()).isEqualTo(7);
  }

  @Test
  void sum_aLeaderIsMissing_hasNoLag() {
    RegionLink sum = WorldCalls.sum(EU, US, 2, List.of(streaming(300, 0)));

    assertThat(sum.state()).isEqualTo(State.UNKNOWN);
    assertThat(sum.lag()).isEmpty();
    assertThat(sum.loss()).isEmpty();
  }

  @Test
  void points_nodesWithUnequalSamples_countEachNodeOnceAndWeighLatency() {
    List<NodeSample> busy =
        List.of(sample(1_000, 80, 1), sample(6_000, 100, 1), sample(11_000, 0, 0));
    List<NodeSample> slow = List.of(sample(4_000, 10, 11));

    assertThat(LoadCalls.points(EU, List.of(busy, slow)))
        .containsExactly(
            new Point(EU, 0, 2, 100, Optional.of(2.0), Optional.empty(), 25),
            new Point(EU, LoadCalls.STEP_MILLIS, 1, 0, Optional.empty(), Optional.empty(), 25));
  }

  @Test
  void sum_ofStatements_needsTheCountsOfAllNodes() {
    NodeSample counted =
        new NodeSample(
            0, 0, 0, Optional.empty(), 0, Map.of(), Optional.of(new NodeSample.Statements(3, 1)));

    assertThat(LoadCalls.sum(List.of(List.of(counted, counted), List.of(counted)), 2))
        .contains(new NodeSample.Statements(9, 3));
    assertThat(LoadCalls.sum(List.of(List.of(counted)), 2)).isEmpty();
    assertThat(LoadCalls.sum(List.of(List.of(counted), List.of(sample(0, 0, 0))), 2)).isEmpty();
  }

  private static Link streaming(long lagMillis, long rows) {
    return new Link(
        US,
        LinkState.STREAMING,
        "",
        0,
        new Behind(Optional.of(Duration.ofMillis(lagMillis)), rows, 0),
        0);
  }

  private static NodeSample sample(long at, double requests, double latency) {
    return new NodeSample(at, requests, latency, Optional.empty(), 250, Map.of(), Optional.empty());
  }
}
