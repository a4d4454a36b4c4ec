package dev.isochrone.sql.schema;

import java.util.List;

/** A foreign key with both of its tables. */
public record Reference(Table child, Part.ForeignKey key, Table parent) {
  /** Positions in the child's columns. */
  public List<Integer> childColumns() {
    return child.positions(key.columns());
  }

  /** Positions in the parent's columns, in the same order. */
  public List<Integer> parentColumns() {
    return parent.positions(key.parentColumns());
  }

  /** The unique index of the parent that has these columns, in any order. */
  public Index parentIndex() {
    return parent.uniqueIndex(key.parentColumns()).orElseThrow();
  }
}
