package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts its rows if they are few, and otherwise passes them on as they come. SQL promises no order
 * without {@code ORDER BY}, but tests of applications expect small tables in the order of their
 * ids, as PostgreSQL happens to return them. Partitions store rows by the hash of the key.
 *
 * @param key the columns of a primary key
 * @param kept the slots that later nodes read
 */
public record KeyOrder(Node input, List<ValueSlot> key, List<ValueSlot> kept) implements Stage {
  public static final int ROWS_MAX = 1_000;
  private static final int BYTES_MAX = 1 << 20;

  @Override
  public Cursor open(Execution run) {
    Cursor source = input.open(run);
    List<ValueSlot> slots = Cursors.concat(key, kept);
    Memory.Account memory = run.memory().open(this);
    List<@Nullable Object[]> first = new ArrayList<>();
    while (source.next()) {
      first.add(memory.hold(run.evaluate(slots)));
      if (first.size() > ROWS_MAX || memory.bytes() > BYTES_MAX) {
        // Too many rows to sort: return the buffered ones unsorted, and then the rest of the input.
        // The
        // last buffered row is the input's current row, so the input continues seamlessly.
        return Cursors.chain(Cursors.over(first.iterator(), slots, run, memory), () -> source);
      }
    }
    first.sort(SortKey.order(SortKey.ascending(key), 0, run));
    return Cursors.over(first.iterator(), slots, run, memory);
  }

  @Override
  public List<Scalar> scalars() {
    return List.copyOf(key);
  }

  @Override
  public Node withInput(Node other) {
    return new KeyOrder(other, key, kept);
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
