package dev.isochrone.sql.dml;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ON CONFLICT} clause of an insert. {@link Upserts} runs it. For a conflict, it loads
 * two rows into slots, the variables of the plan, from which {@code values} and {@code conditions}
 * read them.
 *
 * @param arbiters the unique indexes in which it looks for conflicts. That is PostgreSQL's word,
 *     and unrelated to the region that decides on a unique value
 * @param isForAnyIndex whether the clause names neither keys nor a constraint
 * @param target the table of the insert; its slots take the row that exists
 * @param excluded the slots that take the row that was to be inserted
 * @param values the row after {@code DO UPDATE}, one for each slot of the target; empty for {@code
 *     DO NOTHING}
 * @param assigned the positions of the columns that {@code SET} names
 * @param conditions the {@code WHERE} of {@code DO UPDATE}
 */
record OnConflict(
    List<Index> arbiters,
    boolean isForAnyIndex,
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
    Map<Table, Upserts> byTable = new HashMap<>();
    return batch ->
        PartitionMap.forEachRun(
            batch,
            row -> writer.destinationOf(target.table(), row),
            (table, rows) ->
                byTable
                    .computeIfAbsent(
                        table, any -> new Upserts(this, table, run, writer, inserts, changed))
                    .writeBatch(rows));
  }

  /**
   * The arbiters in the target, or in one of its partitions, which may have further unique indexes.
   */
  List<Index> arbitersIn(Table table) {
    if (!target.table().isPartitioned()) {
      return arbiters;
    } else if (isForAnyIndex) {
      List<Index> unique = table.indexes().stream().filter(Index::isUnique).toList();
      checkImmediate(unique);
      return unique;
    }
    return arbiters.stream()
        .map(index ->
            Counterparts.of(index, table)
                .orElseThrow(() ->
                    SqlState.INVALID_COLUMN_REFERENCE
                        .error(
                            "partition \"%s\" lacks the index \"%s\"", table.name(), index.name())
                        .withHint("Create that index on the partition.")))
        .toList();
  }

  static void checkImmediate(List<Index> arbiters) {
    if (arbiters.stream().anyMatch(Index::isDeferrable)) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "ON CONFLICT does not support deferrable unique constraints as arbiters");
    }
  }
}
