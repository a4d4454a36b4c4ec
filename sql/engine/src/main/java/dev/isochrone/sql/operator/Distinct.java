package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import java.util.List;

/** The first row for each value of the scalars. */
public record Distinct(Node input, List<? extends Scalar> scalars) implements Stage {
  @Override
  public Cursor open(Execution run) {
    SeenRows seen = new SeenRows(run.memory().open(this));
    return Cursors.where(input.open(run), () -> seen.add(scalars, run.evaluate(scalars)));
  }

  @Override
  public Node withInput(Node other) {
    return new Distinct(other, scalars);
  }

  @Override
  public String describe(ScalarText text) {
    return "Distinct";
  }
}
