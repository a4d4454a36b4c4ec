package dev.isochrone.sql.ddl;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the homes of a table with a {@link Locality}.
 *
 * <p>A home is a name under which rows are stored, usually that of a region. A restore into other
 * regions keeps the names and <b>maps</b> them: the rows under {@code eu} may then live in the
 * region {@code eu2}.
 *
 * @param homes ascending
 * @param mapped the region of each name, if a restore has given names to other regions; else empty
 */
record HomeNames(List<String> homes, Map<String, Region> mapped) {

  /** The present homes of a table. */
  static HomeNames of(Table table) {
    return new HomeNames(
        table.locality().orElseThrow().homes(),
        table.spec().placement().rule() instanceof HomeRule.ByValue rule
            ? rule.regions()
            : Map.of());
  }

  /**
   * Returns the next homes of a global table: one for each region.
   *
   * @param placement the table's next placement, whose rule must be by region column
   */
  static HomeNames global(Store store, Table table, Placement placement) {
    SortedSet<Region> regions = store.possibleHomes(Layouts.placed(table.spec(), placement));
    return new HomeNames(regions.stream().map(Region::name).toList(), Map.of());
  }

  /**
   * Returns the next homes of a table with homes by row: one for each region, and all former names
   * that its rows, or those of its parents, can have.
   *
   * @param placement the table's next placement, whose rule must be by region column
   */
  static HomeNames byRow(Store store, Table table, Placement placement, List<HomeNames> parents) {
    // The models are the existing homes that the new ones must include: those of the parent tables,
    // and the table's own.
    List<HomeNames> models = new ArrayList<>(parents);
    if (table.isByRow()) {
      models.add(of(table));
    }
    TableSpec planned = Layouts.placed(table.spec(), placement);
    SortedSet<Region> present = store.possibleHomes(planned);
    Map<String, Region> regions = new TreeMap<>();
    models.forEach(model -> model.mapped.forEach(regions::putIfAbsent));
    boolean isMapped = !regions.isEmpty();
    present.forEach(region -> regions.putIfAbsent(region.name(), region));
    store.formerHomes(planned).forEach(regions::putIfAbsent);
    if (!isMapped) {
      return new HomeNames(List.copyOf(regions.keySet()), Map.of());
    }
    // Keep the existing names, and add a home only for each region that serves none of them.
    Set<String> homes = new TreeSet<>();
    models.forEach(model -> model.homes.stream().filter(regions::containsKey).forEach(homes::add));
    Sets.difference(present, new TreeSet<>(homes.stream().map(regions::get).toList()))
        .forEach(region -> homes.add(region.name()));
    return new HomeNames(List.copyOf(homes), regions);
  }

  /** Gives a placement by region column the rule that these homes need. */
  Placement applyTo(Placement placement) {
    String column = placement.rule().columns().get(0).name();
    return mapped.isEmpty()
        ? placement
        : placement.withRule(new HomeRule.ByValue(column, new TreeMap<>(mapped)));
  }

  /** The home with this name, or else the home of the region with this name. */
  Optional<String> find(String name) {
    return homes.contains(name)
        ? Optional.of(name)
        : homes.stream()
            .filter(home -> mapped.containsKey(home) && mapped.get(home).name().equals(name))
            .findFirst();
  }
}
