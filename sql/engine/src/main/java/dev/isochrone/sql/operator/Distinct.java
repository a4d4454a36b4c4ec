package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ObjectArrays;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code DISTINCT}: returns the first row for each value of the scalars, in the order of
 * the input.
 *
 * <p>It keeps the values that it has seen in a set. When its memory is full, it sorts the remaining
 * rows by value, keeps the first row of each new value, and sorts these rows back by their
 * positions in the input.
 */
public record Distinct(Node input, List<? extends Scalar> scalars) implements Stage {
  @Override
  public Cursor open(Execution run) {
    Memory.Account memory = run.memory().open(this);
    SeenRows seen = new SeenRows(memory);
    Cursor rows = input.open(run);
    Cursor fitting = () -> !memory.isFull() && rows.next();
    return Cursors.chain(
        Cursors.where(fitting, () -> seen.add(scalars, run.evaluate(scalars))),
        () -> sortRest(rows, seen, memory, run));
  }

  /**
   * Handles the rows that remain when the set is full. Each sorted row has the output values, then
   * the values of the scalars, and then its position in the input.
   */
  private Cursor sortRest(Cursor rows, SeenRows seen, Memory.Account memory, Execution run) {
    List<ValueSlot> slots = outputs();
    int position = slots.size() + scalars.size();
    Comparator<@Nullable Object[]> order =
        SortKey.order(SortKey.ascending(scalars), slots.size(), run);
    Memory.Account ofValues = run.memory().open(memory);
    Sorter byValue = new Sorter(order, ofValues);
    for (long count = 0; rows.next(); count++) {
      @Nullable Object[] values = run.evaluate(scalars);
      if (!seen.contains(scalars, values)) {
        byValue.add(
            ObjectArrays.concat(
                ObjectArrays.concat(run.evaluate(slots), values, Object.class), count));
      }
    }
    Sorter byPosition =
        new Sorter(
            Comparator.comparingLong(row -> (Long) requireNonNull(row[position])),
            run.memory().open(ofValues));
    Cursors.firsts(byValue.sorted(), order).forEachRemaining(byPosition::add);
    return Cursors.over(byPosition.sorted(), slots, run);
  }

  @Override
  public Node withInput(Node other) {
    return new Distinct(other, scalars);
  }

  @Override
  public String describe(ScalarText text) {
    return "Distinct";
  }
}
