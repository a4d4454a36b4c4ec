package dev.isochrone.sql.operator;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for the cursors of a query plan's operators. A cursor returns no rows. Its {@code next}
 * <b>loads</b> the values of the next row into <b>slots</b>, which are places in the {@code
 * Execution}, and returns false after the last row. These slots are unrelated to those of
 * partitions.
 */
public final class Cursors {
  private Cursors() {}

  /** Loads rows that are in memory, or are produced on demand. */
  public static Cursor over(
      Iterator<@Nullable Object[]> rows, List<ValueSlot> slots, Execution run) {
    return () -> {
      run.environment().checkCancelled();
      if (!rows.hasNext()) {
        return false;
      }
      run.load(slots, rows.next());
      return true;
    };
  }

  /** Loads rows into slots, and clears their memory account after the last row. */
  static Cursor over(
      Iterator<@Nullable Object[]> rows,
      List<ValueSlot> slots,
      Execution run,
      Memory.Account memory) {
    return chain(
        over(rows, slots, run),
        () -> {
          memory.clear();
          return () -> false;
        });
  }

  /** The rows of one cursor, and then those of another, which is opened only then. */
  static Cursor chain(Cursor first, Supplier<Cursor> second) {
    Deque<Supplier<Cursor>> both = new ArrayDeque<>(List.of(() -> first, second));
    return flatten(() -> both.isEmpty() ? null : both.remove().get());
  }

  public static Cursor where(Cursor rows, BooleanSupplier test) {
    return () -> {
      while (rows.next()) {
        if (test.getAsBoolean()) {
          return true;
        }
      }
      return false;
    };
  }

  /** The rows of each cursor of a sequence, which ends with null. */
  static Cursor flatten(Supplier<@Nullable Cursor> cursors) {
    return new Cursor() {
      private @Nullable Cursor current = () -> false;

      @Override
      public boolean next() {
        while (current != null && !current.next()) {
          current = cursors.get();
        }
        return current != null;
      }
    };
  }

  /** The rows of a node, computed on demand. */
  public static Iterator<@Nullable Object[]> rows(Node node, Execution run) {
    Cursor cursor = node.open(run);
    return new AbstractIterator<@Nullable Object[]>() {
      @Override
      protected @Nullable Object @Nullable [] computeNext() {
        return cursor.next() ? run.evaluate(node.outputs()) : endOfData();
      }
    };
  }

  /** Takes all rows of a node into memory. */
  static List<@Nullable Object[]> collect(Node node, Execution run, Memory.Account memory) {
    List<ValueSlot> slots = node.outputs();
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Cursor cursor = node.open(run); cursor.next(); ) {
      rows.add(memory.hold(run.evaluate(slots)));
    }
    return rows;
  }

  public static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    return ImmutableList.<T>builder().addAll(first).addAll(second).build();
  }

  /** Drops each sorted row that equals the row before it. */
  static Iterator<@Nullable Object[]> firsts(
      Iterator<@Nullable Object[]> sorted, Comparator<@Nullable Object[]> order) {
    PeekingIterator<@Nullable Object[]> rows = Iterators.peekingIterator(sorted);
    return Iterators.transform(
        rows,
        first -> {
          while (rows.hasNext() && order.compare(first, rows.peek()) == 0) {
            rows.next();
          }
          return first;
        });
  }
}
