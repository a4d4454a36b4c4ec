package dev.isochrone.sql.bind;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.WindowCall;
import dev.isochrone.sql.operator.Windowing;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Binds one {@code SELECT}: it resolves its names, and builds its plan. The plan's nodes are, from
 * below: {@code FROM}, {@code WHERE}, grouping, {@code HAVING}, windows, <b>generators</b>
 * (set-returning functions), and the {@link Ordering}.
 */
final class SelectBinder {
  private final Binding binding;
  private final Query query;
  private final Query.Select select;
  private final Scope scope;
  private final LockedItems locked;

  /**
   * Collects the calls that need nodes of their own, while expressions are bound: aggregates,
   * window functions and generators.
   */
  private final SelectCalls calls;

  private final ExprBinder exprs;

  /** The plan so far. */
  private Node node;

  SelectBinder(Binding binding, Scope outer, Query query, Query.Select select) {
    this.locked = new LockedItems(query.locking(), select.from());
    FromBinder.Source from = new FromBinder(binding, outer, locked).bind(select.from());
    this.binding = binding;
    this.query = query;
    this.select = select;
    this.scope = outer.with(from.ranges());
    this.calls = new SelectCalls(from.node(), select.windows());
    this.exprs = new ExprBinder(binding, scope, "SELECT", calls, Set.of(SelectCalls.Kind.values()));
    this.node = from.node();
  }

  /**
   * Binds all clauses, and stacks their nodes on the plan.
   *
   * <p>The clauses are bound first, because only then does {@code calls} have all aggregates,
   * window calls and generators. At that point each expression reads the columns of {@code FROM}.
   * If the query groups, everything that is evaluated above the grouping must read the group keys
   * instead. {@code grouping.over} rewrites an expression in that way, and throws if it uses an
   * ungrouped column.
   */
  @SuppressWarnings("ReferenceEquality") // Asks whether a step was added.
  Rows bind() {
    List<NamedValue> columns = exprs.items(select.items());
    node = Filter.of(node, select.where().map(exprs.in("WHERE")::conditions).orElse(List.of()));
    Node from = node;
    List<Scalar> having =
        select
            .having()
            .map(exprs.in("HAVING", SelectCalls.Kind.AGGREGATE)::conditions)
            .orElse(List.of());
    Ordering ordering = Ordering.bind(query, select.distinctOn(), columns, exprs);
    List<Scalar> keys =
        select.groupBy().stream().map(key -> groupKey(key, columns)).distinct().toList();
    List<Scalar> values = NamedValue.values(columns);
    if (!select.distinctOn().isEmpty() && !calls.generators().isEmpty()) {
      throw SqlException.notSupported(
          "DISTINCT ON with set-returning functions in the select list");
    }
    if (!keys.isEmpty() || select.having().isPresent() || !calls.aggregates().isEmpty()) {
      // Set-returning functions in the group keys run before the grouping. This call removes them
      // from `calls`, so the second `expand` below adds only the remaining ones.
      expand(keys, scalar -> scalar);
      Grouping grouping = new Grouping(binding, node, keys, scope.ranges());
      values = values.stream().map(grouping::over).toList();
      ordering = ordering.map(grouping::over);
      List<Scalar> groupConditions = having.stream().map(grouping::over).toList();
      List<WindowCall> windows =
          calls.windowCalls().keySet().stream().map(call -> call.map(grouping::over)).toList();
      Map<Scalar, Scalar> generators = Maps.toMap(calls.generators().keySet(), grouping::over);
      node = Filter.of(grouping.node(calls.aggregates()), groupConditions);
      addWindows(windows);
      expand(
          List.copyOf(calls.generators().values()),
          scalar -> requireNonNull(generators.get(scalar)));
    } else {
      addWindows(List.copyOf(calls.windowCalls().keySet()));
      expand(List.copyOf(calls.generators().values()), scalar -> scalar);
    }
    // Each row of the result must be a row of `from` in order to be locked. `node` differs from
    // `from` if a grouping, windows or generators were added above.
    if (query.isForUpdate()
        && (node != from || select.isDistinct() || !select.distinctOn().isEmpty())) {
      throw SqlException.notSupported(
          "FOR UPDATE with DISTINCT, grouping, window functions or set-returning functions");
    }
    Rows rows = new Rows(node, columns).withValues(values);
    return select.isDistinct()
        ? ordering.applyDistinct(rows)
        : ordering.apply(
            rows,
            query.isForUpdate()
                ? Optional.of(
                    new Locks(binding, from)
                        .by(locked, scope.ranges(), binding.resolver().context()))
                : Optional.empty());
  }

  /**
   * Binds a key of {@code GROUP BY}. A name means a column of the input, if there is one, and
   * otherwise a column of the result.
   */
  private Scalar groupKey(Expr key, List<NamedValue> columns) {
    boolean isInput =
        key instanceof Expr.Name name
            && name.parts().size() == 1
            && scope.ownColumn(name.parts().get(0)).isPresent();
    if (!isInput && key instanceof Expr.Name name) {
      binding.textOf(scope).ifPresent(text -> text.onGroupedResult(name));
    }
    Scalar value =
        (isInput ? Optional.<Scalar>empty() : Ordering.findColumn(key, columns, "GROUP BY"))
            .orElseGet(() -> exprs.in("GROUP BY", SelectCalls.Kind.GENERATOR).bind(key));
    if (Scalars.readsAny(value, calls.aggregates().values())) {
      throw SelectCalls.Kind.AGGREGATE.misplacedIn("GROUP BY").at(key.at());
    } else if (Scalars.readsAny(value, calls.windowCalls().values())) {
      throw SelectCalls.Kind.WINDOW.misplacedIn("GROUP BY").at(key.at());
    }
    return binding.coercions().ordered(value);
  }

  private void addWindows(List<WindowCall> windows) {
    node =
        windows.isEmpty()
            ? node
            : new Windowing(node, windows, List.copyOf(calls.windowCalls().values()));
  }

  /**
   * Adds nodes for the generators whose results {@code users} read. It first applies {@code
   * rewrite} to each call, for example to make it read the group keys.
   */
  private void expand(List<? extends Scalar> users, UnaryOperator<Scalar> rewrite) {
    node = calls.expand(binding, node, users, rewrite);
  }
}
