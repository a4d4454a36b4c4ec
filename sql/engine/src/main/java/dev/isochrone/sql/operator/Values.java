package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;

/** Rows that the statement spells out. */
public record Values(List<ValueSlot> outputs, List<List<Scalar>> rows) implements Node {
  /** The input of a query without {@code FROM}. */
  public static Values oneRow() {
    return new Values(List.of(), List.of(List.of()));
  }

  @Override
  public Cursor open(Execution run) {
    return Cursors.over(Iterators.transform(rows.iterator(), run::evaluate), outputs, run);
  }

  @Override
  public List<Scalar> scalars() {
    return rows.stream().flatMap(List::stream).toList();
  }

  @Override
  public String describe(ScalarText text) {
    return outputs.isEmpty() ? "Result" : "Values";
  }
}
