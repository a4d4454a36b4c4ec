package dev.isochrone.region.departures;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ring.LayoutPlanner;
import dev.isochrone.region.directory.Places;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Asia is lost. Each region has two partitions. */
public class RemovalSurveyTest {
  private static final RegionEntry LOST = region(ASIA, 3);

  @Test
  void survey_survivorsDiffer_shareTheLeastFrontierAndLoseAfterTheBestRegions() {
    RemovalSurvey survey =
        survey(
            node(EU, leader(0, 50, 40), leader(1, 30, 60)),
            node(US, leader(0, 90, 80), leader(1, 70, 20)));

    assertThat(survey.checkLost()).isEmpty();
    assertThat(survey.sharedUpTo()).isEqualTo(new HlcTimestamp(20));
    assertThat(survey.changes(table -> List.of(US)))
        .containsExactly(
            new RemovalPreview.TableChange(
                TableName.parse("rows"),
                List.of(US),
                Optional.of(10L),
                0,
                Optional.of(new HlcTimestamp(30))));
  }

  @Test
  void changes_aPartitionHasNoLeader_countsNoRows() {
    assertThat(survey(node(US, leader(0, 90, 80), replica(1, 70, 20))).changes(any -> List.of(US)))
        .extracting(RemovalPreview.TableChange::rows)
        .containsExactly(Optional.empty());
  }

  @Test
  void changes_rowsAreStillOnTheirWayFromTheLostRegion_namesTheirTable() {
    TableSpec table = Places.pinned("rows", EU);
    HomeOverrides homes =
        new HomeOverrides(
            Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]),
            new TreeMap<>(
                Map.of(
                    table.id(),
                    new TreeMap<>(
                        Map.of(
                            Bytes.wrap(new byte[HomeOverrides.TOKEN_BYTES]),
                            new HomeOverrides.MovedHome(
                                US, 4, new TreeMap<>(Map.of(EU, 3, ASIA, 4))))))),
            new HomeVersions(4, new TreeMap<>()));

    assertThat(
            survey(table, homes, node(US, replica(0, 90, 80), replica(1, 70, 20)))
                .changes(any -> List.of()))
        .extracting(RemovalPreview.TableChange::lostAfter)
        .containsExactly(Optional.of(new HlcTimestamp(20)));
  }

  @Test
  void changes_anotherRegionIsFailedOver_namesItsWritesThatOnlyTheLostOneMayHave() {
    HomeOverrides homes =
        new HomeOverrides(
            Bytes.EMPTY, new TreeMap<>(), new HomeVersions(3, new TreeMap<>(Map.of(EU, 3))));

    assertThat(
            survey(
                    Places.pinned("rows", EU),
                    homes,
                    node(US, replica(0, 90, 80), replica(1, 70, 20)))
                .changes(any -> List.of()))
        .extracting(RemovalPreview.TableChange::lostAfter)
        .containsExactly(Optional.of(HlcTimestamp.MIN));
  }

  @Test
  void sharedUpTo_aFrontierIsUnknown_isTheLeastTime() {
    NodeStatus eu = node(EU, replica(0, 50, 40), replica(1, 30, 60));

    assertThat(
            List.of(
                survey(eu),
                survey(eu, node(US, replica(0, 90, 80))),
                survey(eu, node(US, replica(0, 90, 80), replica(1, 70)))))
        .extracting(RemovalSurvey::sharedUpTo)
        .containsOnly(HlcTimestamp.MIN);
  }

  @Test
  void checkHealthy_partitionWithoutLeader_namesIt() {
    assertThat(survey(node(EU, replica(0))).checkHealthy().orElseThrow().message())
        .contains("partition 0 of eu-west has no leader");
  }

  @Test
  void checkHealthy_anotherRegionIsFailedOver_waitsForTheEnd() {
    HomeOverrides homes =
        new HomeOverrides(
            Bytes.EMPTY, new TreeMap<>(), new HomeVersions(3, new TreeMap<>(Map.of(EU, 3))));

    assertThat(survey(homes, node(EU, replica(0))).checkHealthy().orElseThrow().message())
        .contains("the failover of eu-west has not ended");
  }

  private static RemovalSurvey survey(NodeStatus... nodes) {
    return survey(HomeOverrides.NONE, nodes);
  }

  private static RemovalSurvey survey(HomeOverrides homes, NodeStatus... nodes) {
    return survey(Places.pinned("rows", ASIA), homes, nodes);
  }

  private static RemovalSurvey survey(TableSpec table, HomeOverrides homes, NodeStatus... nodes) {
    return new RemovalSurvey(
        new Directory(
            1,
            Places.CLUSTER,
            new TreeMap<>(Map.of(EU, region(EU, 1), US, region(US, 2), ASIA, LOST)),
            new TreeMap<>(Map.of(table.name(), table)),
            new TreeMap<>(),
            homes,
            table.id(),
            List.of(new Departure(ASIA, LOST.origin(), Departure.Stage.LOST, HlcTimestamp.MIN)),
            Set.of(),
            CopyPlan.NONE),
        LOST,
        List.of(nodes));
  }

  public static RegionEntry region(Region region, int origin) {
    NodeEntry node = Places.node(region, 0).entry();
    return new RegionEntry(
        region,
        new Origin(origin),
        LayoutPlanner.plan(List.of(node), 2, 1),
        new TreeMap<>(Map.of(node.id(), node)));
  }

  public static NodeStatus node(Region region, ReplicaStatus... replicas) {
    return new NodeStatus(
        region, Places.node(region, 0).entry().id(), HlcTimestamp.MIN, List.of(replicas));
  }

  /** A follower with five rows of the lost region, and these frontiers of its partitions. */
  private static ReplicaStatus replica(int partition, long... frontiers) {
    return replica(partition, /* receivedFreeze= */ 0, frontiers);
  }

  public static ReplicaStatus replica(int partition, int receivedFreeze, long[] frontiers) {
    return status(partition, /* leads= */ false, receivedFreeze, frontiers);
  }

  private static ReplicaStatus leader(int partition, long... frontiers) {
    return status(partition, /* leads= */ true, /* receivedFreeze= */ 0, frontiers);
  }

  private static ReplicaStatus status(
      int partition, boolean leads, int receivedFreeze, long[] frontiers) {
    return new ReplicaStatus(
        partition,
        new ReplicaStatus.Leadership(1, leads, Optional.empty()),
        new ReplicaStatus.Progress(1, 1, 1, List.of()),
        HlcTimestamp.MIN,
        new ReplicaStatus.Outbox(0, 0, List.of()),
        IntStream.range(0, frontiers.length)
            .mapToObj(i ->
                new ReplicaStatus.Arrived(
                    ASIA,
                    new OriginPartition(LOST.origin(), i),
                    1,
                    new HlcTimestamp(frontiers[i]),
                    Duration.ZERO,
                    receivedFreeze,
                    /* isFreezeWithheld= */ false))
            .toList(),
        List.of(new ReplicaStatus.RowCount(TableName.parse("rows"), ASIA, 5)),
        new ReplicaStatus.Storage(0, 0, 0, 0),
        new ReplicaStatus.RowCache(0, 0, 0),
        new ReplicaStatus.Queue(0, 0, 0),
        Bytes.wrap(new byte[ReplicaStatus.DIGEST_BYTES]));
  }
}
