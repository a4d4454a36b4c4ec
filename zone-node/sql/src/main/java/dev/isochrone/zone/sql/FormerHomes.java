package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Predicts the heirs that the controllers will give a new table. Pure.
 *
 * <p>A table whose rows name their home in a column can get rows that name a region which is no
 * longer a home, for example a removed one. An heir serves those rows. The controllers copy these
 * heirs from the tables with the same residency, or from all tables if the new one has none.
 */
final class FormerHomes {
  private FormerHomes() {}

  /**
   * The heirs, by the names of the former homes.
   *
   * @param hasFormerMembers whether regions that have only left the table's domain count, too
   */
  static SortedMap<String, Region> of(
      Directory directory, TableSpec table, boolean hasFormerMembers) {
    Set<Region> former = new TreeSet<>(hasFormerMembers ? directory.regions().keySet() : Set.of());
    directory.departures().forEach(departure -> former.add(departure.region()));
    former.removeAll(directory.homes(table));
    Set<DomainName> domains = table.placement().domains();
    SortedMap<String, Region> heirs = new TreeMap<>();
    for (TableSpec model : directory.tables().values()) {
      if (model.placement().rule() instanceof HomeRule.ByRegionColumn
          && (domains.isEmpty() || model.placement().domains().equals(domains))) {
        for (Region region : former) {
          findHeir(directory.overrides(), model, region)
              .ifPresent(heir -> heirs.putIfAbsent(region.name(), heir));
        }
      }
    }
    return heirs;
  }

  private static Optional<Region> findHeir(HomeOverrides moves, TableSpec table, Region former) {
    return Optional.ofNullable(moves.byTable().get(table.id()))
        .map(moved -> moved.get(moves.tokenOfValue(table, new KeyPart.Text(former.name()))))
        .map(HomeOverrides.MovedHome::home);
  }
}
