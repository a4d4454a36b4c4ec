package dev.isochrone.sql.operator;

import dev.isochrone.sql.function.Accumulator;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of an aggregate.
 *
 * @param filter the rows that count
 */
public record AggregateCall(
    Scalar.Call call, boolean isDistinct, List<SortKey> order, Scalar filter) {
  private static final int STATE_BYTES = 96;

  public List<Scalar> scalars() {
    return Cursors.concat(columns(), List.of(filter));
  }

  private List<Scalar> columns() {
    return order.isEmpty()
        ? call.operands()
        : Cursors.concat(call.operands(), SortKey.values(order));
  }

  State start(Execution run, Memory.Account memory) {
    memory.add(STATE_BYTES);
    return new State(run, memory);
  }

  /**
   * The call for one group. With an order or {@code DISTINCT}, it keeps its rows until the result
   * is asked for.
   */
  final class State {
    private final Execution run;
    private final Memory.Account memory;
    private final Accumulator accumulator;
    private final List<@Nullable Object[]> waiting = new ArrayList<>(0);
    private final @Nullable SeenRows seen;

    private State(Execution run, Memory.Account memory) {
      this.run = run;
      this.memory = memory;
      this.accumulator = ((Routine.Aggregate) call.routine().body()).start(run.context());
      this.seen = isDistinct ? new SeenRows(memory) : null;
    }

    /** Adds the current row. */
    void add() {
      if (!Boolean.TRUE.equals(filter.evaluate(run))) {
        return;
      }
      Object[] row = run.evaluate(columns());
      if (order.isEmpty()) {
        accumulate(row);
      } else if (seen == null || seen.add(call.operands(), row)) {
        waiting.add(memory.hold(row));
      }
    }

    @Nullable Object result() {
      int width = call.operands().size();
      waiting.sort(SortKey.order(order, width, run));
      waiting.forEach(row -> accumulate(Arrays.copyOf(row, width)));
      waiting.clear();
      return accumulator.result();
    }

    private void accumulate(@Nullable Object[] arguments) {
      if (!Scalar.Call.isSkipped(call.routine(), arguments)) {
        long before = accumulator.bytes();
        accumulator.add(arguments);
        memory.add(accumulator.bytes() - before);
      }
    }
  }
}
