package dev.isochrone.sql.operator;

import com.google.common.collect.ObjectArrays;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds the results of window functions to all rows. They leave in the order of the last window. */
public record Windowing(Node input, List<WindowCall> calls, List<ValueSlot> results)
    implements Stage {
  @Override
  public Cursor open(Execution run) {
    Memory.Account memory = run.memory().open(this);
    List<@Nullable Object[]> rows = Cursors.collect(input, run, memory);
    List<ValueSlot> slots = input.outputs();
    for (int i = 0; i < calls.size(); i++) {
      add(calls.get(i), slots.size() + i, rows, slots, run, memory);
    }
    return Cursors.over(rows.iterator(), outputs(), run);
  }

  /**
   * Gives each row a further column for the result, and after it the keys by which it is sorted.
   */
  private void add(
      WindowCall call,
      int column,
      List<@Nullable Object[]> rows,
      List<ValueSlot> slots,
      Execution run,
      Memory.Account memory) {
    List<SortKey> partitionKeys = SortKey.ascending(call.partitionBy());
    List<SortKey> keys = Cursors.concat(partitionKeys, call.order());
    List<Scalar> keyValues = SortKey.values(keys);
    Memory.Account keyMemory = run.memory().open(results);
    rows.replaceAll(
        row -> {
          run.load(slots, row);
          return ObjectArrays.concat(
              Arrays.copyOf(row, column + 1),
              keyMemory.hold(run.evaluate(keyValues)),
              Object.class);
        });
    Comparator<@Nullable Object[]> order = SortKey.order(keys, column + 1, run);
    Comparator<@Nullable Object[]> byPartition = SortKey.order(partitionKeys, column + 1, run);
    rows.sort(order);
    int start = 0;
    for (int end = 1; end <= rows.size(); end++) {
      if (end == rows.size() || byPartition.compare(rows.get(start), rows.get(end)) != 0) {
        WindowPartition partition =
            new WindowPartition(call, rows.subList(start, end), slots, order, run);
        for (int row = start; row < end; row++) {
          rows.get(row)[column] = partition.result(row - start);
          memory.add(Memory.sizeOf(rows.get(row)[column]));
        }
        start = end;
      }
    }
  }

  @Override
  public List<ValueSlot> outputs() {
    return Cursors.concat(input.outputs(), results);
  }

  @Override
  public List<Scalar> scalars() {
    return calls.stream().flatMap(call -> call.scalars().stream()).toList();
  }

  @Override
  public Node withInput(Node other) {
    return new Windowing(other, calls, results);
  }

  @Override
  public String describe(ScalarText text) {
    return "Window";
  }
}
