package dev.isochrone.placement;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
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
import java.util.stream.Stream;

/**
 * Computes the new homes for the rows of a region that leaves the cluster (<b>departs</b>). No
 * other row changes its home. All methods are pure functions.
 *
 * <p>A table's <b>rule</b> gives each row its home. A rule by hash or by location <b>spreads</b>
 * the rows: it drops the region, and each row goes to one of the rule's remaining regions. Under
 * any other rule, all rows go to one region, the <b>heir</b>, which here takes over in a departure
 * and not in a failover.
 */
public final class Succession {

  private Succession() {}

  /**
   * The region that takes over a table's rows: the preferred one if it may store them, else the
   * nearest one with a copy, else the nearest one that may store them. Regions that depart
   * themselves don't count.
   *
   * <p>A failed-over region is the last resort, and only if the departing region is lost, so that
   * it has no links to the others any more. Otherwise the departure would lack an heir until that
   * region's failover has ended, and that failover would wait for the lost region for good.
   *
   * @param directory still contains the region
   * @return empty if no other region may store the rows
   */
  public static Optional<Region> heir(
      Directory directory, TableSpec table, Region region, Optional<Region> preferred) {
    // The sort is stable, so regions with a copy come first, and each group stays nearest first.
    List<Region> candidates =
        directory.nearestCandidates(table, region).stream()
            .filter(other -> directory.departure(other).isEmpty())
            .sorted(Comparator.comparing(other -> !directory.holds(table, region, other)))
            .toList();
    Set<Region> failed = directory.overrides().versions().failovers().keySet();
    boolean isLost = directory.departure(region).filter(Departure::isSealed).isPresent();
    return Stream.concat(preferred.filter(candidates::contains).stream(), candidates.stream())
        .filter(other -> !failed.contains(other))
        .findFirst()
        .or(() -> candidates.stream().filter(any -> isLost).findFirst());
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
    // If all homes of a spreading rule depart, they do so in the order of their names. So the last
    // of them ends up with all rows, and its heir gets them.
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

  /**
   * The table as it will be after the pending departures. Call it only if the rule {@link
   * #spreads}: some of its homes then stay, so the heir that is passed on is never used.
   */
  static TableSpec staying(Directory directory, TableSpec table) {
    TableSpec next = table;
    for (Departure departure : directory.departures()) {
      next = without(next, departure.region(), /* heir= */ departure.region());
    }
    return next;
  }

  /**
   * The table with a home rule that does not name the region. Rules by hash and by location spread
   * the region's rows over their other regions, if they have any. A rule that reads the region's
   * name from a column of the row stays as it is, so the directory must move the home of the
   * region's rows separately.
   */
  public static TableSpec without(TableSpec table, Region region, Region heir) {
    return table.with(table.placement().withRule(without(table.placement().rule(), region, heir)));
  }

  /**
   * The origin that is responsible for a version of a row with a home, when regions copy or compare
   * rows. It is the writer of the version. If the writer was removed, or a relocation has taken the
   * row from it, the row's home stands in. Empty if the directory does not know the origin or the
   * table.
   */
  public static Optional<Origin> owner(Directory directory, StoredKey key, Origin writer) {
    Optional<Region> region = directory.origin(writer).map(RegionEntry::region);
    if (region.isPresent() && !hasLeft(directory, key, region.get())) {
      return Optional.of(writer);
    }
    return directory
        .regionName(writer)
        .flatMap(known -> directory.table(key.tableId()))
        .flatMap(table -> home(directory, table, key))
        .flatMap(directory::region)
        .map(RegionEntry::origin);
  }

  /**
   * Whether a relocation has taken the row from its writer. That is so if the table was relocated,
   * the row's home is another region than the writer now, and one of the following holds:
   *
   * <ul>
   *   <li>The writer does not store the rows of the present home.
   *   <li>The present home's rows have other holders than the rows whose home is the writer. A
   *       plain move needs the same holders, so only a relocation can have moved the row.
   * </ul>
   */
  private static boolean hasLeft(Directory directory, StoredKey key, Region writer) {
    return directory
        .table(key.tableId())
        .filter(TableSpec::isRelocated)
        .flatMap(table ->
            home(directory, table, key)
                .filter(home -> !home.equals(writer))
                .filter(home ->
                    !directory.holds(table, home, writer)
                        || !directory
                            .holders(table, home)
                            .equals(directory.holders(table, writer))))
        .isPresent();
  }

  /** The home of a stored row; empty if the table's rule gives it none. */
  public static Optional<Region> home(Directory directory, TableSpec table, StoredKey key) {
    return locate(directory, table, key).map(Home::region);
  }

  /**
   * The home of a stored row with its epoch and former homes; empty if the table's rule gives it
   * none.
   */
  public static Optional<Home> locate(Directory directory, TableSpec table, StoredKey key) {
    return HomeResolver.resolve(directory, table, decode(table, key), Optional.empty())
        .toOptional();
  }

  static Key decode(TableSpec table, StoredKey key) {
    try {
      return KeyTuple.decode(key.tuple());
    } catch (FormatException e) {
      throw new IllegalArgumentException("a stored key of " + table.label() + " is damaged", e);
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
              .map(span ->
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
