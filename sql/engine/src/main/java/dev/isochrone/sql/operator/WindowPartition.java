package dev.isochrone.sql.operator;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Accumulator;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sorted rows of one partition of a window. Rows with equal sort keys are peers, and form a
 * group. Its methods overwrite the current row.
 */
final class WindowPartition {
  private final WindowCall call;
  private final List<@Nullable Object[]> rows;
  private final List<ValueSlot> slots;
  private final Execution run;
  private final int[] groups;

  /** The first row of each group, and the size. */
  private final List<Integer> groupStarts = new ArrayList<>();

  /** The aggregate of the rows from {@link #from} to before {@link #to}. */
  private @Nullable Accumulator accumulator;

  private int from;
  private int to;

  WindowPartition(
      WindowCall call,
      List<@Nullable Object[]> rows,
      List<ValueSlot> slots,
      Comparator<@Nullable Object[]> order,
      Execution run) {
    this.call = call;
    this.rows = rows;
    this.slots = slots;
    this.run = run;
    this.groups = new int[rows.size()];
    for (int row = 0; row < rows.size(); row++) {
      if (row == 0 || order.compare(rows.get(row - 1), rows.get(row)) != 0) {
        groupStarts.add(row);
      }
      groups[row] = groupStarts.size() - 1;
    }
    groupStarts.add(rows.size());
  }

  /** The call's result. It is cheapest for rows in their order. */
  @Nullable Object result(int row) {
    return call.function().isPresent()
        ? call.function().get().evaluate(this, row)
        : aggregate(frameStart(row), frameEnd(row));
  }

  private @Nullable Object aggregate(int start, int end) {
    Routine routine = call.aggregate().orElseThrow();
    if (accumulator == null || start != from || end < to) {
      accumulator = ((Routine.Aggregate) routine.body()).start(run.environment());
      from = start;
      to = start;
    }
    for (; to < end; to++) {
      run.environment().checkCancelled();
      if (Boolean.TRUE.equals(evaluate(to, call.filter()))) {
        Object[] arguments = run.evaluate(call.arguments());
        if (!Scalar.Call.isSkipped(routine, arguments)) {
          accumulator.add(arguments);
        }
      }
    }
    return accumulator.result();
  }

  int size() {
    return rows.size();
  }

  int group(int row) {
    return groups[row];
  }

  int firstPeer(int row) {
    return groupStarts.get(groups[row]);
  }

  int afterPeers(int row) {
    return groupStarts.get(groups[row] + 1);
  }

  @Nullable Object argument(int row, int position) {
    return evaluate(row, call.arguments().get(position));
  }

  int frameStart(int row) {
    return edge(call.frame().start(), row, 0);
  }

  /** The position after the frame's last row. */
  int frameEnd(int row) {
    return edge(call.frame().end(), row, 1);
  }

  private int edge(WindowCall.Bound bound, int row, int after) {
    Window.Bound.Kind kind = bound.kind();
    Window.Unit unit = call.frame().unit();
    if (kind == Window.Bound.Kind.UNBOUNDED_PRECEDING
        || kind == Window.Bound.Kind.UNBOUNDED_FOLLOWING) {
      return kind == Window.Bound.Kind.UNBOUNDED_PRECEDING ? 0 : size();
    }
    long distance = 0;
    if (kind != Window.Bound.Kind.CURRENT_ROW) {
      Object offset = offset(bound.operands().get(0));
      if (unit == Window.Unit.RANGE) {
        return search(bound, row, after);
      }
      distance = Math.min((Long) offset, size()) * (kind == Window.Bound.Kind.PRECEDING ? -1 : 1);
    }
    return unit == Window.Unit.ROWS
        ? clamp(row + distance + after, size())
        : groupStarts.get(clamp(groups[row] + distance + after, groupStarts.size() - 1));
  }

  private Object offset(Scalar scalar) {
    Object offset = scalar.evaluate(run);
    if (offset == null) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("frame offset must not be null");
    }
    if (scalar.type().compare(offset, scalar.type().parse("0", run.environment())) < 0) {
      throw SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE.error("frame offset must not be negative");
    }
    return offset;
  }

  /** The first row at the bound's value, or after it. */
  private int search(WindowCall.Bound bound, int row, int after) {
    Object limit = evaluate(row, bound.operands().get(1));
    SortKey key = call.order().get(0).with(bound.operands().get(2));
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Integer.signum(key.compare(evaluate(middle, key.value()), limit)) < after) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static int clamp(long position, int max) {
    return (int) Math.max(0, Math.min(position, max));
  }

  private @Nullable Object evaluate(int row, Scalar scalar) {
    run.load(slots, rows.get(row));
    return scalar.evaluate(run);
  }
}
