package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.batch.Kernel;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import java.util.List;

/**
 * A plan node that returns the rows of its input for which all conditions ({@code scalars}) are
 * true. A join may open it again for each row of its other side. If it then keeps rejecting the
 * same rows, {@link Rescans} may replace the repeated reads of its input by a hash table.
 */
public record Filter(Node input, List<Scalar> scalars) implements Stage {
  public static Node of(Node input, List<Scalar> conditions) {
    return conditions.isEmpty() ? input : new Filter(input, conditions);
  }

  @Override
  public Cursor open(Execution run) {
    Rescans rescans = run.once(this, () -> new Rescans(input, scalars, run));
    return rescans.findHashed().orElseGet(() -> filter(input.open(run), rescans));
  }

  private Cursor filter(Cursor rows, Rescans rescans) {
    return rows instanceof Batches batches && Kernel.canRun(scalars)
        ? batches.filter(scalars)
        : rescans.filter(rows);
  }

  @Override
  public Node withInput(Node other) {
    return new Filter(other, scalars);
  }

  @Override
  public String describe(ScalarText text) {
    return "Filter " + text.ofAll(scalars);
  }
}
