package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.TableHomes;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Tells which homes a scan must ask. Pure. */
public final class ScannedHomes {
  private ScannedHomes() {}

  /**
   * The regions that may be home to rows of a range. Refused with {@code NO_HOME} if the rule gives
   * the first column of its prefix none.
   */
  public static Outcome<SortedSet<Region>> ofRange(
      Directory directory, TableSpec table, ScanRange range) {
    Key prefix = range.prefix().orElse(null);
    if (prefix == null || !table.placement().rule().columns().equals(table.key().subList(0, 1))) {
      return Outcome.done(
          new TreeSet<>(TableHomes.of(directory, table).stream().map(Home::region).toList()));
    }
    return TableHomes.byRule(directory, table, prefix)
        .map(byRule -> after(directory, table, byRule));
  }

  /**
   * The homes of the rows that the rule gives to a region. Tokens hide which keys have moved, so
   * any may be among them.
   */
  private static SortedSet<Region> after(Directory directory, TableSpec table, Region byRule) {
    HomeOverrides overrides = directory.overrides();
    Map<Bytes, HomeOverrides.MovedHome> moved =
        new HashMap<>(overrides.byTable().getOrDefault(table.id(), Collections.emptySortedMap()));
    Region most =
        overrides.findRuleHome(table, byRule).map(HomeOverrides.MovedHome::home).orElse(byRule);
    NavigableSet<Region> homes = new TreeSet<>(Set.of(most));
    if (!moved.isEmpty()) {
      directory
          .homes(table)
          .forEach(region -> moved.remove(overrides.tokenOfRuleHome(table, region)));
      moved.values().stream()
          .map(HomeOverrides.MovedHome::home)
          .filter(home -> directory.mayHold(table, most, home))
          .forEach(homes::add);
    }
    return homes;
  }

  /** Whether rows of two tables with equal partition keys have the same slot and home. */
  public static boolean areColocated(Directory directory, TableSpec first, TableSpec second) {
    HomeRule rule = first.placement().rule();
    HomeRule other = second.placement().rule();
    boolean isSameRule =
        rule.equals(other)
            || (rule instanceof HomeRule.ByRegionColumn
                && other instanceof HomeRule.ByRegionColumn);
    return first.id() == second.id()
        || (isSameRule
            && first.partitionKey().stream()
                .map(KeyColumn::type)
                .toList()
                .equals(second.partitionKey().stream().map(KeyColumn::type).toList())
            && rule.columns().stream()
                .map(first.key()::indexOf)
                .toList()
                .equals(other.columns().stream().map(second.key()::indexOf).toList())
            && !directory.overrides().byTable().containsKey(first.id())
            && !directory.overrides().byTable().containsKey(second.id()));
  }
}
