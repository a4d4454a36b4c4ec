package dev.isochrone.sql.bind;

import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Parser;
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
        binding -> plan(binding, bind(binding, Scope.EMPTY, query)));
  }

  /** Plans the query of a materialized view. */
  public static PlannedQuery plan(Library library, Context context, View view) {
    return Binding.bind(library, context, List.of(), binding -> plan(binding, bind(binding, view)));
  }

  /** The nodes of a view's query as it is written. The first one is a projection. */
  public static Node nodes(Binding binding, View view) {
    return bind(binding, view).node();
  }

  private static Rows bind(Binding binding, View view) {
    return bind(binding, Scope.of(view), (Query) Parser.parse(view.text()).get(0));
  }

  private static Rows bind(Binding binding, Scope scope, Query query) {
    return new QueryBinder(binding, scope).bind(query).project(binding, "");
  }

  private static PlannedQuery plan(Binding binding, Rows rows) {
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
  }
}
