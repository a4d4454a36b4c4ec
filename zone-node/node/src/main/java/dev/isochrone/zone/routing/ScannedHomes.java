package dev.isochrone.zone.routing;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.HomeOverrides.MovedHome;
import dev.isochrone.placement.TableHomes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Works out which homes can have the rows of a range, so that a scan need not ask all regions. Also
 * tells whether two tables place equal keys alike. Pure.
 *
 * <p>A table's rule gives each row a home, often by the <b>value</b> of one column. Moves override
 * that at three levels: all rows that the rule gives to one region, all rows with one value, or a
 * single partition key. For example, the rule puts the country {@code FR} into eu-west, and one
 * French customer has moved to us-east. A scan with the prefix {@code FR} must then ask both
 * regions. The directory knows moved values and keys only by <b>tokens</b>, which are hashes.
 */
public final class ScannedHomes {
  private ScannedHomes() {}

  /**
   * The regions that may be home to rows of a range. That is all homes of the table, unless the
   * range's prefix begins with the home column. Refused with {@code NO_HOME} if the rule gives that
   * value no home.
   */
  public static Outcome<SortedSet<Region>> ofRange(
      Directory directory, TableSpec table, ScanRange range) {
    Key prefix = range.prefix().orElse(null);
    if (prefix == null || !isHomeFirst(table)) {
      return Outcome.done(
          new TreeSet<>(TableHomes.of(directory, table).stream().map(Home::region).toList()));
    }
    HomeOverrides overrides = directory.overrides();
    Map<Bytes, MovedHome> moved = overrides.byTable().get(table.id());
    if (moved == null) {
      return TableHomes.byRule(directory, table, prefix).map(home -> new TreeSet<>(Set.of(home)));
    }
    // The narrowest move decides the value's home: that of the value itself, or else that of all
    // rows which the rule gives to its region. Moved keys then add their own homes.
    Bytes value = overrides.tokenOfValue(table, prefix.parts().get(0));
    // A moved value is looked up before the rule is applied, because the rule may refuse it. For
    // example, a region column can name a region that was removed, and whose rows have moved to its
    // heir.
    MovedHome ofValue = moved.get(value);
    if (ofValue != null) { // The rule may give it no home: it can name a removed region.
      return Outcome.done(
          withMovedKeys(directory, table, value, ofValue.home(), ofValue.former().keySet()));
    }
    return TableHomes.byRule(directory, table, prefix)
        .map(byRule ->
            overrides
                .findRuleHome(table, byRule)
                .map(heir ->
                    withMovedKeys(directory, table, value, heir.home(), heir.former().keySet()))
                .orElseGet(() -> withMovedKeys(directory, table, value, byRule, Set.of())));
  }

  /**
   * The homes of a range for a reader in a region. With residency by home, a range whose prefix
   * implies no home covers only the reader's residency domain.
   */
  public static Outcome<SortedSet<Region>> ofRange(
      Directory directory, TableSpec table, ScanRange range, Region reader) {
    Outcome<SortedSet<Region>> all = ofRange(directory, table, range);
    boolean isNarrowed =
        table.placement().isResidentByHome()
            && directory.mayHold(table, reader)
            && (range.prefix().isEmpty() || !isHomeFirst(table));
    return isNarrowed
        ? all.map(homes ->
            new TreeSet<>(Sets.filter(homes, home -> directory.mayHold(table, home, reader))))
        : all;
  }

  /** Whether the first column of the key alone decides the home. */
  private static boolean isHomeFirst(TableSpec table) {
    return table.placement().rule().columns().equals(table.key().subList(0, 1));
  }

  /**
   * The home of a value, and the homes of the moved keys that may have this value. The directory
   * does not always record the value of a moved key. Then only the homes tell: a key has once had
   * the same home as its value, so it can have this value only if their present and former homes
   * overlap. If the former homes may be incomplete, or the key has none, that test proves nothing,
   * and the key counts.
   *
   * <p>A key's home is added only if residency lets that region store rows with the value's home.
   * So a scan stays within the residency domain of its value.
   *
   * @param value the token of the value
   * @param former the former homes of the value
   */
  private static SortedSet<Region> withMovedKeys(
      Directory directory, TableSpec table, Bytes value, Region home, Set<Region> former) {
    Set<Region> visited = Sets.union(former, Set.of(home));
    // The former homes may be incomplete. For example, a removal erases a region from all of them,
    // even if it joins again.
    boolean knowsFormerHomes =
        directory.departures().isEmpty()
            && directory.joinedLater().isEmpty()
            && !table.isRelocated();
    NavigableSet<Region> homes = new TreeSet<>(Set.of(home));
    for (MovedHome key : movedKeys(directory, table)) {
      boolean mayBelong =
          key.value().isPresent()
              ? key.value().get().equals(value)
              : (!knowsFormerHomes
                  || key.former().isEmpty()
                  || visited.contains(key.home())
                  || !Collections.disjoint(visited, key.former().keySet()));
      if (mayBelong && directory.mayHold(table, home, key.home())) {
        homes.add(key.home());
      }
    }
    return homes;
  }

