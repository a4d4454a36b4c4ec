package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableName;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The directory's record of rows that have moved, with their present home. A <i>scope</i> is a set
 * of rows that move together: one partition key, one value of the home column, or all rows that the
 * home rule gives to a region.
 *
 * @param epoch the home version of their last move
 * @param former the other regions that were once their home, each with the home version at which it
 *     lost the rows
 * @param time of the last move; empty after the removal of a region
 * @param takenFrom the regions whose failovers moved the rows here, the earliest first
 * @param value if the scope is a partition key: the token (a keyed hash) of its value in the home
 *     column. Empty for wider scopes, and if it is not known
 */
public record MovedScope(
    TableName table,
    ScopeId scope,
    Region home,
    int epoch,
    SortedMap<Region, Integer> former,
    MoveReason reason,
    Optional<Instant> time,
    List<Region> takenFrom,
    Optional<Bytes> value) {
  public MovedScope(
      TableName table,
      ScopeId scope,
      Region home,
      int epoch,
      SortedMap<Region, Integer> former,
      MoveReason reason,
      Optional<Instant> time,
      List<Region> takenFrom) {
    this(table, scope, home, epoch, former, reason, time, takenFrom, Optional.empty());
  }

  public MovedScope {
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    takenFrom = List.copyOf(takenFrom);
    if (former.containsKey(home)) {
      throw new IllegalArgumentException(home + " is both the home and a former one");
    }
  }

  /** The same scope after its table was renamed. */
  public MovedScope of(TableName renamed) {
    return new MovedScope(renamed, scope, home, epoch, former, reason, time, takenFrom, value);
  }

  public MovedScope withValue(Optional<Bytes> token) {
    return new MovedScope(table, scope, home, epoch, former, reason, time, takenFrom, token);
  }

  /** The same home for the rows of another scope. */
  public MovedScope as(ScopeId other) {
    return new MovedScope(table, other, home, epoch, former, reason, time, takenFrom);
  }

  /** These rows or a part of them at a new home. They inherit the former homes. */
  public MovedScope movedTo(
      ScopeId part, Region to, int version, MoveReason why, Instant at, List<Region> failed) {
    SortedMap<Region, Integer> homes = new TreeMap<>(former);
    homes.put(home, version);
    homes.remove(to);
    return new MovedScope(table, part, to, version, homes, why, Optional.of(at), failed, value);
  }
}
