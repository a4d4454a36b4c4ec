package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.TableReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Locks the rows that a scan below it has found, and continues with their newest versions. As in
 * PostgreSQL, a row that has changed meanwhile must meet the conditions again.
 *
 * @param scalars the conditions
 * @param batchRowsMax how many rows it locks in one request
 */
public record Lock(Node input, TableScan scan, List<Scalar> scalars, int batchRowsMax)
    implements Stage {
  @Override
  public Cursor open(Execution run) {
    Cursor rows = input.open(run);
    List<ValueSlot> slots = input.outputs();
    List<@Nullable Object[]> batch = new ArrayList<>();
    return Cursors.flatten(
        () -> {
          if (!batch.isEmpty()) { // The input continues from the row that it gave last.
            run.load(slots, batch.get(batch.size() - 1));
            batch.clear();
          }
          List<@Nullable Object[]> found = new ArrayList<>();
          Memory.Account memory = run.memory().open(this);
          while (batch.size() < batchRowsMax && rows.next()) {
            batch.add(memory.hold(run.evaluate(slots)));
            found.add(run.evaluate(scan.outputs()));
          }
          return batch.isEmpty() ? null : lock(batch, found, slots, run);
        });
  }

  private Cursor lock(
      List<@Nullable Object[]> batch,
      List<@Nullable Object[]> found,
      List<ValueSlot> slots,
      Execution run) {
    Iterator<Optional<@Nullable Object[]>> newest =
        new TableReader(run.context().transaction(), run.context())
            .lock(scan.table(), found)
            .iterator();
    Iterator<@Nullable Object[]> before = found.iterator();
    return Cursors.where(
        Cursors.over(batch.iterator(), slots, run),
        () -> {
          Object[] seen = before.next();
          Optional<@Nullable Object[]> row = newest.next();
          row.ifPresent(values -> run.load(scan.outputs(), values));
          return row.isPresent() && (Arrays.equals(row.get(), seen) || run.holds(scalars));
        });
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(Cursors.concat(scalars, scan.outputs()));
  }

  @Override
  public Node withInput(Node other) {
    return new Lock(other, scan, scalars, batchRowsMax);
  }

  @Override
  public String describe(ScalarText text) {
    return "Lock rows of " + scan.table().name();
  }
}
