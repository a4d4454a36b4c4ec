package dev.isochrone.sql.schema;

/**
 * An edge of {@link Dependencies}, the graph that drops, renames and restores follow: the schema
 * object {@code dependent} needs {@code target}. A <b>part</b> is an element of a table's
 * definition besides its columns, such as an index, a constraint or a trigger.
 *
 * @param number that of the dependent's column or part, as the kind says; otherwise 0
 */
public record Dependency(SqlObject dependent, Kind kind, int number, SqlObject target) {
  /** What in the dependent needs the target. */
  public enum Kind {
    /** The query of a view or materialized view. */
    QUERY,
    /** A column, which has the target as its type. */
    COLUMN,
    /** The default of a column. */
    DEFAULT,
    /** A part that is a check. */
    CHECK,
    /** An expression or the predicate of an index. */
    INDEX,
    /** The function or the condition of a trigger. */
    TRIGGER,
    /** A part that is a foreign key. */
    FOREIGN_KEY,
    /** A type or default of a function. */
    SIGNATURE,
    /** A hidden table, or the sequence of a column: it belongs to the target. */
    OWNED,
    /** An object in the target, which is a schema. */
    MEMBER
  }
}
