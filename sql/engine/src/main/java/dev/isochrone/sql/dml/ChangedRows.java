package dev.isochrone.sql.dml;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.RowSpool;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the rows that a statement changes, and computes {@code RETURNING}. */
final class ChangedRows {
  private final List<ValueSlot> slots;
  private final List<Scalar> returning;
  private final Execution run;
  private final RowSpool returned;
  private long count;

  ChangedRows(List<ValueSlot> slots, List<Scalar> returning, Execution run) {
    this.slots = slots;
    this.returning = returning;
    this.run = run;
    this.returned = new RowSpool(run.memory());
  }

  /** Adds a row. Call it before the write, which subqueries must not see. */
  void add(@Nullable Object[] row) {
    count++;
    if (!returning.isEmpty()) {
      load(slots, row, run);
      returned.add(run.evaluate(returning));
    }
  }

  /** Makes a row the current one of a table, also if it has no key yet. */
  static void load(List<ValueSlot> slots, @Nullable Object[] row, Execution run) {
    run.load(slots, row);
    run.set(slots.get(slots.size() - 1), true);
  }

  long count() {
    return count;
  }

  RowSpool returned() {
    return returned;
  }
}
