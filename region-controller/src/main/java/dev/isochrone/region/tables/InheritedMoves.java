package dev.isochrone.region.tables;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The moves that a hidden table of a staged commit takes over from its closed table: docs/adr/0145.
 * Pure functions.
 */
record InheritedMoves(GlobalDirectoryState state, TableSpec old, TableSpec hidden) {

  /**
   * Tokens depend on the id of their table, and only a name lets the directory compute new ones.
   */
  boolean includes(MovedScope moved) {
    return moved.scope().name().isPresent() && hidden.placement().equals(old.placement());
  }

  List<MovedScope> all() {
    return state.homes().of(old.name()).values().stream()
        .filter(this::includes)
        .map(this::inherit)
        .toList();
  }

  private MovedScope inherit(MovedScope moved) {
    HomeScopes scopes = new HomeScopes(state);
    String name = moved.scope().name().orElseThrow();
    ScopeId scope =
        moved.scope().kind() == ScopeId.Kind.REGION
            ? scopes.ofRuleHome(hidden, new Region(name)).scope()
            : scopes.value(hidden, name);
    // No former home has any rows. But only during a failover may they count as begun at an heir,
    // which keeps the old table until the failback.
    SortedMap<Region, Integer> former = new TreeMap<>(moved.former());
    former
        .keySet()
        .removeIf(home -> !moved.takenFrom().contains(home) || state.homes().isFailedOver(home));
    return new MovedScope(
        hidden.name(),
        scope,
        moved.home(),
        moved.epoch(),
        former,
        moved.reason(),
        moved.time(),
        moved.takenFrom());
  }
}
