package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.spill.Memory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A set of rows, in which nulls are equal. */
final class SeenRows {
  static final int ENTRY_BYTES = 64;

  private final Set<List<@Nullable Object>> keys = new HashSet<>();
  private final Memory.Account memory;

  SeenRows(Memory.Account memory) {
    this.memory = memory;
  }

  boolean contains(List<? extends Scalar> columns, @Nullable Object[] row) {
    return keys.contains(Scalars.hashKey(columns, row));
  }

  /** Returns whether the row is new. */
  boolean add(List<? extends Scalar> columns, @Nullable Object[] row) {
    List<@Nullable Object> key = Scalars.hashKey(columns, row);
    boolean isNew = keys.add(key);
    if (isNew) {
      memory.add(ENTRY_BYTES + Memory.sizeOf(key));
    }
    return isNew;
  }
}
