package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Batch;
import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.batch.Kernel;
import dev.isochrone.sql.batch.Vector;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the first phase of an {@link Aggregate} at a partition, on whole batches of rows instead of
 * single rows.
 *
 * <p>A partition answers a query in <b>pages</b> of limited size, and one instance groups the rows
 * of one page. It never spills to a file, because the page ends with the row whose new group fills
 * it.
 */
final class BatchGroups {
  /**
   * One aggregate call, such as {@code sum(x) FILTER (WHERE y)}. It keeps the rows of the last
   * batch that have passed the filter, and the call's arguments for them.
   */
  private static final class Input {
    private final @Nullable Kernel filter;
    private final List<Kernel> operands;
    private @Nullable Batch rows;
    private Vector[] arguments = {};

    Input(AggregateCall call, Execution run) {
      this.filter =
          call.filter().equals(Scalar.Constant.TRUE) ? null : Kernel.of(call.filter(), run);
      this.operands = Kernel.of(call.call().operands(), run);
    }

    void evaluate(Batch batch) {
      rows = batch;
      if (filter != null) {
        rows = batch.part(0, batch.count());
        rows.filter(filter);
      }
      arguments = Kernel.evaluateAll(operands, rows);
    }
  }

  private final Aggregate node;
  private final Execution run;

  /**
   * Starts the group with these key values. The row's dependents are loaded into {@code run}
   * before.
   */
  private final Function<@Nullable Object[], Groups.Group> start;

  private final Map<List<@Nullable Object>, Groups.Group> groups = new LinkedHashMap<>();

  // These three fields describe the last batch, by the positions of its rows. `keys` has the values
  // of GROUP BY. `dependents` has values that the keys determine, so that those of a group's first
  // row stand for all.
  private final Groups.Group[] groupOfRow = new Groups.Group[Batch.ROWS_MAX];
  private Vector[] keys = {};
  private Vector[] dependents = {};

  BatchGroups(Aggregate node, Execution run, Function<@Nullable Object[], Groups.Group> start) {
    this.node = node;
    this.run = run;
    this.start = start;
  }

  /** Reads the page to its end, and returns its groups. */
  Iterator<Groups.Group> of(Batches batches) {
    List<Kernel> keyKernels = Kernel.of(node.keys(), run);
    List<Kernel> dependentKernels = Kernel.of(node.dependents(), run);
    List<Input> inputs = node.calls().stream().map(call -> new Input(call, run)).toList();
    batches.then(batch -> {
      keys = Kernel.evaluateAll(keyKernels, batch);
      dependents = Kernel.evaluateAll(dependentKernels, batch);
      inputs.forEach(input -> input.evaluate(batch));
    });
    // Without GROUP BY, all rows belong to one group, which exists even if there is no row.
    if (node.keys().isEmpty()) {
      Arrays.fill(groupOfRow, groups.computeIfAbsent(List.of(), any -> start.apply(new Object[0])));
    }
    for (Batch batch = batches.nextBatch(); batch != null; batch = batches.nextBatch()) {
      int end = node.keys().isEmpty() ? Batch.ROWS_MAX : assign(batch, batches);
      for (int call = 0; call < inputs.size(); call++) {
        accumulate(call, inputs.get(call), end);
      }
    }
    return groups.values().iterator();
  }

  /**
   * Finds or starts the group of each row. Returns the position of the first row that is beyond the
   * page, or {@code Batch.ROWS_MAX} if the page takes the whole batch.
   */
  private int assign(Batch batch, Batches batches) {
    for (int i = 0; i < batch.count(); i++) {
      int row = batch.row(i);
      @Nullable Object[] values = Vector.row(keys, row);
      List<@Nullable Object> key = Scalars.hashKey(node.keys(), values);
      Groups.Group known = groups.get(key);
      if (known != null) {
        groupOfRow[row] = known;
        continue;
      }
      run.load(node.dependents(), Vector.row(dependents, row));
      groupOfRow[row] = start.apply(values);
      groups.put(key, groupOfRow[row]);
      if (batches.endsAfter(row)) {
        return row + 1;
      }
    }
    return Batch.ROWS_MAX;
  }

  private void accumulate(int call, Input input, int end) {
    Batch rows = Objects.requireNonNull(input.rows);
    for (int i = 0; i < rows.count() && rows.row(i) < end; i++) {
      int row = rows.row(i);
      groupOfRow[row].states().get(call).add(input.arguments, row);
    }
  }
}
