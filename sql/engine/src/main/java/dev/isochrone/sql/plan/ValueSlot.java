package dev.isochrone.sql.plan;

import dev.isochrone.sql.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * A place for one value of the current row, in the array of an {@link Execution}. It is unrelated
 * to the slots of partitions. Each column of each use of a table has its own place, so a subquery
 * reads the rows around it like its own, and joins can be reordered freely.
 *
 * @param id unique in its statement
 * @param relation with the name, for messages; empty for a computed value
 */
public record ValueSlot(int id, Type type, String relation, String name) implements Scalar {
  /** The name of a slot that has all columns of its relation. No column can have it. */
  public static final String WHOLE_ROW = "\0";

  @Override
  public @Nullable Object evaluate(Execution run) {
    return run.get(this);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ValueSlot slot && id == slot.id;
  }

  @Override
  public int hashCode() {
    return id;
  }

  @Override
  public String toString() {
    return relation.isEmpty() ? name : relation + "." + name;
  }
}
