package dev.isochrone.sql.advice;

import java.util.List;

/**
 * What the advice on localities knows of a table. That advice makes a {@code Choice} of locality
 * for each table. A choice <b>follows</b> a foreign key if each row lives in the home of its parent
 * row, as the option {@code home_of} arranges. Columns are given by their numbers, and tables by
 * their OIDs.
 *
 * @param guess the choice that its schema suggests
 * @param options all choices that it may get, including the guess. A table that has a locality has
 *     only that option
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
   * @param mayChange whether the advice may assume a change of the index that keeps its new values
   *     in the region, if there is one; see {@code hasRemedy}
   */
  public record Unique(String name, List<Integer> columns, Start start, boolean mayChange) {
    /**
     * Whether a change would let the writer's own region decide that a value is free. A single id
     * column could get a default that the database makes. An index of several columns could include
     * the {@code home_of} column.
     */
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
