package dev.isochrone.region.departures;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Concludes from the status of the nodes whether a region may be removed, and what the operator's
 * preview shows: for each table the new homes, the number of rows, and up to which time a lost
 * region's writes survive. Pure.
 *
 * <p>A region departs in one of two ways. In a <b>planned</b> removal it still runs, and sends its
 * last changes. If it is declared <b>lost</b>, the others take nothing more from it; its departure
 * is then "sealed". The <b>survivors</b> are the regions with rows that are not lost, so they
 * include a region whose removal is planned.
 *
 * @param directory as it will be once the departure has begun
 * @param departing a region with partitions
 * @param nodes those that answered
 */
record RemovalSurvey(Directory directory, RegionEntry departing, List<NodeStatus> nodes) {
  /**
   * A link that lags more than this refuses a planned removal, because writes to the region's rows
   * pause until every link has caught up.
   */
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  /**
   * Refuses to declare the region lost while one of its nodes answers. That would give up writes
   * which the region can still send.
   */
  Optional<Refusal> checkLost() {
    return nodesOf(departing)
        .findFirst()
        .map(node ->
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "node %s of %s answers. Use 'isochrone region remove', which loses no writes, or stop all its nodes first"
                    .formatted(node.node(), node.region())));
  }

  /**
   * Refuses a planned removal that would leave the region's rows without a home for long. Every
   * partition needs a leader, and a link that keeps up to each other region.
   */
  Optional<Refusal> checkHealthy() {
    for (RegionEntry region : DepartureCalls.survivors(directory)) {
      if (nodesOf(region).findAny().isEmpty()) {
        return Optional.of(
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "no node of %s answers. Start them; if the region is lost for good, use 'isochrone region forget %s --lost'"
                    .formatted(region.region(), region.region())));
      } else if (directory.overrides().versions().isFailedOver(region.region())
          && !region.equals(departing)) {
        // A late write of the failed-over region could reach the next home of its rows before that
        // home knows that it has inherited them.
        return Optional.of(
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "the failover of %s has not ended yet. See 'isochrone status', and try again"
                    .formatted(region.region())));
      }
      for (PartitionEntry partition : region.layout().partitions()) {
        Optional<String> problem = findProblem(region, partition);
        if (problem.isPresent()) {
          return Optional.of(
              Refusal.of(
                  RefusalCode.REGION_BUSY,
                  "partition %s of %s %s, so the removal would stall. See 'isochrone status', and try again"
                      .formatted(partition.id(), region.region(), problem.get())));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> findProblem(RegionEntry region, PartitionEntry partition) {
    Optional<ReplicaStatus> leader =
        replicas(region, partition)
            .filter(replica -> replica.leadership().leads())
            .max(Comparator.comparingLong(replica -> replica.leadership().term()));
    if (leader.isEmpty()) {
      return Optional.of("has no leader");
    } else if (leader.get().leadership().hasLostChanges()) {
      return Optional.of("has lost changes");
    }
    return DepartureCalls.survivors(directory).stream()
        .map(RegionEntry::region)
        .filter(peer -> !peer.equals(region.region()))
        .flatMap(peer -> findLinkProblem(leader.get(), peer).stream())
        .findFirst();
  }

  private static Optional<String> findLinkProblem(ReplicaStatus leader, Region peer) {
    Optional<ReplicaStatus.Link> link =
        leader.outbox().links().stream().filter(each -> each.peer().equals(peer)).findAny();
    if (link.isEmpty()) {
      return Optional.of("has no link to " + peer + " yet");
    } else if (link.get().state() != ReplicaStatus.LinkState.STREAMING) {
      return Optional.of(
          "has a " + link.get().state().name().toLowerCase(Locale.ROOT) + " link to " + peer);
    }
    return link.get().behind().loss().filter(lag -> lag.compareTo(LAG_MAX) <= 0).isPresent()
        ? Optional.empty()
        : Optional.of("is far ahead of its copy in " + peer);
  }

  /** Every region that is not lost has the lost region's versions up to this time. */
  HlcTimestamp sharedUpTo() {
    return DepartureCalls.survivors(directory).stream()
        .map(region -> frontier(region, departing))
        .min(Comparator.naturalOrder())
        .orElse(HlcTimestamp.MIN);
  }

  /** The consequences for each table with writes that may depend on the region. */
  List<RemovalPreview.TableChange> changes(Function<TableSpec, List<Region>> newHomes) {
    return directory.tables().values().stream()
        .filter(table -> !writersAtRisk(table).isEmpty())
        .map(table -> change(table, newHomes.apply(table)))
        .toList();
  }

  /**
   * The regions whose writes to a table the departure may affect.
   *
   * <p>The candidates are the departing region and, if it is lost, the regions that were lost or
   * failed over before it. The lost region may have had more of their writes than any other region.
   * A candidate counts if it is a home of the table. If the departing region is lost, a candidate
   * also counts if it was a home of rows that have moved on since.
   */
  private List<RegionEntry> writersAtRisk(TableSpec table) {
    return directory.regions().values().stream()
        .filter(region -> region.equals(departing) || (isLost(departing) && isSilenced(region)))
        .filter(region ->
            directory.homes(table).contains(region.region())
                || (isLost(departing)
                    && !directory.overrides().homesAfter(table, region.region()).isEmpty()))
        .toList();
  }

  private boolean isLost(RegionEntry region) {
    return directory.departure(region.region()).filter(Departure::isSealed).isPresent();
  }

  /** Whether the region is lost or failed over. */
  private boolean isSilenced(RegionEntry region) {
    return isLost(region) || directory.overrides().versions().isFailedOver(region.region());
  }

  /** The time up to which a remaining region has the writer's changes of the table. */
  private HlcTimestamp keptUpTo(TableSpec table, RegionEntry writer) {
    return holders(table, writer).stream()
        .map(holder -> frontier(holder, writer))
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  private List<RegionEntry> holders(TableSpec table, RegionEntry writer) {
    return DepartureCalls.survivors(directory).stream()
        .filter(region -> directory.holds(table, writer.region(), region.region()))
        .toList();
  }

  /**
   * The preview for one table. It has two counts: the rows that the departing region wrote, and the
   * rows whose writer is no longer in the directory. A lost region can't count, so the holders of
   * its rows do. For a lost region, the preview also has the time up to which the writes of all
   * {@code writersAtRisk} survive.
   */
  private RemovalPreview.TableChange change(TableSpec table, List<Region> newHomes) {
    List<RegionEntry> counting = isLost(departing) ? holders(table, departing) : List.of(departing);
    return new RemovalPreview.TableChange(
        table.name(),
        newHomes,
        hasMovedHomes(table)
            ? Optional.empty()
            : count(counting, table, departing.region()::equals),
        count(counting, table, writer -> directory.region(writer).isEmpty()).orElse(0L),
        isLost(departing)
            ? writersAtRisk(table).stream()
                .map(writer -> keptUpTo(table, writer))
                .min(Comparator.naturalOrder())
            : Optional.empty());
  }

  /**
   * Whether rows of the table have moved. The preview has no count of the region's rows then:
   * replicas count rows by the region that wrote them, which a move does not change.
   */
  private boolean hasMovedHomes(TableSpec table) {
    return directory
        .overrides()
        .byTable()
        .getOrDefault(table.id(), new TreeMap<>())
        .values()
        .stream()
        .anyMatch(moved -> moved.epoch() >= HomeVersions.FIRST);
  }

  /**
   * Counts the table's live rows that were written by certain regions. Each of the given regions
   * counts its own copy, and the greatest result is returned. A region counts only if the leaders
   * of all its partitions have answered, because before an election every replica may still lack
   * entries. Empty if no region counts.
   */
  private Optional<Long> count(
      List<RegionEntry> regions, TableSpec table, Predicate<Region> isWriter) {
    return regions.stream()
        .map(region -> newestReplicas(region, replica -> replica.leadership().leads()))
        .filter(replicas -> !replicas.isEmpty())
        .map(replicas ->
            replicas.stream()
                .flatMap(replica -> replica.rows().stream())
                .filter(rows -> rows.table().equals(table.name()) && isWriter.test(rows.origin()))
                .mapToLong(ReplicaStatus.RowCount::live)
                .sum())
        .max(Comparator.naturalOrder());
  }

  /** The time up to which all partitions of a region have the writer's changes. */
  private HlcTimestamp frontier(RegionEntry region, RegionEntry writer) {
    return newestReplicas(region, replica -> true).stream()
        .map(replica -> frontierOfReplica(replica, writer))
        .min(Comparator.naturalOrder())
        .orElse(HlcTimestamp.MIN);
  }

  /**
   * The time up to which a replica has the changes of all partitions of the writer; MIN if it has
   * not heard of one of them.
   */
  private static HlcTimestamp frontierOfReplica(ReplicaStatus replica, RegionEntry writer) {
    Map<Integer, HlcTimestamp> frontiers = new HashMap<>();
    replica.arrived().stream()
        .filter(arrived -> arrived.origin().origin().equals(writer.origin()))
        .forEach(arrived -> frontiers.put(arrived.origin().partition(), arrived.frontier()));
    return writer.layout().partitions().stream().allMatch(each -> frontiers.containsKey(each.id()))
        ? Collections.min(frontiers.values())
        : HlcTimestamp.MIN;
  }

  /**
   * For each partition of the region, the eligible replica that has applied the most. The list is
   * empty if any partition has no eligible replica among the answers.
   */
  private List<ReplicaStatus> newestReplicas(
      RegionEntry region, Predicate<ReplicaStatus> isEligible) {
    List<ReplicaStatus> newest =
        region.layout().partitions().stream()
            .flatMap(partition ->
                replicas(region, partition)
                    .filter(isEligible)
                    .max(Comparator.comparingLong(replica -> replica.progress().appliedIndex()))
                    .stream())
            .toList();
    return newest.size() == region.layout().partitions().size() ? newest : List.of();
  }

  private Stream<ReplicaStatus> replicas(RegionEntry region, PartitionEntry partition) {
    return nodesOf(region)
        .flatMap(node -> node.replicas().stream())
        .filter(replica -> replica.partition() == partition.id());
  }

  private Stream<NodeStatus> nodesOf(RegionEntry region) {
    return nodes.stream().filter(node -> node.region().equals(region.region()));
  }
}
