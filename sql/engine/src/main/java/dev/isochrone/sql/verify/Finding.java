package dev.isochrone.sql.verify;

import dev.isochrone.model.key.Key;

/**
 * A result of verifying a table: its rows or index entries that have the same problem.
 *
 * @param name that of the index, the foreign key or the table
 * @param found how many have the problem, including the repaired ones
 * @param example the stored key of one row, which must not reach logs
 */
public record Finding(String name, Problem problem, long found, long repaired, Key example) {
  private static final String REPAIR = "run 'isochrone verify --indexes --repair'";

  /** What is wrong, and what a user can do. */
  public enum Problem {
    MISSING("missing entries", REPAIR),
    SURPLUS("surplus entries", REPAIR),
    DUPLICATE("duplicate values", "change or delete one of the rows, then " + REPAIR),
    DIVERGED(
        "differing replicas", "update or delete the row in a region that has it, then " + REPAIR),
    INCOMPLETE("incomplete large values", "remove the row with 'isochrone delete'"),
    /** A row whose foreign key names a parent row that does not exist. */
    ORPHAN("orphans", "insert the parent, or change or delete the row"),
    /** A row that is in another home than its parent, so that queries by that parent miss it. */
    STRAY("strays", "run ALTER TABLE ... VALIDATE CONSTRAINT, which moves them to their parents");

    private final String label;
    private final String next;

    Problem(String label, String next) {
      this.label = label;
      this.next = next;
    }

    public String label() {
      return label;
    }

    public String next() {
      return next;
    }
  }

  /** How many are still wrong. */
  public long remaining() {
    return found - repaired;
  }

  Finding plus(Finding more) {
    return new Finding(name, problem, found + more.found, repaired + more.repaired, example);
  }
}
