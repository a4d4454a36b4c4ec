package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Iterator;
import java.util.List;

/**
 * The inner side of a join whose condition is an {@code OR}, such as {@code a.x = b.x OR a.y =
 * b.y}. Each input finds the matching rows for one branch of the {@code OR}, by its own index or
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
