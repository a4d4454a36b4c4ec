package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Vector;
import dev.isochrone.sql.function.Accumulator;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Environment;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of an aggregate function, such as {@code sum(price) FILTER (WHERE paid)}.
 *
 * @param isDistinct whether rows with equal arguments count once. The binder then appends all
 *     arguments to {@code order}, so that such rows follow each other after the sort
 * @param order the order in which the function gets its rows; empty for any order. It is not empty
 *     in a call with {@code DISTINCT} arguments
 * @param filter the condition for the rows that count
 */
public record AggregateCall(
    Scalar.Call call, boolean isDistinct, List<SortKey> order, Scalar filter) {
  /** The estimated memory of one group's state, apart from what grows with its rows. */
  private static final int STATE_BYTES = 96;

  public List<Scalar> scalars() {
    return Cursors.concat(columns(), List.of(filter));
  }

  private List<Scalar> columns() {
    return order.isEmpty()
        ? call.operands()
        : Cursors.concat(call.operands(), SortKey.values(order));
  }

  /** Whether its rows can be divided, and the states of the parts merged. */
  public boolean isMergeable(Environment environment) {
    return order.isEmpty() && accumulator(environment) instanceof Accumulator.Mergeable;
  }

  private Accumulator accumulator(Environment environment) {
    return ((Routine.Aggregate) call.routine().body()).start(environment);
  }

  State start(Execution run, Memory.Account memory) {
    memory.add(STATE_BYTES);
    return new State(run, memory);
  }

  /**
   * The progress of this call for one group. With an order or {@code DISTINCT}, it collects and
   * sorts the group's rows first, so a call may have only one such state at a time.
   */
  final class State {
    private final Execution run;
    private final Memory.Account memory;
    private final Accumulator accumulator;

    /** Collects the group's rows until {@code result} sorts them; null if the call has no order. */
    private final @Nullable Sorter waiting;

    /**
     * How many of the collected rows the function gets. A strict function skips those with a null
     * argument. A {@code Ranked} accumulator is told this number before its first row.
     */
    private long waitingRows;

    private State(Execution run, Memory.Account memory) {
      this.run = run;
      this.memory = memory;
      this.accumulator = accumulator(run.environment());
      this.waiting =
          order.isEmpty() ? null : new Sorter(rowOrder(), run.memory().open(AggregateCall.this));
    }

    /** With {@code DISTINCT}, the order covers all arguments. */
    private Comparator<@Nullable Object[]> rowOrder() {
      return SortKey.order(order, call.operands().size(), run);
    }

    /** Adds the current row. */
    void add() {
      if (!Boolean.TRUE.equals(filter.evaluate(run))) {
        return;
      } else if (waiting == null) {
        accumulate(run.evaluate(call.operands()));
      } else {
        @Nullable Object[] row = run.evaluate(columns());
        waitingRows += Scalar.Call.isSkipped(call.routine(), row) ? 0 : 1;
        waiting.add(row);
      }
    }

    /** Adds a row of a batch that has passed the filter. The call must be mergeable. */
    void add(Vector[] arguments, int row) {
      // Numbers that fit a long are added without an object for each value. A call without
      // arguments, count(*), ignores the number.
      boolean isAdded =
          arguments.length == 0
              ? accumulator.tryAdd(0, 0)
              : arguments.length == 1
                  && arguments[0].isSmall(row)
                  && accumulator.tryAdd(arguments[0].number(row), arguments[0].scale(row));
      if (!isAdded) {
        accumulate(Vector.row(arguments, row));
      }
    }

    /** Adds the partial result of other rows of the group, as {@code state} has returned it. */
    void merge(@Nullable Object state) {
      if (state != null) {
        ((Accumulator.Mergeable) accumulator).merge(state);
      }
    }

    /**
     * Returns the partial result, such as a sum and a count for {@code avg}. The call must be
     * mergeable.
     */
    @Nullable Object state() {
      return ((Accumulator.Mergeable) accumulator).state();
    }

    /** Ends the group. */
    @Nullable Object result() {
      if (accumulator instanceof Accumulator.Ranked ranked) {
        ranked.expect(waitingRows);
      }
      if (waiting != null) {
        (isDistinct ? Cursors.firsts(waiting.sorted(), rowOrder()) : waiting.sorted())
            .forEachRemaining(row -> accumulate(Arrays.copyOf(row, call.operands().size())));
      }
      return accumulator.result();
    }

    private void accumulate(@Nullable Object[] arguments) {
      if (!Scalar.Call.isSkipped(call.routine(), arguments)) {
        long before = accumulator.bytes();
        accumulator.add(arguments);
        if (accumulator.bytes() != before) {
          memory.add(accumulator.bytes() - before);
        }
      }
    }
  }
}
