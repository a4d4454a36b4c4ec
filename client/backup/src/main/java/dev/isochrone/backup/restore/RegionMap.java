package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Conditions;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Translates the regions of a backup to those of the cluster into which it is restored. Pure.
 *
 * @param successors for a region of the backup, the region that takes its place. A region without
 *     an entry keeps its name
 */
public record RegionMap(Map<Region, Region> successors) {
  Region of(Region region) {
    return successors.getOrDefault(region, region);
  }

  ResidencyDomain of(ResidencyDomain domain) {
    return new ResidencyDomain(
        domain.name(), new TreeSet<>(domain.regions().stream().map(this::of).toList()));
  }

  Grant of(Grant grant) {
    Conditions old = grant.conditions();
    return new Grant(
        grant.role(),
        new Conditions(
            old.tables(), old.actions(), names(old.homes()), old.domains(), names(old.callers())),
        grant.holder());
  }

  private SortedSet<String> names(Set<String> regions) {
    return new TreeSet<>(regions.stream().map(name -> of(new Region(name)).name()).toList());
  }

  /**
   * Translates a home rule to the new regions.
   *
   * <p>A rule by region column reads the home's name from the key, and a restore never changes
   * keys. So if keys can name replaced regions, the rule becomes one by value, which maps the old
   * names to their successors.
   *
   * @param allowed the regions that may be homes of the table
   */
  HomeRule of(HomeRule rule, Set<Region> allowed) {
    return switch (rule) {
      case HomeRule.Pinned pinned -> new HomeRule.Pinned(of(pinned.region()));
      case HomeRule.ByValue byValue ->
          new HomeRule.ByValue(byValue.column(), Maps.transformValues(byValue.regions(), this::of));
      case HomeRule.ByRange byRange ->
          new HomeRule.ByRange(
              byRange.column(),
              byRange.spans().stream()
                  .map(span -> new HomeRule.ByRange.Span(span.from(), span.to(), of(span.region())))
                  .toList());
      case HomeRule.ByHash byHash ->
          new HomeRule.ByHash(
              rekey(
                  byHash.weights(),
                  (one, other) -> Math.min(HomeRule.ByHash.WEIGHT_MAX, one + other)));
      case HomeRule.ByLocation byLocation ->
          new HomeRule.ByLocation(
              byLocation.latitude(),
              byLocation.longitude(),
              rekey(byLocation.regions(), (one, other) -> one));
      case HomeRule.ByRegionColumn byColumn -> {
        SortedMap<String, Region> homes = new TreeMap<>();
        // Maps each name that a key can have to its home. The names are those of the allowed
        // regions and of the replaced ones, as far as the resulting home is allowed.
        Sets.union(allowed, successors.keySet()).stream()
            .filter(named -> allowed.contains(of(named)))
            .forEach(named -> homes.put(named.name(), of(named)));
        boolean isUnchanged =
            homes.entrySet().stream()
                .allMatch(home -> home.getKey().equals(home.getValue().name()));
        yield isUnchanged ? rule : new HomeRule.ByValue(byColumn.column(), homes);
      }
      default -> rule;
    };
  }

  private <V> SortedMap<Region, V> rekey(Map<Region, V> byRegion, BinaryOperator<V> merge) {
    SortedMap<Region, V> mapped = new TreeMap<>();
    byRegion.forEach((region, value) -> mapped.merge(of(region), value, merge));
    return mapped;
  }
}
