package dev.isochrone.sql.optimize;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Union;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Reference;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The values that the columns of a statement's scans must equal. A row that fails such an equality
 * has no effect on the result, so its scan may leave it out.
 *
 * <p>An equality has a direction. In {@code a LEFT JOIN b ON b.x = a.x}, it binds {@code b.x} but
 * not {@code a.x}. It binds no column below a limit, a window or a lock.
 */
final class Equalities {
  private final SetMultimap<ValueSlot, ValueSlot> others = LinkedHashMultimap.create();
  private final SetMultimap<ValueSlot, IndexPath.Equality> constants = LinkedHashMultimap.create();

  /** The queries as they were written, by their first columns. A subquery has only its plan. */
  private final Map<ValueSlot, Node> queries = new HashMap<>();

  /** A slot, and all that it must equal. */
  Stream<ValueSlot> of(ValueSlot slot) {
    return Streams.stream(Traverser.<ValueSlot>forGraph(others::get).breadthFirst(slot));
  }

  /**
   * The value of a slot, or else a list of its values, if they are known before any row is read.
   */
  Optional<IndexPath.Equality> constant(ValueSlot slot) {
    return of(slot)
        .flatMap(each -> constants.get(each).stream())
        .min(Comparator.comparing(IndexPath.Equality::isAny));
  }

  void forget(ValueSlot slot) {
    others.removeAll(slot);
    constants.removeAll(slot);
  }

  void addQuery(Node query) {
    query.outputs().stream().findFirst().ifPresent(first -> queries.put(first, query));
  }

  /** Adds what one node of an unplanned query says. */
  void add(Node node) {
    if (node instanceof Filter filter) {
      conditionsOf(filter).forEach(condition -> require(condition, filter.input()));
    } else if (node instanceof Join join && !join.isOuter()) {
      holding(join.right()).forEach(condition -> require(condition, join.left()));
    } else if (node instanceof Project project) {
      Streams.forEachPair(project.outputs().stream(), project.scalars().stream(), this::bind);
    } else if (node instanceof CommonTable.Use use) {
      Streams.forEachPair(
          use.outputs().stream(), use.table().plan().outputs().stream(), this::bind);
    }
  }

  /** Notes that only those rows of a node count which meet a condition. */
  private void require(Scalar condition, Node rows) {
    if (condition instanceof Subquery exists && exists.kind() == Subquery.Kind.EXISTS) {
      queryOf(exists).flatMap(Equalities::holding).forEach(inner -> require(inner, rows));
      return;
    }
    for (ValueSlot slot : Scalars.slots(condition)) {
      Comparison.impliedBy(condition, List.of(slot))
          .filter(found -> found.symbol().equals("=") && found.isOf(slot))
          .forEach(found -> requireEqual(slot, found, rows));
    }
  }

  private void requireEqual(ValueSlot slot, Comparison found, Node rows) {
    Stream<ValueSlot> columns = columnsOf(slot, rows);
    if (IndexChoice.isFreeOfRows(found.other())) {
      columns.forEach(
          column -> constants.put(column, new IndexPath.Equality(found.other(), found.isAny())));
    } else if (Scalars.withoutRelabels(found.other()) instanceof Subquery query
        && query.kind() == (found.isAny() ? Subquery.Kind.ARRAY : Subquery.Kind.SCALAR)) {
      columns.forEach(column -> bind(column, query.value()));
      if (found.isAny()) {
        queryOf(query)
            .flatMap(inner -> columnsOf(query.value(), inner))
            .forEach(column -> bind(column, slot));
      }
    } else if (!found.isAny()) {
      columns.forEach(column -> bind(column, found.other()));
    }
  }

  private void bind(ValueSlot slot, Scalar value) {
    if (Scalars.withoutRelabels(value) instanceof ValueSlot other
        && Reference.canCompare(slot.type(), other.type())) {
      others.put(slot, other);
    }
  }

  private Stream<Node> queryOf(Subquery subquery) {
    return Stream.ofNullable(queries.get(subquery.value()));
  }

  private static Stream<Scalar> conditionsOf(Filter filter) {
    return Simplifier.conditions(filter.scalars()).stream();
  }

  /** Conditions that hold if a node has a row. */
  private static Stream<Scalar> holding(Node node) {
    if (node instanceof Filter filter) {
      return Stream.concat(conditionsOf(filter), holding(filter.input()));
    } else if (node instanceof Join join && join.isOuter()) {
      return holding(join.left());
    }
    return (node instanceof Join
            || node instanceof Project
            || node instanceof Limit
            || node instanceof Sort)
        ? node.inputs().stream().flatMap(Equalities::holding)
        : Stream.empty();
  }

  /** The columns of the scans that could test an equality of a node's output themselves. */
  private static Stream<ValueSlot> columnsOf(Scalar value, Node node) {
    if (!(Scalars.withoutRelabels(value) instanceof ValueSlot slot)
        || !Reference.canCompare(value.type(), slot.type())) {
      return Stream.empty();
    } else if (node instanceof Filter
        || node instanceof Join
        || node instanceof Sort
        || (node instanceof Distinct && node.scalars().contains(slot))
        || (node instanceof Aggregate aggregate && aggregate.keys().contains(slot))) {
      return node.inputs().stream().flatMap(input -> columnsOf(slot, input));
    }
    int at = node.outputs().indexOf(slot);
    if (at < 0) {
      return Stream.empty();
    } else if (node instanceof Project project && !project.isVolatile()) {
      return columnsOf(project.scalars().get(at), project.input());
    } else if (node instanceof Union) {
      return node.inputs().stream().flatMap(part -> columnsOf(part.outputs().get(at), part));
    } else if (node instanceof CommonTable.Use use && use.table().canInline()) {
      return columnsOf(use.table().plan().outputs().get(at), use.table().plan());
    }
    return node instanceof TableScan ? Stream.of(slot) : Stream.empty();
  }
}
