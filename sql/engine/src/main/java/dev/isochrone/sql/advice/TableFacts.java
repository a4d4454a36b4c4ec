package dev.isochrone.sql.advice;

import java.util.List;

/**
 * What the advice knows of a table. Columns are numbers.
 *
 * @param guess what its schema suggests
 * @param options all that it may get, with the guess. A table that has a locality has one option
 */
public record TableFacts(
    int oid, Choice guess, List<Choice> options, List<ForeignKey> keys, List<Unique> uniques) {
  /** A foreign key to another table. */
  public record ForeignKey(
      String name, int child, List<Integer> columns, int parent, boolean cascades) {
    boolean isFollowedBy(Choice choice) {
      return choice.parent() == parent && columns.size() == 1 && columns.get(0) == choice.column();
    }
  }

  /**
   * A unique index.
   *
   * @param columns 0 stands for an expression
   * @param mayChange whether to assume a change that keeps its new values in the region, if there
   *     is one
   */
  public record Unique(String name, List<Integer> columns, Start start, boolean mayChange) {
    /** Whether a default, or else the column of {@code home_of}, would give it a near arbiter. */
    public boolean hasRemedy(Choice choice) {
      return columns.size() == 1 ? start == Start.GIVEN_ID : choice.follows();
    }
  }

  /** The first column of a unique index, which decides the arbiter. */
  public enum Start {
    /** An id that the database makes. */
    OWN_ID,
    /** An integer or UUID that the application gives. */
    GIVEN_ID,
    OTHER
  }

  /** Whether a choice follows a foreign key that the table lacks. */
  public boolean lacksKeyFor(Choice choice) {
    return choice.follows() && keys.stream().noneMatch(key -> key.isFollowedBy(choice));
  }
}
