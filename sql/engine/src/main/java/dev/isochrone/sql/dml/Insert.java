package dev.isochrone.sql.dml;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An insert.
 *
 * @param source its outputs are the slots of a whole row
 * @param isReadingTarget whether the source must end before the first write
 */
record Insert(Node source, Table table, boolean isReadingTarget, Optional<OnConflict> onConflict)
    implements Modification {
  private static final int BATCH_ROWS_MAX = 2_000;
  private static final int BATCH_BYTES_MAX = 2 << 20;

  /**
   * This insert in a statement that also reads the table, and must not see what it writes. {@code
   * ON CONFLICT} writes one row after another, so later subqueries would.
   */
  Insert readingTarget(List<Scalar> returning) {
    boolean isOneRow = source instanceof Values values && values.rows().size() == 1;
    if (!isOneRow
        && onConflict.isPresent()
        && Stream.concat(onConflict.get().scalars(), returning.stream())
            .anyMatch(Scalars::hasSubquery)) {
      throw SqlException.notSupported(
          "a subquery in or after ON CONFLICT, if the statement inserts several rows and reads their table");
    }
    return new Insert(source, table, /* isReadingTarget= */ true, onConflict);
  }

  @Override
  public String verb() {
    return "INSERT 0";
  }

  @Override
  public void apply(Execution run, RowWriter writer, ChangedRows changed) {
    Memory.Account memory = run.memory().open(this);
    List<@Nullable Object[]> batch = new ArrayList<>();
    // A row that ON CONFLICT has written must not be updated by the same statement.
    Set<Key> written = new HashSet<>();
    for (Node.Cursor rows = source.open(run); rows.next(); ) {
      batch.add(memory.hold(run.evaluate(source.outputs())));
      if (!isReadingTarget
          && (batch.size() == BATCH_ROWS_MAX || memory.bytes() > BATCH_BYTES_MAX)) {
        write(batch, run, writer, changed, written);
        batch = new ArrayList<>();
        memory.clear();
      }
    }
    write(batch, run, writer, changed, written);
  }

  private void write(
      List<@Nullable Object[]> rows,
      Execution run,
      RowWriter writer,
      ChangedRows changed,
      Set<Key> written) {
    if (onConflict.isPresent()) {
      rows.forEach(row -> onConflict.get().write(row, run, writer, changed, written));
    } else if (!rows.isEmpty()) {
      rows.forEach(changed::add);
      writer.insert(table, rows);
    }
  }
}
