package dev.isochrone.sql.dml;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.SeenKeys;
import dev.isochrone.sql.write.Triggers;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code ON CONFLICT}.
 *
 * @param target its slots take the row that exists
 * @param excluded takes the row that was to be inserted
 * @param values one for each slot of the target; empty for {@code DO NOTHING}
 */
record OnConflict(
    List<Index> arbiters,
    TableScan target,
    List<ValueSlot> excluded,
    Optional<List<Scalar>> values,
    Set<Integer> assigned,
    List<Scalar> conditions) {
  Stream<Scalar> scalars() {
    return Stream.concat(values.orElse(List.of()).stream(), conditions.stream());
  }

  @CanIgnoreReturnValue
  Optional<Triggers.Firing> begin(RowWriter writer) {
    return values.map(any -> writer.triggers().begin(target.table(), Event.UPDATE, assigned));
  }

  /** Returns what writes batches of rows, one row after the other. */
  Consumer<List<@Nullable Object[]>> open(
      Execution run, RowWriter writer, Triggers.Firing inserts, ChangedRows changed) {
    SeenKeys written = new SeenKeys(run.memory().open(this));
    return batch -> {
      writer.prefetchConflicts(target.table(), batch, arbiters);
      for (@Nullable Object[] row : batch) {
        run.context().checkCancelled();
        writeRow(row, run, writer, inserts, changed, written);
      }
    };
  }

  /**
   * Inserts a row, or updates the one that is in its way. Adds the key to those that the statement
   * has written.
   */
  private void writeRow(
      @Nullable Object[] row,
      Execution run,
      RowWriter writer,
      Triggers.Firing inserts,
      ChangedRows changed,
      SeenKeys written) {
    Table table = target.table();
    Optional<@Nullable Object[]> existing =
        writer.findConflict(
            table, row, arbiters, values.isPresent() ? RowLockMode.WRITE : RowLockMode.NONE);
    existing.ifPresent(found -> changed.onConflict(row, found));
    if (existing.isEmpty()) {
      changed.add(row);
      Key key = RowCodec.keyOf(writer.insert(table, Collections.singletonList(row)).get(0));
      values.ifPresent(any -> written.add(key));
      inserts.after(null, row);
    } else if (values.isPresent()) {
      Key key = RowCodec.keyOf(existing.get());
      if (written.contains(key) || run.context().transaction().table(table.spec()).isHidden(key)) {
        throw SqlState.CARDINALITY_VIOLATION
            .error("ON CONFLICT DO UPDATE command cannot affect row a second time")
            .withHint(
                "Ensure that no rows proposed for insertion within the same command have duplicate constrained values.");
      }
      run.load(target.outputs(), existing.get());
      ChangedRows.load(excluded, row, run);
      if (run.holds(conditions)) {
        Object[] updated = run.evaluate(values.get());
        Triggers.Firing updates = begin(writer).orElseThrow();
        if (!updates.before(existing.get(), updated)) {
          return;
        }
        writer.homes().follow(table, existing.get(), updated);
        changed.add(updated, /* isConflict= */ true);
        writer
            .update(
                table,
                Collections.singletonList(existing.get()),
                Collections.singletonList(updated))
            .forEach(stored -> written.add(RowCodec.keyOf(stored)));
        updates.after(existing.get(), updated);
      }
    }
  }
}
