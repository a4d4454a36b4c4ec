package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.function.Supplier;

/** Rows that come from outside the plan. */
public record Given(List<ValueSlot> outputs, Supplier<Cursor> rows) implements Node {
  @Override
  public Cursor open(Execution run) {
    return rows.get();
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
