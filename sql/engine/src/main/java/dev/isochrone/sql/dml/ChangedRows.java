package dev.isochrone.sql.dml;

import dev.isochrone.sql.bind.NamedValue;
import dev.isochrone.sql.bind.Range;
import dev.isochrone.sql.bind.RowSecurity.Condition;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.RowChecks;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sees each row that a statement changes: it counts the row, checks the policies of row security,
 * and computes {@code RETURNING}. The policies and {@code RETURNING} may read generated columns, so
 * {@code checks.generate} computes those first.
 *
 * <p>Expressions read a row from {@code slots}: one place for each column of the table, and a last
 * one for the row's key.
 */
final class ChangedRows {
  private final Table table;
  private final List<ValueSlot> slots;
  private final List<Scalar> returning;
  private final RowChecks checks;
  private final PolicyChecks policies;
  private final Execution run;
  private final RowSpool returned;
  private long count;

  ChangedRows(
      TableScan target,
      List<Scalar> returning,
      RowChecks checks,
      PolicyChecks policies,
      Execution run) {
    this.policies = policies;
    this.checks = checks;
    this.table = target.table();
    this.slots = target.outputs();
    this.returning = returning;
    this.run = run;
    this.returned = new RowSpool(run.memory());
  }

  /** Adds a row. Call it before the write, which subqueries must not see. */
  void add(@Nullable Object[] row) {
    add(row, /* isConflict= */ false);
  }

  /**
   * Adds a row.
   *
   * @param isConflict whether {@code ON CONFLICT} has updated the row instead of inserting it
   */
  void add(@Nullable Object[] row, boolean isConflict) {
    count++;
    verify(isConflict ? policies.replacing() : policies.written(), row);
    if (!returning.isEmpty()) {
      checks.generate(row, run.context());
      run.load(slots, row);
      // The last slot is that of the key, which a new row lacks. It gets the flag that xmax reads.
      run.set(slots.get(slots.size() - 1), !isConflict);

      long uses = run.context().functions().useCount(table);
      returned.add(run.evaluate(returning));
      // A function in RETURNING that has used the table has done so before the row is written.
      if (run.context().functions().useCount(table) != uses) {
        throw SqlException.notSupported(
                "a volatile function in RETURNING that uses the written table")
            .withHint("Put the write into WITH, and call the function in the main query.");
      }
    }
  }

  /** Checks the policies for an insert that has met another row. */
  void onConflict(@Nullable Object[] row, @Nullable Object[] existing) {
    verify(policies.written(), row);
    policies.verify(policies.existing(), existing, run);
  }

  private void verify(List<Condition> conditions, @Nullable Object[] row) {
    if (!conditions.isEmpty()) {
      checks.generate(row, run.context());
      policies.verify(conditions, row, run);
    }
  }

  /**
   * Puts a row into the slots of its table. The slot of the key gets a value that is not null, so
   * that the row counts as present even if it has no key yet.
   */
  static void load(List<ValueSlot> slots, @Nullable Object[] row, Execution run) {
    run.load(slots, row);
    run.set(slots.get(slots.size() - 1), true);
  }

  /**
   * The system column {@code xmax} in the {@code RETURNING} of an upsert: 1 if it has updated the
   * row, else 0. It reads the slot of the key, which {@link #add} sets.
   */
  static Range xmax(List<ValueSlot> slots) {
    Scalar value =
        Form.CASE.of(
            Types.OID,
            List.of(
                slots.get(slots.size() - 1),
                new Scalar.Constant(Types.OID, 0L),
                new Scalar.Constant(Types.OID, 1L)));
    return new Range(
        "",
        List.of(new NamedValue("xmax", value, 0, 0)),
        Scalar.Constant.TRUE,
        Optional.empty(),
        /* isOpen= */ true);
  }

  RowChecks checks() {
    return checks;
  }

  long count() {
    return count;
  }

  RowSpool returned() {
    return returned;
  }
}
