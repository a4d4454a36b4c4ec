package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ObjectArrays;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Accumulator;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.syntax.Window;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes one window call for the sorted rows that have the same {@code PARTITION BY} values. Rows
 * are named by their positions, from 0. Rows with equal sort keys are <b>peers</b>, and form a
 * <b>group</b>. A row's <b>frame</b> is the rows that its call sees.
 *
 * <p>To evaluate an expression, its methods load a row into the slots of the run, and so overwrite
 * the current row.
 */
final class WindowPartition {
  /** The rows from {@code start} to before {@code end}. */
  record Span(int start, int end) {}

  private final WindowCall call;

  /** Each row ends with the number of its group. */
  private final SpillingList rows;

  private final List<ValueSlot> slots;
  private final Execution run;

  /** The position of each group's first row, and at the end the number of all rows. */
  private final SpillingList groupStarts;

  /** The aggregate of the rows from {@link #from} to before {@link #to}. */
  private @Nullable Accumulator accumulator;

  private final Memory.Account accumulated;
  private int from;
  private int to;

  /** Where the last searches have found the start and the end of a frame. */
  private final int[] lastEdges = new int[2];

  /** The lists and the account must be empty. */
  WindowPartition(
      WindowCall call,
      List<ValueSlot> slots,
      SpillingList rows,
      SpillingList groupStarts,
      Memory.Account accumulated,
      Execution run) {
    this.call = call;
    this.slots = slots;
    this.rows = rows;
    this.groupStarts = groupStarts;
    this.accumulated = accumulated;
    this.run = run;
  }

  /** Takes all its rows. */
  void fill(Iterator<@Nullable Object[]> sorted, Comparator<@Nullable Object[]> order) {
    for (@Nullable Object[] previous = null; sorted.hasNext(); ) {
      @Nullable Object[] row = sorted.next();
      if (previous == null || order.compare(previous, row) != 0) {
        groupStarts.add(new Object[] {(long) rows.size()});
      }
      rows.add(ObjectArrays.concat(row, groupStarts.size() - 1L));
      previous = row;
    }
    groupStarts.add(new Object[] {(long) rows.size()});
  }

  /** The call's result. It is cheapest for rows in their order. */
  @Nullable Object result(int row) {
    return call.function().isPresent()
        ? call.function().get().evaluate(this, row)
        : aggregate(frame(row));
  }

  /**
   * Aggregates a frame. If the frame only extends the previous one at its end, as for a running
   * sum, it adds just the new rows. Otherwise it starts again.
   */
  private @Nullable Object aggregate(List<Span> frame) {
    Routine routine = call.aggregate().orElseThrow();
    Span first = frame.isEmpty() ? new Span(from, from) : frame.get(0);
    if (accumulator == null || first.start != from || first.end < to) {
      accumulator = ((Routine.Aggregate) routine.body()).start(run.environment());
      accumulated.clear();
      from = first.start;
      to = first.start;
    }
    Accumulator current = accumulator;
    for (Span span : frame) {
      for (to = Math.max(to, span.start); to < span.end; to++) {
        run.environment().checkCancelled();
        if (Boolean.TRUE.equals(evaluate(to, call.filter()))) {
          Object[] arguments = run.evaluate(call.arguments());
          if (!Scalar.Call.isSkipped(routine, arguments)) {
            current.add(arguments);
            accumulated.add(current.bytes() - accumulated.bytes());
          }
        }
      }
    }
    if (frame.size() > 1) { // The next row can't continue a frame with a gap.
      accumulator = null;
    }
    return current.result();
  }

  int size() {
    return rows.size();
  }

  @Nullable Object[] row(int position) {
    return rows.get(position);
  }

  private int startOf(int group) {
    return (int) (long) (Long) requireNonNull(groupStarts.get(group)[0]);
  }

  int group(int row) {
    return (int) (long) (Long) requireNonNull(row(row)[row(row).length - 1]);
  }

  int firstPeer(int row) {
    return startOf(group(row));
  }

  int afterPeers(int row) {
    return startOf(group(row) + 1);
  }

  @Nullable Object argument(int row, int position) {
    return evaluate(row, call.arguments().get(position));
  }

  /** The spans of a row's frame, in order. None is empty. */
  List<Span> frame(int row) {
    int start = edge(call.frame().start(), row, 0);
    int end = edge(call.frame().end(), row, 1);
    Window.Exclusion exclusion = call.frame().exclusion();
    if (exclusion == Window.Exclusion.NO_OTHERS) {
      return start < end ? List.of(new Span(start, end)) : List.of();
    }
    boolean isAlone = exclusion == Window.Exclusion.CURRENT_ROW;
    // Clips three spans to the frame: the rows before the excluded ones, the current row (kept only
    // by EXCLUDE TIES), and the rows after the excluded ones.
    return Stream.of(
            new Span(0, isAlone ? row : firstPeer(row)),
            new Span(row, exclusion == Window.Exclusion.TIES ? row + 1 : row),
            new Span(isAlone ? row + 1 : afterPeers(row), size()))
        .map(kept -> new Span(Math.max(start, kept.start), Math.min(end, kept.end)))
        .filter(span -> span.start < span.end)
        .toList();
  }

  /**
   * The position of one end of a row's frame. With {@code ROWS}, an offset counts rows. With {@code
   * GROUPS}, it counts groups, and the end lies at the start of a group. {@code CURRENT ROW} of a
   * {@code RANGE} frame is treated like that, since it includes all peers. An offset is limited to
   * the number of rows, so that the sums can't overflow.
   *
   * @param after 0 for the frame's first row, 1 for the position after its last row
   */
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
        : startOf(clamp(group(row) + distance + after, groupStarts.size() - 1));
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

  /**
   * Finds an end of a {@code RANGE} frame with an offset. If {@code after} is 0, that is the first
   * row that does not sort before the bound's value. If it is 1, it is the first row that sorts
   * after the value.
   *
   * <p>Such a bound has three operands: the offset, the sort key's value at the bound, and the sort
   * key in the type of that value.
   */
  private int search(WindowCall.Bound bound, int row, int after) {
    Object limit = evaluate(row, bound.operands().get(1));
    SortKey key = call.order().get(0).with(bound.operands().get(2));
    // With `after` = 0, this holds for rows that sort before the limit. With 1, it also holds for
    // equal rows. The result is the first row for which it does not hold.
    IntPredicate isBefore =
        at -> Integer.signum(key.compare(evaluate(at, key.value()), limit)) < after;
    // The search widens from its last result and then bisects, because the rows far from there may
    // be in a file.
    int low = lastEdges[after];
    int high = low;
    for (long step = 1; low > 0 && !isBefore.test(low - 1); step *= 2) {
      low = clamp(low - step, size());
    }
    for (long step = 1; high < size() && isBefore.test(high); step *= 2) {
      high = clamp(high + step, size());
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBefore.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    lastEdges[after] = low;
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
