package dev.isochrone.sql.activity;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How a statement finds and writes rows, regardless of where these live. The advice on localities
 * works from footprints. They name tables by their OIDs and columns by their numbers, and contain
 * no values.
 */
public record Footprint(List<Read> reads, List<Write> writes) {
  public static final Footprint NONE = new Footprint(List.of(), List.of());

  /** The group of the columns that must equal a constant or parameter, or one of a list. */
  public static final int GIVEN = 0;

  /**
   * One mention of a table.
   *
   * @param groups a group number for each compared column. The statement requires columns with the
   *     same group to be equal, also across reads. So in {@code a.id = 7 AND b.x = a.y}, {@code
   *     a.id} has the group {@code GIVEN}, and {@code b.x} and {@code a.y} share another
   * @param isByUniqueValue whether the statement gives all values of a unique index
   */
  public record Read(int table, Map<Integer, Integer> groups, boolean isByUniqueValue) {}

  /** A lock counts as an update of no column. */
  public enum Verb {
    INSERT,
    UPDATE,
    DELETE
  }

  /**
   * A write of one table. An update or delete also has a {@link Read}.
   *
   * @param columns those that get a new value other than null
   */
  public record Write(int table, Verb verb, Set<Integer> columns) {}
}
