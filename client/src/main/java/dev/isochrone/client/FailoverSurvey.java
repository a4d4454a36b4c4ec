package dev.isochrone.client;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.FailoverPlan;
import dev.isochrone.wire.failover.UnreceivedQuery;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Concludes from the nodes' status what a failover loses. Pure.
 *
 * @param failed a region of the directory
 * @param nodes those that answered
 */
record FailoverSurvey(
    Directory directory, RegionEntry failed, FailoverPlan plan, List<NodeStatus> nodes) {
  /** The replica of a partition that knows most, and its node. */
  private record Source(NodeId node, ReplicaStatus replica) {}

  /** For each partition of the failed region that answered: the question, and the node to ask. */
  Map<UnreceivedQuery, NodeId> queries() {
    Map<UnreceivedQuery, NodeId> queries = new HashMap<>();
    for (PartitionEntry partition : failed.layout().partitions()) {
      source(failed.region(), partition.id())
          .ifPresent(source -> queries.put(query(partition.id()), source.node()));
    }
    return queries;
  }

  /**
   * The preview.
   *
   * @param counts the answers to {@link #queries} that arrived, by partition
   */
  FailoverPreview preview(Map<Integer, UnreceivedWrites> counts) {
    return new FailoverPreview(
        plan.stage() == FailoverPlan.Stage.DONE,
        plan.tables().stream().map(table -> change(table, counts)).toList(),
        plan.lease(),
        warnings());
  }

  private UnreceivedQuery query(int partition) {
    return new UnreceivedQuery(
        partition,
        plan.tables().stream()
            .flatMap(table -> table.heir().stream())
            .distinct()
            .map(heir -> new UnreceivedQuery.Heir(heir, tableIds(heir), positions(heir, partition)))
            .toList());
  }

  private Set<Integer> tableIds(Region heir) {
    return plan.tables().stream()
        .filter(table -> table.heir().equals(Optional.of(heir)))
        .flatMap(table -> directory.table(table.table()).stream())
        .map(TableSpec::id)
        .collect(Collectors.toSet());
  }

  /** Lacks the heir's partitions that did not answer. */
  private Map<Integer, Long> positions(Region heir, int from) {
    Map<Integer, Long> positions = new HashMap<>();
    for (PartitionEntry partition : partitions(heir)) {
      source(heir, partition.id())
          .map(source -> arrived(source, from).map(ReplicaStatus.Arrived::sequence).orElse(0L))
          .ifPresent(position -> positions.put(partition.id(), position));
    }
    return positions;
  }

  private FailoverPreview.TableChange change(
      FailoverPlan.TableHeir table, Map<Integer, UnreceivedWrites> counts) {
    return new FailoverPreview.TableChange(
        table.table(),
        table.heir(),
        table.staysBecause(),
        table.heir().map(this::frontier).filter(time -> !time.equals(HlcTimestamp.MIN)),
        table.heir().isEmpty() ? FailoverPreview.Loss.NONE : loss(table.table(), counts));
  }

  private FailoverPreview.Loss loss(TableName name, Map<Integer, UnreceivedWrites> counts) {
    Optional<TableSpec> table = directory.table(name);
    FailoverPreview.Loss loss = FailoverPreview.Loss.NONE;
    for (PartitionEntry partition : failed.layout().partitions()) {
      Optional<UnreceivedWrites> count = Optional.ofNullable(counts.get(partition.id()));
      Optional<UnreceivedWrites.Writes> writes =
          table.flatMap(spec -> count.map(all -> all.byTable().get(spec.id())));
      // A follower may not have applied the last acknowledged writes.
      boolean isLeader =
          source(failed.region(), partition.id())
              .filter(source -> source.replica().leadership().leads())
              .isPresent();
      loss =
          loss.plus(
              new FailoverPreview.Loss(
                  writes.map(UnreceivedWrites.Writes::count).orElse(0L),
                  writes.map(UnreceivedWrites.Writes::newest),
                  table.isPresent()
                      && isLeader
                      && count.filter(UnreceivedWrites::isComplete).isPresent()));
    }
    return loss;
  }

  /** The time up to which all partitions of the heir have the failed region's changes. */
  private HlcTimestamp frontier(Region heir) {
    return partitions(heir).stream()
        .map(partition -> source(heir, partition.id()))
        .flatMap(
            source ->
                failed.layout().partitions().stream()
                    .map(from -> source.flatMap(answered -> arrived(answered, from.id()))))
        .map(arrived -> arrived.map(ReplicaStatus.Arrived::frontier).orElse(HlcTimestamp.MIN))
        .min(Comparator.naturalOrder())
        .orElse(HlcTimestamp.MIN);
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (plan.isControllerAnswering()) {
      warnings.add(
          "the controllers of %s answer. If it works, use 'isochrone home move', which loses no writes"
              .formatted(failed.region()));
    }
    plan.tables().stream()
        .flatMap(table -> table.heir().stream())
        .distinct()
        .filter(
            heir -> partitions(heir).stream().anyMatch(each -> source(heir, each.id()).isEmpty()))
        .forEach(
            heir ->
                warnings.add(
                    "partitions of the heir %s do not answer. Start its nodes, or choose another heir"
                        .formatted(heir)));
    List<TableName> unfollowed =
        plan.tables().stream()
            .filter(table -> table.heir().isPresent())
            .flatMap(table -> directory.table(table.table()).stream())
            .filter(table -> !isFollowedByFirstRelease(table.placement().rule()))
            .map(TableSpec::name)
            .toList();
    if (!unfollowed.isEmpty()) {
      warnings.add(
          "clients of the first release follow only in tables with rules by value or by region column, not in "
              + unfollowed);
    }
    return warnings;
  }

  private static boolean isFollowedByFirstRelease(HomeRule rule) {
    return rule instanceof HomeRule.ByValue || rule instanceof HomeRule.ByRegionColumn;
  }

  private Optional<ReplicaStatus.Arrived> arrived(Source source, int from) {
    OriginPartition origin = new OriginPartition(failed.origin(), from);
    return source.replica().arrived().stream()
        .filter(arrived -> arrived.origin().equals(origin))
        .findAny();
  }

  private List<PartitionEntry> partitions(Region region) {
    return directory.region(region).map(entry -> entry.layout().partitions()).orElse(List.of());
  }

  private Optional<Source> source(Region region, int partition) {
    return nodes.stream()
        .filter(node -> node.region().equals(region))
        .flatMap(node -> node.replicas().stream().map(replica -> new Source(node.node(), replica)))
        .filter(source -> source.replica().partition() == partition)
        .max(
            Comparator.comparing(
                Source::replica,
                Comparator.<ReplicaStatus>comparingLong(replica -> replica.leadership().term())
                    .thenComparing(replica -> replica.leadership().leads())
                    .thenComparingLong(replica -> replica.progress().appliedIndex())));
  }
}
