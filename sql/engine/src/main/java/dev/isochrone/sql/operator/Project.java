package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.batch.Kernel;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;

/**
 * The operator of a query plan that computes expressions for each row of its input. It puts the
 * value of each scalar into the output slot at the same position. A slot here is a place for one
 * value of the current row, unrelated to the slots of partitions.
 */
public record Project(Node input, List<ValueSlot> outputs, List<Scalar> scalars) implements Stage {
  @Override
  public Cursor open(Execution run) {
    Cursor rows = input.open(run);
    // A scan at a partition processes its rows in batches. If possible, compute a whole batch at a
    // time.
    if (rows instanceof Batches batches && Kernel.canRun(scalars)) {
      return batches.project(outputs, scalars);
    }
    return () -> {
      if (!rows.next()) {
        return false;
      }
      run.load(outputs, run.evaluate(scalars));
      return true;
    };
  }

  @Override
  public Node withInput(Node other) {
    return new Project(other, outputs, scalars);
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
