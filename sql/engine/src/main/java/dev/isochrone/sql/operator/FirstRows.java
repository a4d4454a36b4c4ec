package dev.isochrone.sql.operator;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterators;
import com.google.common.collect.Multiset;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the sort of {@code ORDER BY ... LIMIT}, and reads only as far as it must. Its input
 * follows an index, and so is already ordered by the first sort keys. With an index on {@code a},
 * {@code ORDER BY a, b LIMIT 10} reads ten rows and all further rows with the last value of {@code
 * a}, and sorts only those.
 *
 * <p>If a filter drops most rows, that read may pass much of the table. So it has a {@link
 * ReadBudget}, which is spent once the <b>fallback</b>, the ordinary plan with a sort, has become
 * cheaper. The fallback then runs instead. This node collects all rows of the limit before it gives
 * one, so the fallback can usually start afresh. But later nodes may drop rows and ask for more, as
 * {@code SKIP LOCKED} does. Therefore this node remembers the rows that it has given, and skips
 * them in the fallback.
 */
public record FirstRows(Node input, List<SortKey> keys, Limit.Bounds bounds, Node fallback)
    implements Shortcut {
  @Override
  public Cursor open(Execution run) {
    long wanted = bounds.end(run);
    // The shortcut needs a limit, and a transaction that can read the index in order.
    return (wanted < Long.MAX_VALUE && canTry(run))
        ? Cursors.flatten(new Batches(wanted, run)::next)
        : fallback.open(run);
  }

  /**
   * Divides the input into batches of at least the wanted number of rows. Each batch ends where the
   * ordered keys change, so that it can be sorted by itself.
   */
  private final class Batches {
    private final long wanted;
    private final Execution run;
    private final ReadBudget budget;
    private final Cursor source;
    private final int orderedKeys = OrderedRead.of(input).order().size();
    private final List<ValueSlot> slots = outputs();
    private final List<Scalar> columns = Cursors.concat(slots, SortKey.values(keys));
    private final Multiset<List<@Nullable Object>> given = HashMultiset.create();
    private final Memory.Account memory;

    /**
     * The input's last row. Returning a batch overwrites the input's slots, so this row is loaded
     * again before the input continues.
     */
    private @Nullable Object[] current;

    /** Whether {@code current} is in no batch yet, and so begins the next one. */
    private boolean isPending;

    private boolean isDone;

    Batches(long wanted, Execution run) {
      this.wanted = wanted;
      this.run = run;
      this.budget = new ReadBudget(fallback, wanted, run);
      this.source = OrderedRead.openWithin(budget, input, run);
      this.memory = run.memory().open(FirstRows.this);
      this.current = run.evaluate(input.outputs());
    }

    /** The next sorted batch, or the rest of the fallback's rows; null at the end. */
    @Nullable Cursor next() {
      if (isDone) {
        return null;
      }
      Memory.Account sorting = run.memory().open(memory);
      Sorter sorter = new Sorter(SortKey.order(keys, slots.size(), run), sorting);
      run.load(input.outputs(), current);
      isDone = !fill(sorter);
      current = run.evaluate(input.outputs());
      // The input also ends when the budget is spent. The unfinished batch is then dropped. The
      // fallback gives all rows from the start, and each row that an earlier batch has given
      // cancels one equal row of the fallback.
      if (isDone && budget.isSpent()) {
        sorting.clear();
        return Cursors.where(
            fallback.open(run), () -> !given.remove(Arrays.asList(run.evaluate(slots))));
      }
      return Cursors.over(
          Iterators.transform(sorter.sorted(), this::remember), slots, run, sorting);
    }

    /**
     * Adds the next batch to the sorter. Returns false at the end of the input.
     *
     * <p>If the index orders by all sort keys, the batch ends after exactly {@code wanted} rows.
     * Otherwise further rows with the same ordered keys as the last one could sort before it. So
     * the batch goes on until a row has other ordered keys. That row is read but not added: it
     * stays pending for the next batch.
     */
    private boolean fill(Sorter sorter) {
      var order = SortKey.order(keys.subList(0, orderedKeys), slots.size(), run);
      @Nullable Object[] last = {};
      for (long count = 0; count < wanted || orderedKeys < keys.size(); count++) {
        if (!isPending && !source.next()) {
          return false;
        }
        @Nullable Object[] row = run.evaluate(columns);
        isPending = count >= wanted && order.compare(last, row) != 0;
        if (isPending) {
          break;
        }
        sorter.add(row);
        last = row;
      }
      return true;
    }

    /**
     * Notes a row as given, so that a fallback can skip it. If memory is full, it lifts the budget
     * instead: the ordered read may then run to its end, no fallback will run, and no notes are
     * needed. A budget that is already spent can't be lifted. The fallback will then run, so the
     * row is noted although memory is full.
     */
    private @Nullable Object[] remember(@Nullable Object[] row) {
      if (!memory.isFull() || !budget.lift()) {
        given.add(Arrays.asList(memory.hold(row)).subList(0, slots.size()));
      }
      return row;
    }
  }

  @Override
  public List<Node> ordered() {
    return List.of(input);
  }

  @Override
  public List<Scalar> scalars() {
    return SortKey.values(keys);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new FirstRows(inputs.get(0), keys, bounds, inputs.get(1));
  }

  @Override
  public String describe(ScalarText text) {
    return "First rows by " + SortKey.describe(keys, text);
  }
}
