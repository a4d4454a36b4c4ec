package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.function.Supplier;

/**
 * A leaf of a plan whose rows come from a supplier instead of a table. It stands in for a node's
 * input, for example to run an aggregate over the outputs that the partitions have returned. Each
 * step of the supplied cursor puts a row into the slots {@code outputs}.
 */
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
