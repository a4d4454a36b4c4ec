package dev.isochrone.sql.bind;

import com.google.common.collect.Streams;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Applies the {@code FOR UPDATE} of one query to the items of its {@code FROM} that are not plain
 * tables. The binder of {@code FROM} passes each item through {@code bind}. Afterwards {@link
 * Locks}, which adds the row locks to the plan, asks {@code isExempt} and {@code subquery} what has
 * become of the items.
 *
 * <pre>
 * item                                           effect
 * function, query of WITH                        none, as in PostgreSQL
 * subquery with LIMIT                            gets the clause, and locks its rows by itself
 * view or subquery that only filters and joins   its tables become tables of the query
 * any other                                      {@link Locks} refuses it
 * </pre>
 */
public final class LockedItems {
  static final LockedItems NONE = new LockedItems(List.of(), List.of());

  private final List<Query.Locking> clauses;

  /** The items that are not on the nullable side of an outer join. */
  private final List<From> items = new ArrayList<>();

  /**
   * The plans of the functions, {@code WITH} queries and subqueries with {@code LIMIT}, which this
   * query does not lock itself.
   */
  private final List<Node> exempt = new ArrayList<>();

  /**
   * The plans of the views and subqueries that {@code FOR UPDATE OF} may name, by their aliases.
   */
  private final Map<String, Node> subqueries = new HashMap<>();

  LockedItems(List<Query.Locking> clauses, List<From> from) {
    this.clauses = clauses;
    if (!clauses.isEmpty()) {
      from.forEach(this::collect);
    }
  }

  private void collect(From item) {
    if (!(item instanceof From.Join join)) {
      items.add(item);
      return;
    }
    if (join.kind() == From.Join.Kind.INNER || join.kind() == From.Join.Kind.LEFT) {
      collect(join.left());
    }
    if (join.kind() == From.Join.Kind.INNER || join.kind() == From.Join.Kind.RIGHT) {
      collect(join.right());
    }
  }

  List<Query.Locking> clauses() {
    return clauses;
  }

  /** Whether the query takes no locks for this input. */
  boolean isExempt(Node input) {
    return exempt.contains(input);
  }

  /** The view or subquery with this alias, if it can be locked. */
  Optional<Node> subquery(String alias) {
    return Optional.ofNullable(subqueries.get(alias));
  }

  /**
   * Turns an item into a plan with {@code binder}, and treats the item as the table above says.
   *
   * <p>The tables of a view or subquery become tables of the query if its plan ends in a
   * projection, it is no plain table, a locking clause covers it, and none of its result columns is
   * volatile or has a subquery.
   */
  FromBinder.Source bind(From item, Scope scope, Function<From, FromBinder.Source> binder) {
    if (!items.contains(item)) {
      return binder.apply(item);
    }
    if (item instanceof From.Derived derived && derived.query().limit().isPresent()) {
      FromBinder.Source source = binder.apply(withClauses(derived));
      exempt.add(source.node());
      subqueries.put(derived.alias().name(), source.node());
      return source;
    }
    FromBinder.Source source = binder.apply(item);
    Range range = source.ranges().get(0);
    if (item instanceof From.Function
        || (item instanceof From.Named named
            && named.name().schema().isEmpty()
            && scope.commonTable(named.name().name()).isPresent())) {
      exempt.add(source.node());
    } else if (source.node() instanceof Project project
        && range.scan().isEmpty()
        && clausesOf(range.name()).findAny().isPresent()
        && project.scalars().stream()
            .noneMatch(each -> each.isVolatile() || Scalars.hasSubquery(each))) {
      // Drops the subquery's projection, and uses its expressions as the columns. They are then
      // computed after the rows are locked, so they see a row's newest version if the statement has
      // waited for its lock.
      subqueries.put(range.name(), project.input());
      List<NamedValue> columns =
          Streams.zip(range.columns().stream(), project.scalars().stream(), NamedValue::with)
              .toList();
      return new FromBinder.Source(
          project.input(),
          List.of(
              new Range(
                  range.name(),
                  columns,
                  Scalar.Constant.TRUE,
                  Optional.empty(),
                  /* isOpen= */ true)));
    }
    return source;
  }

  private From withClauses(From.Derived derived) {
    Query query = derived.query();
    List<Query.Locking> all =
        Stream.concat(query.locking().stream(), clausesOf(derived.alias().name())).toList();
    return new From.Derived(
        new Query(query.with(), query.body(), query.orderBy(), query.limit(), query.offset(), all),
        derived.isLateral(),
        derived.alias());
  }

  /**
   * The clauses that cover the item with this alias, without their {@code OF} lists, so that they
   * would lock all tables inside the item.
   */
  private Stream<Query.Locking> clausesOf(String alias) {
    return clauses.stream()
        .filter(clause ->
            clause.tables().isEmpty()
                || clause.tables().stream().anyMatch(name -> name.name().equals(alias)))
        .map(clause -> new Query.Locking(clause.mode(), clause.onLocked(), List.of()));
  }
}
