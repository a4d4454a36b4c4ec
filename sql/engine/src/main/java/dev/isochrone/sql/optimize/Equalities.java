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
 * Collects the values that the columns of a statement's scans must equal, for {@link
 * HomeInference}. From {@code o.tenant = 7 AND l.tenant = o.tenant}, it learns that {@code
 * l.tenant} must be 7. A row that fails such an equality has no effect on the result, so its scan
 * may leave it out.
 *
 * <p>An equality has a direction: it <b>binds</b> a column only if that column's scan may drop the
 * other rows. In {@code a LEFT JOIN b ON b.x = a.x}, it binds {@code b.x} but not {@code a.x}. It
 * binds no column below a limit, a window or a lock.
 */
final class Equalities {
  /**
   * For each slot, the slots that it must equal. A slot is a plan's place for one value of the
   * current row, such as a column of a scan.
   */
  private final SetMultimap<ValueSlot, ValueSlot> others = LinkedHashMultimap.create();

  /** For each slot, the values that it must equal and that are known before any row is read. */
  private final SetMultimap<ValueSlot, IndexPath.Equality> constants = LinkedHashMultimap.create();

  /**
   * The queries as they were written, by their first columns. They are kept here because a {@code
   * Subquery} has only its finished plan.
   */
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

  /**
   * Adds what one node of an unplanned query says.
   *
   * <ul>
   *   <li>The conditions of a filter bind the columns below it.
   *   <li>The conditions of a join are filters in its right side, so they bind that side anyway. In
   *       an inner join they also bind the left side, because a left row without a partner is
   *       dropped.
   *   <li>Each output of a projection, or of a use of a {@code WITH} query, equals the slot that it
   *       copies.
   * </ul>
   */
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

  /**
   * Notes that a row of {@code rows} affects the result only if it meets a condition. For {@code
   * EXISTS}, it must meet the conditions that hold whenever the subquery has a row.
   */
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

  /**
   * Binds the scanned columns behind a slot to the other side of an equality. {@code isAny} says
   * that the other side is an array, of which any element may be equal. There are three cases:
   *
   * <ul>
   *   <li>The other side reads no slot and has no subquery. It is a constant, or a list of
   *       constants.
   *   <li>It is a subquery, as in {@code x = (SELECT y ...)}. For {@code x IN (SELECT y ...)}, it
   *       binds {@code x} to {@code y}, and also {@code y} to {@code x}, because a row of the
   *       subquery matters only if it equals {@code x}.
   *   <li>It is any other single value, which {@code bind} uses only if it is a slot.
   * </ul>
   */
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

  /**
   * Notes that a slot must equal a value, if that value is another slot, apart from conversions
   * that change nothing, and the values of both types are compared and stored alike.
   */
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

  /**
   * Traces an output of a node back to the columns of scans that could test an equality on it
   * themselves. It finds none below a node whose result would change with fewer input rows, such as
   * a limit.
   *
   * <p>Filters, joins and sorts pass their inputs' slots on. That includes the right side of an
   * outer join: if a right row is dropped, nulls take its place, and they fail the equality too.
   * {@code Distinct} and {@code Aggregate} pass on only their keys, because an equality on a key
   * drops whole groups. Projections, unions and {@code WITH} queries have slots of their own, which
   * are traced by their positions.
   */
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
