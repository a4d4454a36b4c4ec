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

/** Computes slots from each row. */
public record Project(Node input, List<ValueSlot> outputs, List<Scalar> scalars) implements Stage {
  @Override
  public Cursor open(Execution run) {
    Cursor rows = input.open(run);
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
