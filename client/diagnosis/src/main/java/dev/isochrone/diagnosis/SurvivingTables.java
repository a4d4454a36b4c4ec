package dev.isochrone.diagnosis;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.failover.Standbys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds what weakens the promise of <b>surviving</b> tables, those with {@code survive = 'region'}:
 * a commit is acknowledged only when no failover would lose it. Pure.
 */
public final class SurvivingTables {
  private SurvivingTables() {}

  /** Warns if the rows of such tables would survive a region, but wait for an operator. */
  static List<Problem> problems(Directory directory) {
    List<String> names = all(directory).map(TableSpec::label).toList();
    return names.isEmpty() || directory.overrides().versions().leases().isAutomatic()
        ? List.of()
        : List.of(
            new Problem(
                Problem.Kind.MANUAL_FAILOVER,
                "cluster",
                "the commits of %s survive a region, but failover is manual: a lost region's rows wait for an operator"
                    .formatted(RegionLoss.names(names)),
                Optional.empty(),
                "isochrone region leases --failover automatic"));
  }

  /**
   * The surviving tables that would refuse commits after the removal of a region, because one of
   * their homes would then have no possible heir.
   */
  public static List<TableSpec> withoutHeirAfter(Directory directory, RemovalOrder order) {
    Optional<RegionEntry> removed = directory.region(order.region());
    if (removed.isEmpty() || all(directory).findAny().isEmpty()) {
      return List.of();
    }
    Directory during = during(directory, removed.get());
    Standbys after = new Standbys(after(during, order));
    return all(directory)
        .filter(table ->
            directory.homes(table).stream()
                .flatMap(
                    home -> Succession.newHomes(during, table, home, any -> order.heir()).stream())
                .anyMatch(home -> after.checkHeir(table, home).isPresent()))
        .toList();
  }

  private static Stream<TableSpec> all(Directory directory) {
    return directory.tables().values().stream()
        .filter(table -> table.attributes().survivesRegion())
        .filter(table -> !table.isHidden() && !table.attributes().links().isInternal());
  }

  /** The directory as it would be while the region is leaving. */
  private static Directory during(Directory before, RegionEntry removed) {
    List<Departure> departures = new ArrayList<>(before.departures());
    departures.add(Departure.leaving(removed.region(), removed.origin()));
    return new Directory(
        before.version(),
        before.cluster(),
        before.regions(),
        before.tables(),
        before.domains(),
        before.overrides(),
        before.lastTableId(),
        departures,
        before.joinedLater(),
        before.copyPlan());
  }

  /**
   * The directory as it would be after the removal. It has only what decides about heirs: regions,
   * domains and copies.
   */
  private static Directory after(Directory during, RemovalOrder order) {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(during.regions());
    regions.keySet().removeIf(region -> during.departure(region).isPresent());
    SortedMap<DomainName, ResidencyDomain> domains = new TreeMap<>();
    for (ResidencyDomain domain : during.domains().values()) {
      SortedSet<Region> staying = new TreeSet<>(domain.regions());
      staying.retainAll(regions.keySet());
      if (!staying.isEmpty()) {
        domains.put(domain.name(), new ResidencyDomain(domain.name(), staying));
      }
    }
    return new Directory(
        during.version(),
        during.cluster(),
        regions,
        new TreeMap<>(),
        domains,
        HomeOverrides.NONE,
        during.lastTableId(),
        List.of(),
        during.joinedLater(),
        CopyPlan.afterDepartures(during, any -> order.heir()));
  }
}
