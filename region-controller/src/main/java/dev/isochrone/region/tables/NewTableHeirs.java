package dev.isochrone.region.tables;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.wire.failover.Standbys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives a new table homes for the rows that its rule would place in a region that is failed over or
 * removed. For example, an index that is created while eu-west is failed over must have its entries
 * for eu-west at that region's heir. The directory records such an exception to the rule as a
 * {@link MovedScope}: a set of rows, with their present home. Pure functions.
 *
 * <p>The heirs are copied from <b>models</b>, existing tables that already have them. The first
 * model is the table that the new one replaces or belongs to. So an index, or the new table of a
 * rewrite, gets the heirs of its table if it can.
 *
 * @param state has the table, which has no rows yet
 */
record NewTableHeirs(GlobalDirectoryState state, TableSpec table) {
  /**
   * The same version of the directory, with the table's heirs. The heirs of failed regions come
   * last, because the step before may give rows a home that is itself failed over.
   */
  GlobalDirectoryState assign() {
    if (!FormatFeature.NEW_TABLES_INHERIT.isOn(state.formatLevel())) {
      return state;
    }
    GlobalDirectoryState next = new NewTableHeirs(withHeirsOfRemoved(), table).withFormerMembers();
    return new NewTableHeirs(next, table).withHeirsOfFailed();
  }

  /**
   * Whether the rows began at an heir, so that a failback would move them to a region that has
   * never been their home.
   *
   * <p>{@code takenFrom} lists the failed regions to which a failback returns the rows, and {@code
   * former} the regions that really were their home once. Rows that a failover has moved have the
   * failed region in both. The rows of a table that was created during the failover have it only in
   * {@code takenFrom}.
   */
  static boolean hasBegunAtHeir(MovedScope rows) {
    return !rows.former().keySet().containsAll(rows.takenFrom());
  }

  /**
   * Gives the table the heirs of removed regions, if its rows name their region in a column. They
   * come from models with the same domains, because only the heirs in other tables tell in which
   * domain a removed region was.
   */
  private GlobalDirectoryState withHeirsOfRemoved() {
    if (state.departures().all().isEmpty()
        || !(table.placement().rule() instanceof HomeRule.ByRegionColumn)) {
      return state;
    }
    Map<Region, Region> heirs = new TreeMap<>();
    modelsOfResidency()
        .forEach(model -> state.departures().heirs(model).forEach(heirs::putIfAbsent));
    return state.copy(next ->
        heirs.forEach((removed, heir) ->
            next.departures = next.departures.withHeir(table.id(), removed, heir)));
  }

  /**
   * Gives a home to the rows whose region column names a region that has left the table's domain.
   * The rule no longer covers these rows, so they get the home to which a model has moved its rows
   * with that value.
   */
  private GlobalDirectoryState withFormerMembers() {
    if (!FormatFeature.FORMER_HOMES.isOn(state.formatLevel())
        || !(table.placement().rule() instanceof HomeRule.ByRegionColumn)) {
      return state;
    }
    HomeScopes scopes = new HomeScopes(state);
    Set<Region> members = scopes.ruleHomes(table);
    Map<Bytes, MovedScope> values = new TreeMap<>();
    modelsOfResidency()
        .filter(model -> scopes.haveSameRule(model, table))
        .flatMap(model -> new InheritedMoves(state, model, table).valuesOutside(members).stream())
        .forEach(value -> values.putIfAbsent(value.scope().token(), value));
    // A value for which the table already has a moved scope keeps that scope.
    values.keySet().removeAll(scopes.moved(table).keySet());
    return with(List.copyOf(values.values()));
  }

  /**
   * Moves each scope of the table whose home is failed over to an heir. The heir that a model
   * already has for that region is preferred, but only a region whose rows have the same holders
   * can inherit. If no region can, the scope stays with the failed region.
   */
  private GlobalDirectoryState withHeirsOfFailed() {
    List<MovedScope> taken = new ArrayList<>();
    for (Region failed : state.homes().versions().failovers().keySet()) {
      for (MovedScope rows : new HomeScopes(state).homedIn(table, failed)) {
        new Standbys(state.directory())
            .heir(table, failed, findPresentHeir(failed))
            .ifPresent(heir -> taken.add(beginningAt(heir, rows)));
      }
    }
    return with(taken);
  }

  private GlobalDirectoryState with(List<MovedScope> moved) {
    return moved.isEmpty() ? state : state.copy(next -> next.homes = next.homes.with(moved));
  }

  /**
   * The scope of rows that begin at an heir. A new home normally waits for the last writes of the
   * former ones. These rows have no former home, so the heir serves them at once. The scope still
   * names the failed region in {@code takenFrom}, so a failback moves the rows there like others.
   */
  private MovedScope beginningAt(Region heir, MovedScope rows) {
    return new MovedScope(
        table.name(),
        rows.scope(),
        heir,
        state.homes().versions().current(),
        Collections.emptySortedMap(),
        MoveReason.FAILOVER,
        Optional.empty(),
        List.of(rows.home()));
  }

  /** The present home of the first model's rows that a failover has taken from this region. */
  private Optional<Region> findPresentHeir(Region failed) {
    return models()
        .flatMap(model -> state.homes().of(model.name()).values().stream())
        .filter(moved -> moved.takenFrom().contains(failed))
        .map(MovedScope::home)
        .findFirst();
  }

  /**
   * The models whose homes are certain to respect the table's residency: those with the same
   * domains, or all models if the table has no domain.
   */
  private Stream<TableSpec> modelsOfResidency() {
    Set<DomainName> domains = table.placement().domains();
    return models()
        .filter(model -> domains.isEmpty() || model.placement().domains().equals(domains));
  }

  /** The table that the new one replaces or belongs to, then its parents, and then all tables. */
  private Stream<TableSpec> models() {
    Optional<TableSpec> closest =
        table
            .load()
            .open()
            .filter(open -> open.role() != LoadState.Role.NEW)
            .map(LoadState.Open::table)
            .or(() -> table.attributes().links().owner())
            .map(name -> state.tables().get(name));
    Stream<TableSpec> parents =
        table.attributes().links().parents().stream()
            .filter(any -> FormatFeature.FORMER_HOMES.isOn(state.formatLevel()))
            .flatMap(name -> Stream.ofNullable(state.tables().get(name)));
    return Stream.concat(
        Stream.concat(closest.stream(), parents), state.tables().values().stream());
  }
}
