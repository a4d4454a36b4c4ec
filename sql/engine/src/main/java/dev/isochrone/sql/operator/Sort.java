package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.List;
import java.util.Optional;

/**
 * A stable sort, as a node of a query's plan.
 *
 * @param outputs the slots that later nodes read. A slot here holds one value of the current row
 * @param top the {@code LIMIT} that follows; rows beyond it are dropped early
 */
public record Sort(
    Node input, List<SortKey> keys, List<ValueSlot> outputs, Optional<Limit.Bounds> top)
    implements Stage {
  @Override
  public Cursor open(Execution run) {
    long wanted = top.map(bounds -> bounds.end(run)).orElse(Long.MAX_VALUE);
    List<Scalar> columns = Cursors.concat(outputs, SortKey.values(keys));
    Memory.Account memory = run.memory().open(this);
    Sorter sorter = new Sorter(SortKey.order(keys, outputs.size(), run), wanted, memory);
    for (Cursor cursor = input.open(run); cursor.next(); ) {
      sorter.add(run.evaluate(columns));
    }
    return Cursors.over(sorter.sorted(), outputs, run, memory);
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
