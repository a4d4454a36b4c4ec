package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Iterator;
import java.util.List;

/**
 * The partners of a join by {@code OR}. Each input finds those of one branch, by its own index or
 * hash table, and leaves out those of the earlier branches. All inputs fill the same slots.
 */
public record Alternatives(List<Node> inputs) implements Node {
  @Override
  public Cursor open(Execution run) {
    Iterator<Node> rest = inputs.iterator();
    return Cursors.flatten(() -> rest.hasNext() ? rest.next().open(run) : null);
  }

  @Override
  public List<ValueSlot> outputs() {
    return inputs.stream().flatMap(input -> input.outputs().stream()).distinct().toList();
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public Node withInputs(List<Node> others) {
    return new Alternatives(others);
  }

  @Override
  public String describe(ScalarText text) {
    return "Either";
  }
}
