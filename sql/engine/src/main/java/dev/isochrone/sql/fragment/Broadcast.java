package dev.isochrone.sql.fragment;

import dev.isochrone.sql.operator.HashTable;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;

/** The right side of a join, whose rows have come with the fragment. */
record Broadcast(HashTable table, List<Scalar> scalars) implements Node {
  @Override
  public Cursor open(Execution run) {
    return table.find(scalars, run);
  }

  @Override
  public List<ValueSlot> outputs() {
    return table.slots();
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
