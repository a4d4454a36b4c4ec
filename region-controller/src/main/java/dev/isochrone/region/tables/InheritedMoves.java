package dev.isochrone.region.tables;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The moves that a hidden table of a staged commit takes over from its closed table: docs/adr/0145
 * and 0152. Pure functions.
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
        .map(moved -> inherit(moved, scopeOf(moved)))
        .toList();
  }

  /** Further moves, whose new tokens a gateway has computed from the keys of rows. */
  List<MovedScope> byTokens(Map<Bytes, Bytes> newTokens) {
    List<MovedScope> moves = new ArrayList<>();
    for (MovedScope moved : state.homes().of(old.name()).values()) {
      Bytes token = newTokens.get(moved.scope().token());
      if (token != null && !state.homes().of(hidden.name()).containsKey(token)) {
        moves.add(inherit(moved, new ScopeId(moved.scope().kind(), token, moved.scope().name())));
      }
    }
    return moves;
  }

  private ScopeId scopeOf(MovedScope moved) {
    HomeScopes scopes = new HomeScopes(state);
    String name = moved.scope().name().orElseThrow();
    return moved.scope().kind() == ScopeId.Kind.REGION
        ? scopes.ofRuleHome(hidden, new Region(name)).scope()
        : scopes.value(hidden, name);
  }

  private MovedScope inherit(MovedScope moved, ScopeId scope) {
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
