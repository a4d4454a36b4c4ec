package dev.isochrone.sql.transaction;

import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;

/** Names a constraint in every version of the schema: by its table's id, and its number there. */
public record ConstraintId(long table, int number) {
  public static ConstraintId of(Table table, Part part) {
    return new ConstraintId(table.id(), part.number());
  }

  public static ConstraintId of(Reference reference) {
    return of(reference.child(), reference.key());
  }
}
