package dev.isochrone.sql.optimize;

import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.stream.Stream;

/**
 * Rewrites subqueries. It shrinks the hash tables of correlated aggregates and of {@code EXISTS},
 * and turns a large or correlated {@code IN (SELECT ...)} into {@code EXISTS}. Each method returns
 * its argument if the rewrite does not apply.
 *
 * <p>A correlated subquery runs as a {@link Probe}: a hash table of the subquery's rows by their
 * {@code keys}, in which each outer row looks up its {@code values}. An {@code IN (SELECT ...)}
 * that is not rewritten collects the subquery's values in an array.
 */
final class Unnesting {
  /** A larger subquery does not become an array, which can't spill. */
  private static final double ARRAY_ROWS_MAX = 100_000;

  private static final Limit.Bounds ONE_ROW =
      new Limit.Bounds(new Scalar.Constant(Types.INT8, 1L), new Scalar.Constant(Types.INT8, null));

  private Unnesting() {}

  /**
   * Groups the rows of a correlated aggregate by their keys before they are hashed. For {@code
   * (SELECT count(*) FROM b WHERE b.k = a.k)}, the hash table then has one partial count for each
   * {@code k}. An aggregate remains above the hash table. It merges at most one partial result, and
   * so gives the right result for a key without rows.
   */
  static Node aggregate(Node node, Environment environment) {
    if (!(node instanceof Aggregate aggregate && aggregate.input() instanceof Probe probe)
        || !aggregate.keys().isEmpty()
        || !aggregate.isMergeable(environment)) {
      return node;
    }
    List<ValueSlot> own = probe.outputs();
    // Anything but a column could fail for a row that the query never asks for.
    boolean isPlain =
        Stream.concat(aggregate.scalars().stream(), probe.keys().stream())
            .map(Scalars::withoutRelabels)
            .allMatch(value -> value instanceof Scalar.Constant || own.contains(value));
    if (!isPlain
        || probe.keys().stream()
            .anyMatch(key ->
                Scalars.withoutRelabels(key).type().is(Types.BPCHAR)
                    != key.type().is(Types.BPCHAR))) {
      return node;
    }
    List<ValueSlot> keys = List.copyOf(Scalars.slots(probe.keys()));
    Aggregate grouped =
        new Aggregate(
            probe.input(),
            List.copyOf(keys),
            List.of(),
            aggregate.calls(),
            Cursors.concat(keys, aggregate.outputs()));
    return aggregate.lastPhase(new Probe(grouped.firstPhase(), probe.keys(), probe.values()));
  }

  /** One row for each key is enough for {@code EXISTS}. */
  static Node forPresence(Node node) {
    if (node instanceof Project project) {
      return project.withInput(forPresence(project.input()));
    } else if (node instanceof Probe probe) {
      return probe.withInput(
          probe.keys().isEmpty()
              ? new Limit(probe.input(), ONE_ROW)
              : new Distinct(probe.input(), probe.keys()));
    }
    return node.outerSlots().isEmpty() ? new Limit(node, ONE_ROW) : node;
  }

  /**
   * Turns a condition {@code IN (SELECT ...)} into a semi-join if the subquery is large, or runs
   * for each row that it filters. A subquery that locks rows stays an array, which the recheck of a
   * changed row shares.
   */
  static Scalar membership(Scalar condition, Node input, Estimates estimates) {
    if (!(condition instanceof Quantified each && each.array() instanceof Subquery values)
        || each.isAll()
        || !each.operator().name().equals("=")
        || each.isVolatile()
        || Scalars.isFixed(each.left())
        || values.kind() != Subquery.Kind.ARRAY
        || values.plan().allNodes().anyMatch(Lock.class::isInstance)) {
      return condition;
    }
    Node plan = values.plan();
    if (readsSameRow(each.left(), values, input)) {
      Scalar isEqual = new Scalar.Call(each.operator(), List.of(each.left(), values.value()));
      return Subquery.of(Subquery.Kind.EXISTS, new Filter(plan, List.of(isEqual)), values.value());
    }
    boolean isLarge =
        values.outerSlots().isEmpty()
            && plan.allNodes().anyMatch(Remote.class::isInstance)
            && estimates.rows(plan) > ARRAY_ROWS_MAX;
    return isLarge
        ? Subquery.of(
            Subquery.Kind.EXISTS,
            new Probe(plan, List.of(values.value()), List.of(each.left())),
            values.value())
        : condition;
  }

  /**
   * Whether the tested value and the subquery read the same table of a join. If they read different
   * tables, the subquery's array can be the keys of a lookup, and so is kept.
   */
  private static boolean readsSameRow(Scalar value, Subquery subquery, Node input) {
    return (input instanceof Join || input instanceof Filter)
        ? input.inputs().stream().anyMatch(each -> readsSameRow(value, subquery, each))
        : (Scalars.readsAny(value, input.outputs()) && Scalars.readsAny(subquery, input.outputs()));
  }
}
