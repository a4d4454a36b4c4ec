package dev.isochrone.cli.table;

import dev.isochrone.cli.status.StatusResponses;
import dev.isochrone.cli.status.StatusResponses.ReplicaReport;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Live rows of a table by home region, as counted by the nodes of that region.
 *
 * @param byRegion row counts by region; a region is missing if a partition has no replica that
 *     responded
 * @param ofRemoved by table, the rows whose newest version is of a removed region; nodes don't
 *     count them by their new homes
 */
record RowCounts(
    SortedMap<Region, SortedMap<TableName, Long>> byRegion,
    SortedMap<TableName, SortedMap<Region, Long>> ofRemoved) {
  private static final Comparator<ReplicaStatus> MOST_CURRENT =
      Comparator.comparing((ReplicaStatus replica) -> replica.leadership().leads())
          .thenComparing(replica -> replica.progress().appliedIndex());

  /** Collects the counts from the nodes' status responses. */
  static RowCounts of(StatusResponses responses) {
    SortedMap<Region, SortedMap<TableName, Long>> byRegion = new TreeMap<>();
    SortedMap<TableName, SortedMap<Region, Long>> ofRemoved = new TreeMap<>();
    for (RegionEntry region : responses.directory().regions().values()) {
      List<ReplicaStatus> replicas =
          region.layout().partitions().stream()
              .flatMap(
                  partition ->
                      responses.replicas(region.region(), partition.id()).stream()
                          .map(ReplicaReport::replica)
                          .max(MOST_CURRENT)
                          .stream())
              .toList();
      if (replicas.size() < region.layout().partitions().size()) {
        continue;
      }
      byRegion.put(region.region(), writtenBy(region.region(), replicas));
      for (Departure departure : responses.directory().departures()) {
        if (!departure.isPending()) {
          writtenBy(departure.region(), replicas)
              .forEach(
                  (table, rows) ->
                      ofRemoved
                          .computeIfAbsent(table, any -> new TreeMap<>())
                          .merge(departure.region(), rows, Math::max));
        }
      }
    }
    return new RowCounts(byRegion, ofRemoved);
  }

  private static SortedMap<TableName, Long> writtenBy(Region writer, List<ReplicaStatus> replicas) {
    SortedMap<TableName, Long> rows = new TreeMap<>();
    replicas.stream()
        .flatMap(replica -> replica.rows().stream())
        .filter(count -> count.origin().equals(writer) && count.live() > 0)
        .forEach(count -> rows.merge(count.table(), count.live(), Long::sum));
    return rows;
  }

  private SortedMap<Region, Long> inherited(TableName table) {
    return ofRemoved.getOrDefault(table, Collections.emptySortedMap());
  }

  /** Returns the number of rows with this home region; empty if the region did not respond. */
  OptionalLong count(TableName table, Region home) {
    SortedMap<TableName, Long> rows = byRegion.get(home);
    return rows == null ? OptionalLong.empty() : OptionalLong.of(rows.getOrDefault(table, 0L));
  }

  /** Returns the sum over all home regions; {@code ?} if one did not respond. */
  String total(TableName table, Collection<Region> homes) {
    long sum = inherited(table).values().stream().mapToLong(Long::longValue).sum();
    for (Region home : homes) {
      OptionalLong count = count(table, home);
      if (count.isEmpty()) {
        return "?";
      }
      sum += count.getAsLong();
    }
    return text(sum);
  }

  /** Formats the counts by home region, such as {@code eu-west 9,552, us-east ?}. */
  String byHome(TableName table, Collection<Region> homes) {
    return homes.stream()
            .map(
                home -> {
                  OptionalLong count = count(table, home);
                  return home + " " + (count.isEmpty() ? "?" : text(count.getAsLong()));
                })
            .collect(Collectors.joining(", "))
        + inherited(table).entrySet().stream()
            .map(rows -> ", inherited from " + rows.getKey() + " " + text(rows.getValue()))
            .collect(Collectors.joining());
  }

  /** Returns the counts of all regions that responded, and of removed ones. */
  SortedMap<Region, Long> counts(TableName table, Collection<Region> homes) {
    SortedMap<Region, Long> counts = new TreeMap<>(inherited(table));
    homes.forEach(home -> count(table, home).ifPresent(count -> counts.put(home, count)));
    return counts;
  }

  private static String text(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }
}
