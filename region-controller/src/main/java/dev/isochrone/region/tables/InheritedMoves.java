package dev.isochrone.region.tables;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The moved homes that a hidden table of a staged commit takes over from its closed table, or a new
 * table from a related one. For example, if the value NL of a table has moved to us-east, it must
 * be there in the table's replacement too. Pure functions.
 *
 * <p>The directory names a moved key, value or region by a <b>token</b>, a hash that depends on the
 * table's id. So the other table needs new tokens.
 *
 * @param old the table that has the moved homes
 * @param hidden the table that takes them over
 */
record InheritedMoves(GlobalDirectoryState state, TableSpec old, TableSpec hidden) {

  /**
   * Whether the directory can pass a moved home on by itself. The placements must be equal, and the
   * moved value or region must have a name, from which the new token is computed. Keys have none.
   */
  boolean includes(MovedScope moved) {
    return moved.scope().name().isPresent() && hidden.placement().equals(old.placement());
  }

  List<MovedScope> all() {
    return select(this::includes);
  }

  /** The moved values of a rule by region column that name none of these regions. */
  List<MovedScope> valuesOutside(Set<Region> regions) {
    return select(moved ->
        moved.scope().kind() == ScopeId.Kind.VALUE
            && HomeScopes.ruleHome(old, moved.scope())
                .filter(named -> !regions.contains(named))
                .isPresent());
  }

  private List<MovedScope> select(Predicate<MovedScope> isInherited) {
    return state.homes().of(old.name()).values().stream()
        .filter(isInherited)
        .map(moved -> inherit(moved, scopeOf(moved)))
        .toList();
  }

  /** Further moves, whose new tokens a gateway has computed from the keys of rows. */
  List<MovedScope> byTokens(Map<Bytes, Bytes> newTokens) {
    List<MovedScope> moves = new ArrayList<>();
    Map<Bytes, Bytes> values = new HomeScopes(state).translateValues(old, hidden);
    for (MovedScope moved : state.homes().of(old.name()).values()) {
      Bytes token = newTokens.get(moved.scope().token());
      if (token != null && !state.homes().of(hidden.name()).containsKey(token)) {
        ScopeId scope = new ScopeId(moved.scope().kind(), token, moved.scope().name());
        moves.add(inherit(moved, scope).withValue(moved.value().map(values::get)));
      }
    }
    return moves;
  }

  /**
   * The moves with which a new table begins: those of its owner, or of a parent in whose domains
   * its rows must be. {@link NewTableHeirs} places the rows of failed regions.
   *
   * <p>The owner is the table to which an index or sequence belongs. A parent is the target of a
   * foreign key, and counts only if the new table has residency by home. The first of these tables
   * with the same home rule and the same domains is the model. A hidden table that replaces or
   * patches another table is not new, and gets nothing here.
   */
  static List<MovedScope> ofNew(GlobalDirectoryState state, TableSpec table) {
    if (!FormatFeature.OWNED_TABLES_MOVE.isOn(state.formatLevel())
        || table.role().orElse(LoadState.Role.NEW) != LoadState.Role.NEW) {
      return List.of();
    }
    Links links = table.attributes().links();
    return links.targets().stream()
        .filter(name -> links.isOwnedBy(name) || table.placement().isResidentByHome())
        .map(name -> state.tables().get(name))
        .filter(Objects::nonNull)
        .filter(model ->
            new HomeScopes(state).haveSameRule(model, table)
                && model.placement().domains().equals(table.placement().domains()))
        .findFirst()
        .map(model -> new InheritedMoves(state, model, table).select(InheritedMoves::isChosen))
        .orElse(List.of());
  }

  /** Whether a new table takes over a move: that of a named value, or an operator's of a region. */
  private static boolean isChosen(MovedScope moved) {
    return moved.scope().name().isPresent()
        && (moved.scope().kind() == ScopeId.Kind.VALUE || moved.reason() == MoveReason.OPERATOR);
  }

  private ScopeId scopeOf(MovedScope moved) {
    return new HomeScopes(state).translate(moved.scope(), old, hidden).orElseThrow().scope();
  }

  private MovedScope inherit(MovedScope moved, ScopeId scope) {
    // No former home has rows of the hidden table, so the former homes are dropped, with one
    // exception. `takenFrom` lists the regions whose failovers have moved the rows. If one of these
    // is missing from the former homes, the rows count as having begun at an heir, and the
    // controllers then keep the replaced table until the failback, for the late writes of the
    // failed region. That is wanted only while the region is failed over. So a region in
    // `takenFrom` whose failover has ended stays a former home.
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
