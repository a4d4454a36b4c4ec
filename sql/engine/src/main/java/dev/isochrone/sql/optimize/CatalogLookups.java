package dev.isochrone.sql.optimize;

import com.google.common.collect.Lists;
import dev.isochrone.sql.operator.CatalogLookup;
import dev.isochrone.sql.operator.CatalogScan;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.Map;

/**
 * Turns scans of the catalog into lookups, so that a query about one table computes only its rows.
 */
final class CatalogLookups {
  private CatalogLookups() {}

  static Node apply(CatalogScan scan, List<Scalar> conditions) {
    for (Scalar condition : conditions) {
      for (Comparison found : Comparison.impliedBy(condition, scan.outputs()).toList()) {
        for (ValueSlot column : scan.outputs()) {
          if (found.symbol().equals("=")
              && scan.table().keys().contains(column.name())
              && found.isOf(column)) {
            return new CatalogLookup(
                scan.table(),
                scan.outputs(),
                column,
                new IndexPath.Equality(found.other(), found.isAny()));
          }
        }
      }
    }
    return scan;
  }

  /** Whether an input of a join is a catalog table that these conditions turn into a lookup. */
  static boolean canApply(Node input, List<Scalar> conditions) {
    if (input instanceof Project project && project.input() instanceof CatalogScan scan) {
      Map<ValueSlot, Scalar> columns = Planner.pair(project.outputs(), project.scalars());
      return apply(scan, Lists.transform(conditions, each -> Scalars.replace(each, columns)))
          instanceof CatalogLookup;
    }
    return false;
  }
}