  /**
   * The moves of single partition keys, and of values that the rule does not list. It leaves out
   * the keys that are known to be in the home of their value again.
   *
   * <p>A table's moves are one map with three kinds of tokens: of regions, of values and of keys. A
   * token does not show its kind. So this method computes the tokens of all regions and of all
   * listed values, removes those, and takes the rest as keys.
   */
  public static Collection<MovedHome> movedKeys(Directory directory, TableSpec table) {
    HomeOverrides overrides = directory.overrides();
    Map<Bytes, MovedHome> all = overrides.byTable().get(table.id());
    if (all == null) {
      return List.of();
    }
    Map<Bytes, MovedHome> rest = new HashMap<>(all);
    directory
        .regions()
        .keySet()
        .forEach(region -> rest.remove(overrides.tokenOfRuleHome(table, region)));
    Map<Bytes, Region> homes = homesOfValues(directory, table);
    rest.keySet().removeAll(homes.keySet());
    rest.values().removeIf(key -> key.value().map(homes::get).equals(Optional.of(key.home())));
    return rest.values();
  }

  /** The present home of each value that the rule lists, by its token, in the order of values. */
  private static Map<Bytes, Region> homesOfValues(Directory directory, TableSpec table) {
    HomeOverrides overrides = directory.overrides();
    Map<Bytes, MovedHome> moved =
        overrides.byTable().getOrDefault(table.id(), Collections.emptySortedMap());
    Map<Bytes, Region> homes = new LinkedHashMap<>();
    values(directory, table)
        .forEach((value, byRule) -> {
          Bytes token = overrides.tokenOfValue(table, new KeyPart.Text(value));
          MovedHome own = moved.get(token);
          homes.put(token, own == null ? homeOfRegion(overrides, table, byRule) : own.home());
        });
    return homes;
  }

  private static Region homeOfRegion(HomeOverrides overrides, TableSpec table, Region byRule) {
    return overrides.findRuleHome(table, byRule).map(MovedHome::home).orElse(byRule);
  }

  /** The values that the rule lists, with the regions that it gives them. */
  private static Map<String, Region> values(Directory directory, TableSpec table) {
    HomeRule rule = table.placement().rule();
    Map<String, Region> values = new TreeMap<>();
    if (rule instanceof HomeRule.ByValue byValue) {
      values.putAll(byValue.regions());
    } else if (rule instanceof HomeRule.ByRegionColumn) {
      directory.regions().keySet().forEach(region -> values.put(region.name(), region));
      directory.departures().forEach(left -> values.put(left.region().name(), left.region()));
    }
    return values;
  }

  /**
   * Whether the moves of two tables with the same rule have left equal keys with equal homes. That
   * is so if neither has moves, or if neither has moved keys, and their values have the same homes.
   * Tokens depend on the table, so moved keys can't be compared, and make the answer false.
   */
  public static boolean haveMovedAlike(Directory directory, TableSpec first, TableSpec second) {
    Set<Integer> moved = directory.overrides().byTable().keySet();
    return (!moved.contains(first.id()) && !moved.contains(second.id()))
        || (movedKeys(directory, first).isEmpty()
            && movedKeys(directory, second).isEmpty()
            && presentHomes(directory, first).equals(presentHomes(directory, second)));
  }

  /** The home of each value of the rule or, if it lists none, of each of its regions. */
  private static List<Region> presentHomes(Directory directory, TableSpec table) {
    Map<Bytes, Region> homes = homesOfValues(directory, table);
    return homes.isEmpty()
        ? table.placement().rule().homes().stream()
            .map(region -> homeOfRegion(directory.overrides(), table, region))
            .toList()
        : List.copyOf(homes.values());
  }

  /**
   * Whether rows of two tables with equal partition keys have the same slot and home. Two different
   * tables need all of this:
   *
   * <ul>
   *   <li>They have the same rule. Two rules by region column count as the same, whatever their
   *       columns are called.
   *   <li>Their partition keys have the same types, so that equal keys get the same slot.
   *   <li>The columns of their rules are at the same positions of their keys.
   *   <li>They have moved alike.
   * </ul>
   */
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
            && haveMovedAlike(directory, first, second));
  }
}
