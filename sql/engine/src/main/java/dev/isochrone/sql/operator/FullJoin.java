package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Slot;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A join that keeps the rows without a partner of both sides.
 *
 * @param scalars the conditions
 */
public record FullJoin(Node left, Probe right, List<Scalar> scalars) implements Node {
  @Override
  public Cursor open(Execution run) {
    Probe.HashTable table = right.build(run);
    Set<@Nullable Object[]> matched = Collections.newSetFromMap(new IdentityHashMap<>());
    Cursor lefts = left.open(run);
    Cursor joined =
        Cursors.flatten(
            () ->
                lefts.next()
                    ? Join.orNulls(partners(table, matched, run), table.slots(), run)
                    : null);
    List<Slot> leftSlots = left.outputs();
    Cursor rest =
        Cursors.over(
            Iterators.filter(table.rows().iterator(), row -> !matched.contains(row)),
            table.slots(),
            run);
    return () -> {
      if (joined.next()) {
        return true;
      }
      run.clear(leftSlots);
      return rest.next();
    };
  }

  private Cursor partners(Probe.HashTable table, Set<@Nullable Object[]> matched, Execution run) {
    Iterator<@Nullable Object[]> candidates = right.find(table, run).iterator();
    return () -> {
      while (candidates.hasNext()) {
        run.context().checkCancelled();
        Object[] row = candidates.next();
        run.load(table.slots(), row);
        if (run.holds(scalars)) {
          matched.add(row);
          return true;
        }
      }
      return false;
    };
  }

  @Override
  public List<Slot> outputs() {
    return Cursors.concat(left.outputs(), right.outputs());
  }

  @Override
  public List<Node> inputs() {
    return List.of(left, right);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new FullJoin(inputs.get(0), (Probe) inputs.get(1), scalars);
  }

  @Override
  public String describe(ScalarText text) {
    return "Full join on " + text.of(scalars, " AND ");
  }
}
