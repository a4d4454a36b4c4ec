package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.Optional;

/** The rows of a table of the catalog. */
public record CatalogScan(SystemTable table, List<ValueSlot> outputs) implements Node {
  @Override
  public Cursor open(Execution run) {
    return Cursors.over(
        run.once(table, () -> table.source().rows(run.context(), Optional.empty())).iterator(),
        outputs,
        run);
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public String describe(ScalarText text) {
    return "Scan " + table.name();
  }
}
