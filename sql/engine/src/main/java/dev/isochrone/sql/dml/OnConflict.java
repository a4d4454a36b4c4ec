package dev.isochrone.sql.dml;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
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

  /** Returns what writes batches of rows, as if one row came after the other. */
  Consumer<List<@Nullable Object[]>> open(
      Execution run, RowWriter writer, Triggers.Firing inserts, ChangedRows changed) {
    Upserts upserts = new Upserts(this, run, writer, inserts, changed);
    return batch -> {
      writer.prefetchConflicts(target.table(), batch, arbiters);
      upserts.write(batch);
    };
  }
}
