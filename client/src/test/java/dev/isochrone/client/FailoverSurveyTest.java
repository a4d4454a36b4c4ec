package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.CommitWrites;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * The region {@code old} fails over to {@code heir}. Each region has one node and one partition.
 */
class FailoverSurveyTest {
  private static final RegionEntry OLD = region("old", 1);
  private static final RegionEntry HEIR = region("heir", 2);
  private static final RegionEntry OTHER = region("other", 3);
  private static final TableSpec TABLE =
      new TableSpec(
          1,
          TableName.parse("t"),
          List.of(new KeyColumn("id", KeyType.INT64)),
          1,
          List.of(),
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_ROW, new HomeRule.Pinned(OLD.region()), Partitioning.HASH),
          TableSpec.Versions.FIRST);
  private static final Map<Integer, UnreceivedWrites> NOTHING_COUNTED =
      Map.of(0, new UnreceivedWrites(Map.of(), /* isComplete= */ true));

  @Test
  void preview_moveIsUnderWay_countsItsNewHomeAsHeir() {
    FailoverSurvey survey =
        survey(
            moved(OTHER, OLD, Map.of()),
            node(OLD),
            node(HEIR, from(OLD, 90, 3)),
            node(OTHER, from(OLD, 20, 0)));

    assertThat(survey.queries().keySet().iterator().next().heirs())
        .extracting(UnreceivedQuery.Heir::region)
        .containsExactly(HEIR.region(), OTHER.region());
    FailoverPreview preview = survey.preview(NOTHING_COUNTED, Map.of());
    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(20));
    assertThat(preview.warnings()).anyMatch(warning -> warning.contains("on their way to other"));
  }

  @Test
  void preview_moveHasEnded_ignoresItsNewHome() {
    FailoverPreview preview =
        survey(
                moved(OTHER, OLD, Map.of()),
                node(OLD),
                node(HEIR, from(OLD, 90, 3)),
                node(OTHER, from(OLD, 20, 3)))
            .preview(NOTHING_COUNTED, Map.of());

    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(90));
    assertThat(preview.lost()).isEqualTo(FailoverPreview.Loss.NONE);
  }

  @Test
  void preview_regionIsHeirOfOpenFailover_namesTheEarlierRegionsWritesToo() {
    FailoverPreview preview =
        survey(
                moved(OLD, OTHER, Map.of(OTHER.region(), 3)),
                node(OLD),
                node(HEIR, from(OLD, 90, 3), from(OTHER, 10, 0)))
            .preview(NOTHING_COUNTED, Map.of());

    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(10));
    assertThat(preview.lost().isExact()).isFalse();
  }

  @Test
  void with_failoverChoseAnotherHeir_previewsThatHeir() {
    NodeStatus[] nodes = {node(OLD), node(HEIR, from(OLD, 90, 0)), node(OTHER, from(OLD, 20, 0))};
    Directory after = survey(moved(OTHER, OLD, Map.of(OLD.region(), 3)), nodes).directory();

    FailoverPreview preview =
        survey(moved(HEIR, OTHER, Map.of()), nodes).with(after).preview(NOTHING_COUNTED, Map.of());

    assertThat(preview.heirs()).containsEntry(TABLE.name(), OTHER.region());
    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(20));
  }

  @Test
  void preview_transactionalTable_joinsBothCountsWithoutCompletedCommits() {
    FailoverSurvey survey = transactional(/* keepsAll= */ false, Map.of());
    RevertedQuery query = survey.revertedQueries().keySet().iterator().next();
    Map<Integer, UnreceivedWrites> unreceived =
        Map.of(
            0,
            new UnreceivedWrites(
                Map.of(), /* isComplete= */ true, List.of(write(1), write(2), write(3))));
    RevertedWrites reverted =
        new RevertedWrites(List.of(write(1)), Set.of(3L), /* isComplete= */ true);

    FailoverPreview preview = survey.preview(unreceived, Map.of(query, reverted));

    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(45));
    assertThat(preview.lost()).isEqualTo(loss(3, 2, true));
    assertThat(preview.lostTransactions()).contains(loss(2, 2, true));
    assertThat(preview.warnings()).noneMatch(warning -> warning.contains("can tear"));
    assertThat(survey.preview(unreceived, Map.of()).lostTransactions()).contains(loss(3, 3, false));
    assertThat(survey.preview(Map.of(), Map.of(query, reverted)).lost())
        .isEqualTo(loss(1, 1, false));
  }

  @Test
  void preview_keepsAllWhileAnotherFailoverIsOpen_hasNoCutAndWarnsOfBoth() {
    FailoverPreview preview =
        transactional(/* keepsAll= */ true, Map.of(OTHER.region(), 3))
            .preview(NOTHING_COUNTED, Map.of());

    assertThat(preview.tables().get(0).completeUpTo()).contains(new HlcTimestamp(90));
    assertThat(preview.warnings()).filteredOn(warning -> warning.contains("can tear")).hasSize(2);
  }

  private static FailoverSurvey transactional(boolean keepsAll, Map<Region, Integer> failovers) {
    HomeOverrides homes =
        new HomeOverrides(
            Bytes.wrap(new byte[HomeOverrides.TOKEN_BYTES]),
            new TreeMap<>(),
            new HomeVersions(3, new TreeMap<>(failovers)));
    return survey(
        TABLE.with(TableAttributes.DEFAULT.transactional()),
        keepsAll,
        homes,
        node(OLD),
        node(HEIR, from(OLD, 90, 0)));
  }

  private static CommitWrites write(long commit) {
    return new CommitWrites(
        commit, TABLE.id(), new UnreceivedWrites.Writes(1, new HlcTimestamp(commit)));
  }

  private static FailoverPreview.Loss loss(long count, long newest, boolean isExact) {
    return new FailoverPreview.Loss(count, Optional.of(new HlcTimestamp(newest)), isExact);
  }

  private static HomeOverrides moved(
      RegionEntry to, RegionEntry from, Map<Region, Integer> failovers) {
    HomeOverrides.MovedHome home =
        new HomeOverrides.MovedHome(to.region(), 3, new TreeMap<>(Map.of(from.region(), 3)));
    Bytes token = Bytes.wrap(new byte[HomeOverrides.TOKEN_BYTES]);
    return new HomeOverrides(
        token,
        new TreeMap<>(Map.of(TABLE.id(), new TreeMap<>(Map.of(token, home)))),
        new HomeVersions(3, new TreeMap<>(failovers)));
  }

  private static FailoverSurvey survey(HomeOverrides homes, NodeStatus... nodes) {
    return survey(TABLE, /* keepsAll= */ false, homes, nodes);
  }

  private static FailoverSurvey survey(
      TableSpec table, boolean keepsAll, HomeOverrides homes, NodeStatus... nodes) {
    return new FailoverSurvey(
        new Directory(
            1,
            new Directory.Cluster(new ClusterId("0".repeat(31) + "1"), "test"),
            new TreeMap<>(Map.of(OLD.region(), OLD, HEIR.region(), HEIR, OTHER.region(), OTHER)),
            new TreeMap<>(Map.of(TABLE.name(), table)),
            new TreeMap<>(),
            homes),
        OLD,
        new FailoverPlan(
            FailoverPlan.Stage.PLANNED,
            List.of(new FailoverPlan.TableHeir(TABLE.name(), Optional.of(HEIR.region()), "")),
            /* isControllerAnswering= */ false,
            Optional.empty(),
            3),
        List.of(nodes),
        keepsAll);
  }

  private static RegionEntry region(String name, int origin) {
    NodeId id = new NodeId(name);
    Endpoint at = new Endpoint(id, name, 7_430);
    return new RegionEntry(
        new Region(name),
        new Origin(origin),
        new Layout(1, List.of(new PartitionEntry(0, List.of(SlotRange.ALL), List.of(id)))),
        new TreeMap<>(Map.of(id, new NodeEntry(id, new Zone("a"), at, at, Optional.empty()))));
  }

  private static ReplicaStatus.Arrived from(RegionEntry writer, long frontier, int freeze) {
    return new ReplicaStatus.Arrived(
        writer.region(),
        new OriginPartition(writer.origin(), 0),
        1,
        new HlcTimestamp(frontier),
        Duration.ZERO,
        freeze,
        /* isFreezeWithheld= */ false,
        new HlcTimestamp(frontier / 2));
  }

  private static NodeStatus node(RegionEntry region, ReplicaStatus.Arrived... arrived) {
    ReplicaStatus leader =
        new ReplicaStatus(
            0,
            new ReplicaStatus.Leadership(1, /* leads= */ true, Optional.empty()),
            new ReplicaStatus.Progress(1, 1, 1, List.of()),
            HlcTimestamp.MIN,
            new ReplicaStatus.Outbox(0, 0, List.of()),
            List.of(arrived),
            List.of(),
            new ReplicaStatus.Storage(0, 0, 0, 0),
            new ReplicaStatus.RowCache(0, 0, 0),
            new ReplicaStatus.Queue(0, 0, 0),
            Bytes.wrap(new byte[ReplicaStatus.DIGEST_BYTES]));
    return new NodeStatus(
        region.region(), region.nodes().firstKey(), HlcTimestamp.MIN, List.of(leader));
  }
}
