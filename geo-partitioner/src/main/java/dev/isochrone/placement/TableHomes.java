package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableSpec;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the homes that rows of a table have now. Pure. */
public final class TableHomes {
  private TableHomes() {}

  /**
   * Returns one {@link Home} for each region that is the home of some rows, by the table's home
   * rule or after moves. It stands for all rows of the table in that region: its former homes are
   * those of any of these rows, each with the last home version at which it lost one. Its epoch
   * means nothing.
   */
  public static List<Home> of(Directory directory, TableSpec table) {
    HomeOverrides overrides = directory.overrides();
    SortedMap<Region, SortedMap<Region, Integer>> former = new TreeMap<>();
    for (Region region : directory.homes(table)) {
      // A region that the rule names is a home, unless its rows were moved away as a whole.
      if (overrides.findRuleHome(table, region).isEmpty()) {
        former.put(region, new TreeMap<>());
      }
    }
    for (HomeOverrides.MovedHome moved :
        overrides.byTable().getOrDefault(table.id(), Collections.emptySortedMap()).values()) {
      SortedMap<Region, Integer> ofRegion =
          former.computeIfAbsent(moved.home(), any -> new TreeMap<>());
      moved.former().forEach((region, version) -> ofRegion.merge(region, version, Math::max));
    }
    return former.entrySet().stream()
        .map(home -> new Home(home.getKey(), table.versions().rule(), 0, home.getValue()))
        .toList();
  }

  /** The region that the rule gives to a key, or to a prefix with its columns, before any move. */
  public static Outcome<Region> byRule(Directory directory, TableSpec table, Key key) {
    return HomeResolver.applyRule(directory, table, key);
  }
}
