package dev.isochrone.sql.operator;

import com.google.common.collect.ImmutableList;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Slot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What several operators do with cursors. */
final class Cursors {
  private Cursors() {}

  /** Loads rows that are in memory, or are produced on demand. */
  static Cursor over(Iterator<@Nullable Object[]> rows, List<Slot> slots, Execution run) {
    return () -> {
      run.context().checkCancelled();
      if (!rows.hasNext()) {
        return false;
      }
      run.load(slots, rows.next());
      return true;
    };
  }

  static Cursor where(Cursor rows, BooleanSupplier test) {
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

  /** Takes all rows of a node into memory. */
  static List<@Nullable Object[]> collect(Node node, Execution run, Memory.Account memory) {
    List<Slot> slots = node.outputs();
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Cursor cursor = node.open(run); cursor.next(); ) {
      rows.add(memory.hold(run.evaluate(slots)));
    }
    return rows;
  }

  static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    return ImmutableList.<T>builder().addAll(first).addAll(second).build();
  }
}
