package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The numbers of live rows of each table by home region, as counted by the leaders of that region.
 * Nodes count a row for the region that wrote it last, also if it has moved since.
 *
 * @param byRegion row counts by region. A region is missing if one of its partitions has no leader
 *     that responded; followers are not used, because they may not have replayed their logs
 * @param ofRemoved by table, the rows whose newest version is of a removed or failed-over region;
 *     nodes don't count them by their new homes
 */
public record RowCounts(
    Directory directory,
    SortedMap<Region, SortedMap<TableName, Long>> byRegion,
    SortedMap<TableName, SortedMap<Region, Long>> ofRemoved) {

  /** Collects the counts from the nodes' status responses. */
  public static RowCounts of(StatusResponses responses) {
    SortedMap<Region, SortedMap<TableName, Long>> byRegion = new TreeMap<>();
    SortedMap<TableName, SortedMap<Region, Long>> ofRemoved = new TreeMap<>();
    Directory directory = responses.directory();
    Set<Region> gone = new TreeSet<>(directory.overrides().versions().failovers().keySet());
    directory.departures().stream()
        .filter(departure -> !departure.isPending())
        .forEach(departure -> gone.add(departure.region()));
    for (RegionEntry region : directory.regions().values()) {
      List<ReplicaStatus> replicas =
          region.layout().partitions().stream()
              .flatMap(partition -> responses.leader(region.region(), partition.id()).stream())
              .map(ReplicaReport::replica)
              .toList();
      if (gone.contains(region.region()) || replicas.size() < region.layout().partitions().size()) {
        continue;
      }
      byRegion.put(region.region(), writtenBy(region.region(), replicas));
      // Several regions may have copies of these rows, so the greatest count is taken, not the sum.
      for (Region former : gone) {
        writtenBy(former, replicas)
            .forEach((table, rows) ->
                ofRemoved
                    .computeIfAbsent(table, any -> new TreeMap<>())
                    .merge(former, rows, Math::max));
      }
    }
    return new RowCounts(directory, byRegion, ofRemoved);
  }

  private static SortedMap<TableName, Long> writtenBy(Region writer, List<ReplicaStatus> replicas) {
    SortedMap<TableName, Long> rows = new TreeMap<>();
    replicas.stream()
        .flatMap(replica -> replica.rows().stream())
        .filter(count -> count.origin().equals(writer) && count.live() > 0)
        .forEach(count -> rows.merge(count.table(), count.live(), Long::sum));
    return rows;
  }

  /** Returns the table's rows that removed or failed-over regions wrote last, by these regions. */
  private SortedMap<Region, Long> inherited(TableName table) {
    return ofRemoved.getOrDefault(table, Collections.emptySortedMap());
  }

  private SortedSet<Region> formerHomes(TableSpec table) {
    SortedSet<Region> former = new TreeSet<>();
    directory
        .overrides()
        .byTable()
        .getOrDefault(table.id(), Collections.emptySortedMap())
        .values()
        .forEach(moved -> former.addAll(moved.former().keySet()));
    return former;
  }

  /** Returns the present and former homes that count their own rows. */
  private SortedSet<Region> homes(TableSpec table) {
    SortedSet<Region> homes = formerHomes(table);
    homes.retainAll(directory.regions().keySet());
    homes.addAll(directory.homes(table));
    homes.removeAll(directory.overrides().versions().failovers().keySet());
    return homes;
  }

  /** Returns the number of rows with this home region; empty if its count is missing. */
  public OptionalLong count(TableName table, Region home) {
    SortedMap<TableName, Long> rows = byRegion.get(home);
    return rows == null ? OptionalLong.empty() : OptionalLong.of(rows.getOrDefault(table, 0L));
  }

  /** Returns the homes whose rows were not counted. */
  public List<Region> unknownHomes(TableSpec spec) {
    return homes(spec).stream().filter(home -> !byRegion.containsKey(home)).toList();
  }

  /** Returns the sum over all home regions; {@code ?} if the count of one is missing. */
  public String total(TableSpec spec) {
    TableName table = spec.name();
    long sum = inherited(table).values().stream().mapToLong(Long::longValue).sum();
    for (Region home : homes(spec)) {
      OptionalLong count = count(table, home);
      if (count.isEmpty()) {
        return "?";
      }
      sum += count.getAsLong();
    }
    return text(sum);
  }

  /** Formats the counts by home region, such as {@code eu-west 9,552, us-east ?}. */
  public String byHome(TableSpec spec) {
    TableName table = spec.name();
    return (formerHomes(spec).isEmpty() ? "" : "last written in ")
        + homes(spec).stream()
            .map(home -> {
              OptionalLong count = count(table, home);
              return home + " " + (count.isEmpty() ? "?" : text(count.getAsLong()));
            })
            .collect(Collectors.joining(", "))
        + inherited(table).entrySet().stream()
            .map(rows -> ", inherited from " + rows.getKey() + " " + text(rows.getValue()))
            .collect(Collectors.joining());
  }

  /** Returns the counts of all regions that have one, and of removed ones. */
  public SortedMap<Region, Long> counts(TableSpec spec) {
    TableName table = spec.name();
    SortedMap<Region, Long> counts = new TreeMap<>(inherited(table));
    homes(spec).forEach(home -> count(table, home).ifPresent(count -> counts.put(home, count)));
    return counts;
  }

  private static String text(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }
}
