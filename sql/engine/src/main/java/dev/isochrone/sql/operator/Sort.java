package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Slot;
import dev.isochrone.sql.plan.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort in memory.
 *
 * @param outputs the slots that later nodes read
 * @param top the limit that follows; rows beyond it are dropped early
 */
public record Sort(Node input, List<SortKey> keys, List<Slot> outputs, Optional<Limit.Bounds> top)
    implements Stage {
  private static final int SURPLUS_MIN = 1_024;

  @Override
  public Cursor open(Execution run) {
    long wanted = top.map(bounds -> bounds.end(run)).orElse(Long.MAX_VALUE);
    Comparator<@Nullable Object[]> order = SortKey.order(keys, outputs.size(), run);
    List<Scalar> columns = Cursors.concat(outputs, SortKey.values(keys));
    Memory.Account memory = run.memory().open(this);
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Cursor cursor = input.open(run); cursor.next(); ) {
      rows.add(memory.hold(run.evaluate(columns)));
      if (rows.size() - wanted > Math.max(wanted, SURPLUS_MIN)) {
        rows.sort(order);
        rows.subList((int) wanted, rows.size()).clear();
        memory.clear();
        rows.forEach(memory::hold);
      }
    }
    rows.sort(order);
    return Cursors.over(rows.iterator(), outputs, run);
  }

  @Override
  public List<Scalar> scalars() {
    return SortKey.values(keys);
  }

  @Override
  public Node withInput(Node other) {
    return new Sort(other, keys, outputs, top);
  }

  @Override
  public String describe(ScalarText text) {
    return (top.isPresent() ? "Top by " : "Sort by ") + SortKey.describe(keys, text);
  }
}
