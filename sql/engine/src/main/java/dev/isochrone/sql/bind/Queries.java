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
import java.util.Set;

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
        binding -> plan(binding, query, QueryBinder.Writes.REFUSED));
  }

  /** Plans a query whose {@code WITH} clause may have writes. The caller must run those. */
  public static PlannedQuery plan(Binding binding, Query query, QueryBinder.Writes writes) {
    return finish(
        binding,
        new QueryBinder(binding, Scope.of(binding.resolver().context().variables()))
            .bind(query, writes)
            .project(binding, ""));
  }

  /** Plans the query of a materialized view. */
  public static PlannedQuery plan(Library library, Context context, View view) {
    return Binding.bind(
        library, context, List.of(), binding -> finish(binding, bind(binding, view)));
  }

  /** Plans the query that a new view or materialized view will store. */
  public static PlannedQuery planNewView(Library library, Context context, Query query) {
    return Binding.bind(
        library,
        context,
        List.of(),
        binding -> {
          binding.coercions().literals().onNewView();
          return plan(binding, query, QueryBinder.Writes.REFUSED);
        });
  }

  /** The nodes of a view's query as it is written. The first one is a projection. */
  public static Node nodes(Binding binding, View view) {
    return bind(binding, view).node();
  }

  /** The OIDs of the tables whose primary keys let a view select ungrouped columns. */
  public static Set<Integer> keysOfGroups(Library library, Context context, View view) {
    return Binding.bind(
        library,
        context,
        List.of(),
        binding -> {
          var _ = bind(binding, view);
          return binding.keysOfGroups();
        });
  }

  private static Rows bind(Binding binding, View view) {
    binding
        .resolver()
        .context()
        .schema()
        .asTable(view.object())
        .ifPresent(binding.site().targets()::add);
    return rowsOf(binding, view).project(binding, "");
  }

  static Rows rowsOf(Binding binding, View view) {
    Query query = (Query) Parser.parse(view.text()).get(0);
    return binding
        .coercions()
        .literals()
        .inView(() -> new QueryBinder(binding, Scope.of(view)).bind(query));
  }

  private static PlannedQuery finish(Binding binding, Rows rows) {
    Node node = binding.planner().planListing(rows.node());
    return new PlannedQuery(
        node,
        Scans.of(node),
        rows.columns().stream().map(NamedValue::toResultColumn).toList(),
        binding.coercions().parameterTypes(),
        binding.slotCount(),
        binding.isLocking(),
        binding.site(),
        binding.widths(),
        binding.usedColumns());
  }
}
