package dev.isochrone.region.departures;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.MovedHomes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Removes a residency domain whose regions are all lost from the tables with residency by home.
 * Such a table has several domains, and each row must stay in the domain of its home region. So the
 * rows of a lost domain are gone, and no other region may inherit their keys. The table's rule of
 * homes therefore stops naming the lost regions. The other domains keep their rows. Pure.
 */
final class LostDomains {
  private LostDomains() {}

  /**
   * Changes {@code next}, a mutable copy of the directory in which the regions are already declared
   * lost. A table stays as it is if it has no other domain or no other home.
   */
  static void removeFrom(GlobalDraft next) {
    for (ResidencyDomain domain : next.domains.values()) {
      if (domain.regions().stream()
          .allMatch(region -> next.departures.hasReached(region, Departure.Stage.LOST))) {
        for (TableSpec table : List.copyOf(next.tables.values())) {
          without(table, domain).ifPresent(rest -> replace(rest, domain.regions(), next));
        }
      }
    }
  }

  private static Optional<TableSpec> without(TableSpec table, ResidencyDomain lost) {
    Set<DomainName> domains = new TreeSet<>(table.placement().homeDomains());
    return !domains.remove(lost.name()) || domains.isEmpty()
        ? Optional.empty()
        : without(table.placement().rule(), lost.regions())
            .map(rule -> table.with(table.placement().withRule(rule).withResidencyByHome(domains)));
  }

  private static Optional<HomeRule> without(HomeRule rule, Set<Region> lost) {
    if (!rule.homes().isEmpty() && lost.containsAll(rule.homes())) {
      return Optional.empty();
    } else if (rule instanceof HomeRule.ByValue byValue) {
      SortedMap<String, Region> homes = new TreeMap<>(byValue.regions());
      homes.values().removeAll(lost);
      return Optional.of(new HomeRule.ByValue(byValue.column(), homes));
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return Optional.of(
          new HomeRule.ByRange(
              byRange.column(),
              byRange.spans().stream().filter(span -> !lost.contains(span.region())).toList()));
    }
    return Optional.of(rule);
  }

  /** Stores the changed table, and forgets its heirs and moved homes that are lost regions. */
  private static void replace(TableSpec table, Set<Region> lost, GlobalDraft next) {
    next.tables.put(table.name(), table);
    next.departures = next.departures.withoutHeirs(table.id(), lost);
    next.homes =
        MovedHomes.of(
            next.homes.versions(),
            next.homes.all().stream()
                .filter(
                    moved -> !moved.table().equals(table.name()) || !lost.contains(moved.home()))
                .toList(),
            next.homes.history());
  }
}
