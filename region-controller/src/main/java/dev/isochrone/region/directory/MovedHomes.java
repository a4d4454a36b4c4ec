package dev.isochrone.region.directory;

import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableName;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of the global directory that overrides the tables' home rules. It has the present home
 * of each <b>scope</b> that has moved: of a key, of a value of the home column, or of all rows that
 * a rule gives to one region. A scope stays until its table is dropped, even after a move back,
 * because home epochs never fall.
 *
 * @param versions the home version, and the failovers that have not ended
 * @param byTable the scopes by their tokens, which are hashes that identify them
 * @param history the last changes, oldest first
 */
public record MovedHomes(
    HomeVersions versions,
    SortedMap<TableName, SortedMap<Bytes, MovedScope>> byTable,
    List<HomeChange> history) {
  public static final MovedHomes NONE = of(HomeVersions.NONE, List.of(), List.of());

  public static final int HISTORY_MAX = 256;

  public MovedHomes {
    SortedMap<TableName, SortedMap<Bytes, MovedScope>> copy = new TreeMap<>(byTable);
    copy.replaceAll((table, scopes) -> SharedMap.copyOf(scopes));
    byTable = Collections.unmodifiableSortedMap(copy);
    history =
        List.copyOf(history.subList(Math.max(0, history.size() - HISTORY_MAX), history.size()));
  }

  /** A later scope replaces an earlier one with the same table and token. */
  public static MovedHomes of(
      HomeVersions versions, List<MovedScope> scopes, List<HomeChange> history) {
    SortedMap<TableName, SortedMap<Bytes, MovedScope>> byTable = new TreeMap<>();
    for (MovedScope moved : scopes) {
      if (moved.epoch() < HomeVersions.FIRST || moved.epoch() > versions.current()) {
        throw new IllegalArgumentException(
            "home epoch " + moved.epoch() + " at home version " + versions.current());
      }
      byTable
          .computeIfAbsent(moved.table(), table -> new TreeMap<>())
          .put(moved.scope().token(), moved);
    }
    return new MovedHomes(versions, byTable, history);
  }

  /** All scopes, ascending by table and token. */
  public List<MovedScope> all() {
    return byTable.values().stream().flatMap(scopes -> scopes.values().stream()).toList();
  }

  /** The change that a request made, while the history has it. */
  public Optional<HomeChange> changeBy(String requestId) {
    return history.stream().filter(change -> change.requestId().equals(requestId)).findAny();
  }

  /** The scopes that a failback of this region would move. */
  public List<MovedScope> takenFrom(Region region) {
    return all().stream().filter(moved -> moved.takenFrom().contains(region)).toList();
  }

  /** Whether the region's failover has begun and not ended. */
  public boolean isFailedOver(Region region) {
    return versions.isFailedOver(region);
  }

  public SortedMap<Bytes, MovedScope> of(TableName table) {
    return byTable.getOrDefault(table, Collections.emptySortedMap());
  }

  public MovedHomes with(HomeVersions next, List<MovedScope> moved, HomeChange change) {
    return of(
        next,
        Stream.concat(all().stream(), moved.stream()).toList(),
        Stream.concat(history.stream(), Stream.of(change)).toList());
  }

  /**
   * Adds or replaces scopes without a new home version or an entry in the history. No rows may get
   * another home by that.
   */
  public MovedHomes with(List<MovedScope> scopes) {
    return of(versions, Stream.concat(all().stream(), scopes.stream()).toList(), history);
  }

  /** Forgets scopes of a table whose rows belong to other scopes now. */
  public MovedHomes without(TableName table, Set<Bytes> tokens) {
    return of(
        versions,
        all().stream()
            .filter(
                moved -> !moved.table().equals(table) || !tokens.contains(moved.scope().token()))
            .toList(),
        history);
  }

  /** The number of scopes that {@link DirectoryLimits#scopes} limits. */
  public long countKeysAndValues() {
    return all().stream().filter(moved -> moved.scope().kind() != ScopeId.Kind.REGION).count();
  }

  public MovedHomes withoutFailovers(Collection<Region> regions) {
    SortedMap<Region, Integer> open = new TreeMap<>(versions.failovers());
    open.keySet().removeAll(regions);
    return with(versions.withFailovers(open));
  }

  public MovedHomes with(HomeVersions next) {
    return new MovedHomes(next, byTable, history);
  }

  /** Gives the scopes of tables their new names, all at once. */
  public MovedHomes renaming(Map<TableName, TableName> names) {
    return Collections.disjoint(byTable.keySet(), names.keySet())
        ? this
        : of(
            versions,
            all().stream()
                .map(moved -> moved.of(names.getOrDefault(moved.table(), moved.table())))
                .toList(),
            history);
  }

  /** Forgets the scopes of all other tables. */
  public MovedHomes retaining(Set<TableName> tables) {
    SortedMap<TableName, SortedMap<Bytes, MovedScope>> kept = new TreeMap<>(byTable);
    kept.keySet().retainAll(tables);
    return new MovedHomes(versions, kept, history);
  }

  /** Raises the home version without a move, so that all partitions log a freeze. */
  public MovedHomes withNextVersion() {
    return new MovedHomes(versions.next(), byTable, history);
  }

  /**
   * Raises the home version by this many without a move, for example after a restore of the
   * directory.
   */
  MovedHomes skipping(int count) {
    return with(
        new HomeVersions(
            Math.addExact(versions.current(), count),
            versions.failovers(),
            versions.leases(),
            versions.cuts(),
            versions.standbys(),
            versions.returning()));
  }
}
