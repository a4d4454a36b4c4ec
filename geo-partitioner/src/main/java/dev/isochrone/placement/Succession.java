package dev.isochrone.placement;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Gives the rows of a removed region new homes. No other row changes its home. All methods are pure
 * functions.
 */
public final class Succession {

  private Succession() {}

  /**
   * The region that takes over a table's rows: the preferred one if it may store them, else the
   * nearest one with a copy, else the nearest one that may store them. Regions that depart
   * themselves or are failed over don't count.
   *
   * @param directory still contains the region
   * @return empty if no other region may store the rows
   */
  public static Optional<Region> heir(
      Directory directory, TableSpec table, Region region, Optional<Region> preferred) {
    List<Region> candidates =
        directory.nearestCandidates(table, region).stream()
            .filter(other -> directory.departure(other).isEmpty())
            .filter(other -> !directory.overrides().versions().failovers().containsKey(other))
            .sorted(Comparator.comparing(other -> !directory.holds(table, region, other)))
            .toList();
    return preferred.filter(candidates::contains).or(() -> candidates.stream().findFirst());
  }

  /**
   * The homes of a home's rows after the pending departures: itself if it stays.
   *
   * @param preferredHeirs the operator's choice for each departing region
   */
  public static SortedSet<Region> newHomes(
      Directory directory,
      TableSpec table,
      Region home,
      Function<Region, Optional<Region>> preferredHeirs) {
    if (directory.departure(home).isEmpty()) {
      return new TreeSet<>(Set.of(home));
    } else if (spreads(directory, table)) {
      return directory.homes(staying(directory, table));
    }
    // Departures end in the order of names, so the last home of such a rule has all rows.
    HomeRule rule = table.placement().rule();
    Region last = isSpreading(rule) && rule.homes().contains(home) ? rule.homes().last() : home;
    return new TreeSet<>(
        heir(directory, table, last, preferredHeirs.apply(last)).stream().toList());
  }

  /** Whether homes of the table depart, and its rule spreads their rows over homes that stay. */
  static boolean spreads(Directory directory, TableSpec table) {
    HomeRule rule = table.placement().rule();
    return isSpreading(rule)
        && rule.homes().stream().anyMatch(home -> directory.departure(home).isPresent())
        && rule.homes().stream().anyMatch(home -> directory.departure(home).isEmpty());
  }

  /** Whether the rule gives the rows of a removed region to all its other regions. */
  public static boolean isSpreading(HomeRule rule) {
    return rule instanceof HomeRule.ByHash || rule instanceof HomeRule.ByLocation;
  }

  /** The table after the pending departures. Its rule {@link #spreads}, so it needs no heir. */
  static TableSpec staying(Directory directory, TableSpec table) {
    TableSpec next = table;
    for (Departure departure : directory.departures()) {
      next = without(next, departure.region(), /* heir= */ departure.region());
    }
    return next;
  }

  /**
   * The table with a home rule that does not name the region. Rules by hash and by location spread
   * its rows over their other regions, if they have any. A rule by region column stays, and needs a
   * moved home.
   */
  public static TableSpec without(TableSpec table, Region region, Region heir) {
    return table.with(table.placement().withRule(without(table.placement().rule(), region, heir)));
  }

  /**
   * The region that answers for a version of a row with a home: the one that wrote it or, after its
   * removal, the row's new home. Empty if the directory does not know the origin or the table.
   */
  public static Optional<Origin> owner(Directory directory, StoredKey key, Origin writer) {
    if (directory.origin(writer).isPresent()) {
      return Optional.of(writer);
    }
    return directory
        .departure(writer)
        .flatMap(removed -> directory.table(key.tableId()))
        .flatMap(table -> home(directory, table, key))
        .flatMap(directory::region)
        .map(RegionEntry::origin);
  }

  /** The home of a stored row; empty if the table's rule gives it none. */
  public static Optional<Region> home(Directory directory, TableSpec table, StoredKey key) {
    return locate(directory, table, key).map(Home::region);
  }

  /** The same with its epoch and former homes. */
  public static Optional<Home> locate(Directory directory, TableSpec table, StoredKey key) {
    try {
      return HomeResolver.resolve(directory, table, KeyTuple.decode(key.tuple()), Optional.empty())
          .toOptional();
    } catch (FormatException e) {
      throw new IllegalArgumentException("a stored key of " + table.name() + " is damaged", e);
    }
  }

  private static HomeRule without(HomeRule rule, Region region, Region heir) {
    UnaryOperator<Region> next = home -> home.equals(region) ? heir : home;
    if (rule instanceof HomeRule.Pinned pinned) {
      return new HomeRule.Pinned(next.apply(pinned.region()));
    } else if (rule instanceof HomeRule.ByValue byValue) {
      SortedMap<String, Region> homes = new TreeMap<>(byValue.regions());
      homes.replaceAll((value, home) -> next.apply(home));
      return new HomeRule.ByValue(byValue.column(), homes);
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return new HomeRule.ByRange(
          byRange.column(),
          byRange.spans().stream()
              .map(
                  span ->
                      new HomeRule.ByRange.Span(span.from(), span.to(), next.apply(span.region())))
              .toList());
    } else if (rule instanceof HomeRule.ByHash byHash) {
      return new HomeRule.ByHash(without(byHash.weights(), region, heir));
    } else if (rule instanceof HomeRule.ByLocation byLocation) {
      return new HomeRule.ByLocation(
          byLocation.latitude(),
          byLocation.longitude(),
          without(byLocation.regions(), region, heir));
    }
    return rule; // The other rules name no regions.
  }

  private static <V> SortedMap<Region, V> without(
      SortedMap<Region, V> homes, Region region, Region heir) {
    SortedMap<Region, V> others = new TreeMap<>(homes);
    V removed = others.remove(region);
    if (removed != null && others.isEmpty()) {
      others.put(heir, removed);
    }
    return others;
  }
}
