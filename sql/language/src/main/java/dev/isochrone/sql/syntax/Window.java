package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/**
 * What follows {@code OVER}.
 *
 * @param at its position in the statement's text
 * @param base the name of a window of the {@code WINDOW} clause on which it builds
 * @param isReference whether it is only the name of the base, without parentheses
 */
public record Window(
    int at,
    Optional<String> base,
    boolean isReference,
    List<Expr> partitionBy,
    List<Query.SortKey> orderBy,
    Optional<Frame> frame) {
  public record Frame(Unit unit, Bound start, Bound end, Exclusion exclusion) {}

  /** What {@code EXCLUDE} removes from a frame. A group is the row with its ties. */
  public enum Exclusion {
    NO_OTHERS,
    CURRENT_ROW,
    GROUP,
    TIES
  }

  public enum Unit {
    ROWS,
    RANGE,
    GROUPS
  }

  public record Bound(Kind kind, Optional<Expr> offset) {
    public enum Kind {
      UNBOUNDED_PRECEDING,
      PRECEDING,
      CURRENT_ROW,
      FOLLOWING,
      UNBOUNDED_FOLLOWING
    }
  }
}
