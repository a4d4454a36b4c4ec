package dev.isochrone.region.homes;

import static dev.isochrone.region.departures.RemovalSurveyTest.node;
import static dev.isochrone.region.departures.RemovalSurveyTest.region;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.region.departures.RemovalSurveyTest;
import dev.isochrone.region.directory.Places;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FailoverEnderTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final Region ASIA = new Region("ap-south");
  private static final int VERSION = 5;

  @Test
  void findObstacle_namesAPartitionThatIsSilentOrLacksTheFreeze() {
    NodeStatus eu = node(EU, replica(0, VERSION), replica(1, VERSION + 1));

    assertThat(obstacle(Map.of(ASIA, VERSION), eu, node(US, replica(1, VERSION))))
        .contains("partition 0 of us-east");
    assertThat(
            obstacle(
                Map.of(ASIA, VERSION), eu, node(US, replica(0, VERSION), replica(1, VERSION - 1))))
        .contains("partition 1 of us-east");
    assertThat(
            obstacle(Map.of(ASIA, VERSION), eu, node(US, replica(0, VERSION), replica(1, VERSION))))
        .isEmpty();
  }

  @Test
  void findObstacle_childThatTheDirectoryLacks_waitsForIt() {
    NodeStatus eu = node(EU, replica(0, VERSION), replica(1, VERSION), replica(2, VERSION - 1));

    assertThat(obstacle(Map.of(ASIA, VERSION, US, VERSION - 1), eu))
        .contains("partition 2 of eu-west");
  }

  @Test
  void findObstacle_anotherRegionIsFailedOver_doesNotWaitForIt() {
    NodeStatus eu = node(EU, replica(0, VERSION), replica(1, VERSION));

    assertThat(obstacle(Map.of(ASIA, VERSION, US, VERSION - 1), eu)).isEmpty();
  }

  @Test
  void findBehind_homeVersionRoseDuringTheFailover_waitsUntilTheRegionHasItsFreezes() {
    Directory directory = directory(Map.of(EU, VERSION, US, VERSION + 1));
    NodeStatus behind = node(EU, replica(0, VERSION + 1), replica(1, VERSION));
    NodeStatus current = node(EU, replica(0, VERSION + 1), replica(1, VERSION + 1));

    assertThat(FailoverEnder.findBehind(directory, EU, List.of(behind)))
        .contains("partition 1 of eu-west lacks changes of ap-south");
    assertThat(FailoverEnder.findBehind(directory, EU, List.of(current))).isEmpty();
    assertThat(FailoverEnder.findBehind(directory, US, List.of())).isEmpty();
  }

  private static Optional<String> obstacle(Map<Region, Integer> failovers, NodeStatus... nodes) {
    return FailoverEnder.findObstacle(directory(failovers), ASIA, VERSION, List.of(nodes));
  }

  private static Directory directory(Map<Region, Integer> failovers) {
    return new Directory(
        1,
        Places.CLUSTER,
        new TreeMap<>(Map.of(EU, region(EU, 1), US, region(US, 2), ASIA, region(ASIA, 3))),
        new TreeMap<>(),
        new TreeMap<>(),
        new HomeOverrides(
            Bytes.EMPTY, new TreeMap<>(), new HomeVersions(VERSION + 1, new TreeMap<>(failovers))));
  }

  private static ReplicaStatus replica(int partition, int receivedFreeze) {
    return RemovalSurveyTest.replica(partition, receivedFreeze, new long[] {1, 1});
  }
}
