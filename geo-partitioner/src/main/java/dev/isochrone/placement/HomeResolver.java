package dev.isochrone.placement;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.geography.GreatCircle;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.HomeOverrides.MovedHome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a row's home region. The table's <b>home rule</b> computes a region from the key, for
 * example eu-west for the country {@code FR}. The directory can override the rule with <b>moved
 * homes</b>. The first of these that exists decides:
 *
 * <ol>
 *   <li>a move of the row's partition key, such as one customer;
 *   <li>a move of its <b>home value</b>, the value in the rule's only column, such as {@code FR};
 *   <li>a move of all rows that the rule gives to one region, as after a failover;
 *   <li>the region that the rule gives.
 * </ol>
 *
 * <p>All methods are pure functions.
 */
final class HomeResolver {
  /** The epoch of every home that follows from a rule. A moved home has a greater one. */
  static final int FIRST_EPOCH = 1;

  /** The epoch of multi-master rows, whose home never changes. */
  private static final int NO_EPOCH = 0;

  private HomeResolver() {}

  /**
   * Resolves the home of the rows whose key begins with {@code key}. Refuses with {@code NO_HOME},
   * {@code INVALID_KEY} or {@code NO_SINGLE_HOME}.
   *
   * @param key matches the table's columns and contains at least the whole partition key
   * @param writeRegion the region that accepts the writes of multi-master rows; empty if unknown,
   *     which refuses such rows with {@code NO_SINGLE_HOME}
   */
  static Outcome<Home> resolve(
      Directory directory, TableSpec table, Key key, Optional<Region> writeRegion) {
    int version = table.versions().rule();
    if (!table.placement().locality().isHomed()) {
      return writeRegion
          .map(localRegion -> Outcome.done(new Home(localRegion, version, NO_EPOCH)))
          .orElseGet(() ->
              Outcome.refused(
                  Refusal.of(
                      RefusalCode.NO_SINGLE_HOME,
                      "all regions write the rows of "
                          + table.label()
                          + ", so they have no single home region")));
    }
    HomeOverrides overrides = directory.overrides();
    Optional<MovedHome> moved = overrides.find(table, key);
    return moved.isPresent()
        ? Outcome.done(home(moved.get(), version))
        : applyRule(directory, table, key)
            .map(region ->
                overrides
                    .findRuleHome(table, region)
                    .map(heir -> home(heir, version))
                    .orElseGet(() -> new Home(region, version, FIRST_EPOCH)));
  }

  private static Home home(MovedHome moved, int ruleVersion) {
    return new Home(moved.home(), ruleVersion, moved.epoch(), moved.former());
  }

  /**
   * The key component that alone determines the home by the table's rule; empty if the rule has no
   * or several columns.
   */
  static Optional<KeyPart> homeValue(TableSpec table, Key key) {
    List<KeyColumn> columns = table.placement().rule().columns();
    return columns.size() == 1
        ? Optional.of(component(table, key, columns.get(0).name()))
        : Optional.empty();
  }

  /** The region that the table's home rule gives to a key, ignoring moved homes. */
  static Outcome<Region> applyRule(Directory directory, TableSpec table, Key key) {
    HomeRule rule = table.placement().rule();
    if (rule instanceof HomeRule.Pinned pinned) {
      return Outcome.done(pinned.region());
    } else if (rule instanceof HomeRule.ByRegionColumn byRegionColumn) {
      return regionByName(directory, table, text(component(table, key, byRegionColumn.column())));
    } else if (rule instanceof HomeRule.ByValue byValue) {
      String value = text(component(table, key, byValue.column()));
      return homeOrRefusal(byValue.regions().get(value), table, byValue.column() + " = " + value);
    } else if (rule instanceof HomeRule.ByHash byHash) {
      Key partitionKey = key.prefix(table.partitionKeyColumns());
      return Outcome.done(WeightedRendezvous.pick(byHash.weights(), KeyTuple.encode(partitionKey)));
    } else if (rule instanceof HomeRule.ByLocation byLocation) {
      return nearest(byLocation, table, key);
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return regionBySpan(byRange, table, component(table, key, byRange.column()));
    }
    // HomeRule.Everywhere only occurs in multi-master tables, handled above.
    throw new AssertionError(rule);
  }

  /**
   * The region that a key's column names. It must be a possible home of the table: a region of the
   * cluster that residency allows, or a region to which rows of the table were moved.
   */
  private static Outcome<Region> regionByName(Directory directory, TableSpec table, String name) {
    for (Region region : directory.regions().keySet()) { // The usual case needs no set of homes.
      if (region.name().equals(name) && directory.mayHold(table, region)) {
        return Outcome.done(region);
      }
    }
    Set<Region> homes = directory.homes(table);
    for (Region home : homes) {
      if (home.name().equals(name)) {
        return Outcome.done(home);
      }
    }
    String domain =
        table
            .placement()
            .residency()
            .map(bound -> " of its domain " + bound)
            .orElse(table.placement().isResidentByHome() ? " of its domains" : "");
    return noHome(table, "region " + name + "; the regions" + domain + " are " + homes);
  }

  private static Outcome<Region> nearest(HomeRule.ByLocation rule, TableSpec table, Key key) {
    long latitude = number(component(table, key, rule.latitude()));
    long longitude = number(component(table, key, rule.longitude()));
    if (!Coordinates.areOnEarth(latitude, longitude)) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.INVALID_KEY,
              rule.latitude() + " and " + rule.longitude() + ": " + Coordinates.ranges()));
    }
    return Outcome.done(
        GreatCircle.nearest(rule.regions(), new Coordinates((int) latitude, (int) longitude)));
  }

  private static Outcome<Region> regionBySpan(
      HomeRule.ByRange rule, TableSpec table, KeyPart value) {
    return rule.spans().stream()
        .filter(span -> span.contains(value))
        .findFirst()
        .map(span -> Outcome.done(span.region()))
        .orElseGet(() -> noHome(table, "this " + rule.column() + ": it lies in no span"));
  }

  private static Outcome<Region> homeOrRefusal(
      @Nullable Region region, TableSpec table, String value) {
    return region == null ? noHome(table, value) : Outcome.done(region);
  }

  private static Outcome<Region> noHome(TableSpec table, String value) {
    return Outcome.refused(
        Refusal.of(RefusalCode.NO_HOME, table.label() + " has no home for " + value));
  }

  private static KeyPart component(TableSpec table, Key key, String column) {
    int i = 0;
    while (!table.key().get(i).name().equals(column)) {
      i++;
    }
    return key.parts().get(i);
  }

  /** The table's constructor has checked the types of the rule's columns, so the casts are safe. */
  private static String text(KeyPart part) {
    return ((KeyPart.Text) part).value();
  }

  private static long number(KeyPart part) {
    return ((KeyPart.Int64) part).value();
  }
}
