package dev.isochrone.sql.transaction;

import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;

/**
 * Names a constraint in every version of the schema.
 *
 * @param table the random id in the table's definition. Unlike the id of the stored table, it
 *     survives loads, restores and renames
 * @param number the constraint's number among the parts of that definition, such as indexes,
 *     constraints and triggers
 */
public record ConstraintId(long table, int number) {
  public static ConstraintId of(Table table, Part part) {
    return new ConstraintId(table.id(), part.number());
  }

  public static ConstraintId of(Reference reference) {
    return of(reference.child(), reference.key());
  }
}
