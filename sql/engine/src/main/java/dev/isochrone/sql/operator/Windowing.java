package dev.isochrone.sql.operator;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds the results of window functions to all rows. It sorts the rows anew for each call, so they
 * leave in the order of the last call's window. A <b>partition</b> here is a group of rows with
 * equal values of the window's {@code PARTITION BY}.
 *
 * @param results for each call, the place in the current row that gets its result
 */
public record Windowing(Node input, List<WindowCall> calls, List<ValueSlot> results)
    implements Stage {
  @Override
  public Cursor open(Execution run) {
    Cursor source = input.open(run);
    List<ValueSlot> slots = input.outputs();
    for (int i = 0; i < calls.size(); i++) {
      var rows = withResults(calls.get(i), results.get(i), source, slots, run);
      slots = Cursors.concat(slots, List.of(results.get(i)));
      source = Cursors.over(rows, slots, run);
    }
    return source;
  }

  /** Sorts all rows, and then adds the call's results to one partition after another. */
  private Iterator<@Nullable Object[]> withResults(
      WindowCall call, ValueSlot result, Cursor source, List<ValueSlot> slots, Execution run) {
    List<SortKey> partitionKeys = SortKey.ascending(call.partitionBy());
    List<SortKey> keys = Cursors.concat(partitionKeys, call.order());
    // A sorted row has its slots, a place for the result, and its keys.
    int column = slots.size();
    List<Scalar> values = new ArrayList<>(slots);
    values.add(new Scalar.Constant(Types.BOOL, null));
    values.addAll(SortKey.values(keys));
    Comparator<@Nullable Object[]> order = SortKey.order(keys, column + 1, run);
    Comparator<@Nullable Object[]> byPartition = SortKey.order(partitionKeys, column + 1, run);
    Memory.Account sorting = run.memory().open(call);
    Sorter sorter = new Sorter(order, sorting);
    while (source.next()) {
      sorter.add(run.evaluate(values));
    }
    PeekingIterator<@Nullable Object[]> sorted = Iterators.peekingIterator(sorter.sorted());
    return new AbstractIterator<>() {
      private @Nullable WindowPartition partition;
      private int next;

      @Override
      protected @Nullable Object @Nullable [] computeNext() {
        if (partition == null || next == partition.size()) {
          if (!sorted.hasNext()) {
            List.of(call, result, Windowing.this, sorting)
                .forEach(owner -> run.memory().open(owner).clear());
            return endOfData();
          }
          // Memory accounts are opened by an owner object. Each structure needs its own, so
          // different objects serve as owners; all accounts are cleared at the end, above.
          var rows = new SpillingList(run.memory().open(result));
          var groupStarts = new SpillingList(run.memory().open(Windowing.this));
          partition =
              new WindowPartition(call, slots, rows, groupStarts, run.memory().open(sorting), run);
          partition.fill(whileEqual(sorted, byPartition), order);
          next = 0;
        }
        @Nullable Object[] row = Arrays.copyOf(partition.row(next), column + 1);
        row[column] = partition.result(next++);
        return row;
      }
    };
  }

  /** Takes the next row, and the following rows that are equal to it in this order. */
  private static Iterator<@Nullable Object[]> whileEqual(
      PeekingIterator<@Nullable Object[]> rows, Comparator<@Nullable Object[]> order) {
    @Nullable Object[] first = rows.peek();
    return new AbstractIterator<>() {
      @Override
      protected @Nullable Object @Nullable [] computeNext() {
        return rows.hasNext() && order.compare(first, rows.peek()) == 0 ? rows.next() : endOfData();
      }
    };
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
