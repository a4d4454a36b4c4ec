package dev.isochrone.sql.optimize;

import com.google.common.collect.Streams;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.KeyOrder;
import dev.isochrone.sql.operator.OrderedRead;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The last pass over a plan. The nodes of a plan pass the values of a row in <b>slots</b>. On its
 * way down, this pass finds the slots that later nodes read, and drops all other values from what
 * is hashed, sorted and sent to the gateway. On its way back, it adds a {@link ReadAhead} for the
 * joins and subqueries that gain by one. That node lets them fetch the matches of many outer rows
 * in one request.
 *
 * @param outerRowsMax for the hash table of a join, a {@link Probe}: up to how many outer rows
 *     their keys become a <b>key filter</b> on its scan, so that it holds only the rows that can
 *     match; 0 for never
 */
record Pruning(ToIntFunction<Probe> outerRowsMax) {
  /**
   * Prunes the hash table that may replace a {@link KeyLookup}. That table gets no key filter, so
   * planning a join by keys needs no sample.
   */
  private static final Pruning BELOW_LOOKUP = new Pruning(probe -> 0);

  Node of(Node plan) {
    return prune(plan, Set.copyOf(plan.outputs()));
  }

  private Node prune(Node node, Set<ValueSlot> needed) {
    Node own = node instanceof Project project ? withoutUnread(project, needed) : node;
    Set<ValueSlot> read = new HashSet<>(needed);
    read.addAll(own.readSlots());
    Pruning below = own instanceof KeyLookup ? BELOW_LOOKUP : this;
    List<Node> inputs = own.inputs().stream().map(input -> below.prune(input, read)).toList();
    return switch (own) {
      case TableScan scan -> scan.reading(read);
      case OrderedRead scan -> scan.reading(read);
      case KeyLookup lookup ->
          new KeyLookup(
              lookup.scan().reading(read),
              lookup.conditions(),
              inputs.get(0),
              lookup.prefersHash());
      case Remote _ -> new Remote(inputs.get(0), needed);
      case Sort sort ->
          new Sort(inputs.get(0), sort.keys(), among(sort.outputs(), needed), sort.top());
      case KeyOrder order ->
          new KeyOrder(inputs.get(0), order.key(), among(order.outputs(), needed));
      case Probe probe ->
          new Probe(
              inputs.get(0),
              probe.keys(),
              probe.values(),
              among(probe.outputs(), read),
              outerRowsMax.applyAsInt(probe));
      case Join join ->
          new Join(ReadAhead.of(inputs.get(0), inputs.get(1)), inputs.get(1), join.isOuter());
      case Filter _, Project _ -> {
        Node outer = inputs.get(0);
        // Only a filter's first condition is sure to run for each row.
        List<? extends Scalar> always =
            own instanceof Filter ? own.scalars().subList(0, 1) : own.scalars();
        for (Subquery subquery : always.stream().flatMap(Pruning::alwaysRun).toList()) {
          outer = ReadAhead.of(outer, subquery.plan());
        }
        yield own.withFirstInput(outer);
      }
      default -> own.withInputs(inputs);
    };
  }

  private static List<ValueSlot> among(List<ValueSlot> slots, Set<ValueSlot> wanted) {
    return slots.stream().filter(wanted::contains).toList();
  }

  private static Project withoutUnread(Project project, Set<ValueSlot> needed) {
    return new Project(
        project.input(),
        project.outputs(),
        Streams.zip(
                project.outputs().stream(),
                project.scalars().stream(),
                (slot, value) ->
                    needed.contains(slot) || value.isVolatile()
                        ? value
                        : new Scalar.Constant(slot.type(), null))
            .toList());
  }

  /** The correlated subqueries that no other part of a scalar can skip. */
  private static Stream<Subquery> alwaysRun(Scalar scalar) {
    if (scalar instanceof Subquery subquery) {
      return Stream.of(subquery).filter(each -> !each.outerSlots().isEmpty());
    }
    boolean maySkip =
        scalar instanceof Scalar.Let
            || (scalar instanceof Scalar.Special special && special.form() != Form.NOT);
    return maySkip ? Stream.empty() : scalar.operands().stream().flatMap(Pruning::alwaysRun);
  }
}
