package dev.isochrone.sql.bind;

import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import java.util.List;

/** Plans queries. */
public final class Queries {
  private Queries() {}

  /**
   * Plans a query. It infers the types of the parameters that are unknown or missing in the list.
   */
  public static PlannedQuery plan(
      Library library, Context context, Query query, List<Type> parameterTypes) {
    return Binding.bind(
        library,
        context,
        parameterTypes,
        binding -> {
          Rows rows = new QueryBinder(binding, Scope.EMPTY).bind(query).project(binding, "");
          Node node = binding.planner().plan(rows.node());
          return new PlannedQuery(
              node,
              Scans.of(node),
              rows.columns().stream().map(NamedValue::toResultColumn).toList(),
              binding.coercions().parameterTypes(),
              binding.slotCount(),
              binding.isLocking(),
              binding.reads(),
              binding.widths(),
              binding.usedColumns());
        });
  }
}
