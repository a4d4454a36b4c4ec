package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The limits of a grant. A request must meet all of them. An empty set is no limit. For example,
 * {@code writer on orders where home in eu-west} limits the tables and the homes.
 *
 * @param homes the home of every row of the request must be one of these regions
 * @param domains the table's residency domain must be one of these
 * @param callers the caller's region must be one of these
 */
public record Conditions(
    TablePattern tables,
    SortedSet<Action> actions,
    SortedSet<String> homes,
    SortedSet<String> domains,
    SortedSet<String> callers) {
  public Conditions {
    actions = Collections.unmodifiableSortedSet(new TreeSet<>(actions));
    homes = Collections.unmodifiableSortedSet(new TreeSet<>(homes));
    domains = Collections.unmodifiableSortedSet(new TreeSet<>(domains));
    callers = Collections.unmodifiableSortedSet(new TreeSet<>(callers));
  }

  boolean includes(Action action) {
    return actions.isEmpty() || actions.contains(action);
  }

  boolean acceptsCaller(Optional<Region> region) {
    return callers.isEmpty() || (region.isPresent() && callers.contains(region.get().name()));
  }

  /**
   * Whether the grant concerns the target's table, although maybe not all of its rows. A grant with
   * a limit on homes never covers the cluster.
   */
  boolean coversTable(Target target) {
    return namesTable(target)
        && coversResidency(target)
        && (target.table().isPresent() || homes.isEmpty());
  }

  /** Whether the grant's pattern matches the target's table. Only {@code *} matches the cluster. */
  boolean namesTable(Target target) {
    return target.table().isEmpty() ? tables.isAll() : tables.matches(target.table().get());
  }

  boolean coversResidency(Target target) {
    return domains.isEmpty()
        || target.residency().filter(domain -> domains.contains(domain.name())).isPresent();
  }

  boolean coversHome(Region home) {
    return homes.isEmpty() || homes.contains(home.name());
  }

  /**
   * Whether the grant covers all these homes. An empty set means unknown homes, which meet no
   * limit.
   */
  boolean coversHomes(Set<Region> all) {
    return homes.isEmpty() || (!all.isEmpty() && all.stream().allMatch(this::coversHome));
  }
}
