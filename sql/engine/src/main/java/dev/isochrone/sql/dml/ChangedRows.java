package dev.isochrone.sql.dml;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the rows that a statement changes, and computes {@code RETURNING}. */
final class ChangedRows {
  private final List<ValueSlot> slots;
  private final List<Scalar> returning;
  private final Execution run;
  private final Memory.Account memory;
  private final List<@Nullable Object[]> returned = new ArrayList<>();
  private long count;

  ChangedRows(List<ValueSlot> slots, List<Scalar> returning, Execution run) {
    this.slots = slots;
    this.returning = returning;
    this.run = run;
    this.memory = run.memory().open(this);
  }

  /** Adds a row. Call it before the write, which subqueries must not see. */
  void add(@Nullable Object[] row) {
    count++;
    if (!returning.isEmpty()) {
      load(slots, row, run);
      returned.add(memory.hold(run.evaluate(returning)));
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

  List<@Nullable Object[]> returned() {
    return returned;
  }
}
