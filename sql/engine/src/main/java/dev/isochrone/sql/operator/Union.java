package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Iterator;
import java.util.List;

/**
 * The plan node of {@code UNION ALL}: the rows of one input after those of the other. Each input
 * has its own slots (places for the values of the current row), of the same types as the outputs.
 */
public record Union(List<Node> inputs, List<ValueSlot> outputs) implements Node {
  @Override
  public Cursor open(Execution run) {
    Iterator<Node> parts = inputs.iterator();
    return Cursors.flatten(() -> parts.hasNext() ? copy(parts.next(), run) : null);
  }

  private Cursor copy(Node part, Execution run) {
    return new Project(part, outputs, List.copyOf(part.outputs())).open(run);
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public Node withInputs(List<Node> others) {
    return new Union(others, outputs);
  }

  @Override
  public String describe(ScalarText text) {
    return "Union";
  }
}
