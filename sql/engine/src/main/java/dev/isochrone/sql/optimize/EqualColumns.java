package dev.isochrone.sql.optimize;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Union;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Groups the columns that a finished plan compares for equality, for the {@link Footprint} of a
 * statement: the summary of how it finds its rows, from which the advice on localities works.
 * {@code a.x = b.y AND b.y = c.z} puts three columns into one group. Unlike {@link Equalities}, it
 * ignores outer joins and limits, so it serves only estimates.
 */
public final class EqualColumns {
  /** Has an edge between two columns of the plan ({@code ValueSlot}s) that are equal. */
  private final MutableGraph<ValueSlot> equal =
      GraphBuilder.undirected().allowsSelfLoops(true).build();

  /** The columns that equal a value which depends on no row, such as a constant or parameter. */
  private final Set<ValueSlot> given = new HashSet<>();

  private final Set<Node> seen = Sets.newIdentityHashSet();

  private EqualColumns() {}

  /**
   * Gives each column the number of its group. Columns that equal a constant get {@link
   * Footprint#GIVEN}, and those that only equal each other share a higher number. The other columns
   * are left out.
   */
  public static Map<ValueSlot, Integer> groupsOf(Node plan, List<ValueSlot> columns) {
    EqualColumns found = new EqualColumns();
    found.add(plan);
    Set<ValueSlot> wanted = Set.copyOf(columns);
    Map<ValueSlot, Integer> groups = new HashMap<>();
    for (ValueSlot column : columns) {
      if (found.equal.nodes().contains(column) && !groups.containsKey(column)) {
        Set<ValueSlot> all = Graphs.reachableNodes(found.equal, column);
        Set<ValueSlot> members = Sets.intersection(all, wanted);
        int group = Collections.disjoint(all, found.given) ? groups.size() + 1 : Footprint.GIVEN;
        if (group == Footprint.GIVEN || members.size() > 1) {
          members.forEach(member -> groups.put(member, group));
        }
      }
    }
    return groups;
  }

  private void add(Node node) {
    if (!seen.add(node)) {
      return;
    } else if (node instanceof Filter || node instanceof KeyLookup) {
      node.scalars().forEach(each -> Scalars.conjuncts(each).forEach(this::addCondition));
    } else if (node instanceof Probe probe) {
      addPairs(probe.keys(), probe.values());
    } else if (node instanceof Project project) {
      addPairs(project.outputs(), project.scalars());
    } else if (node instanceof Union union) {
      union.inputs().forEach(part -> addPairs(union.outputs(), part.outputs()));
    } else if (node instanceof CommonTable.Use use) {
      addPairs(use.outputs(), use.table().plan().outputs());
      add(use.table().plan());
    }
    node.inputs().forEach(this::add);
    Scalars.subqueries(node.scalars()).forEach(subquery -> add(subquery.plan()));
  }

  private void addCondition(Scalar condition) {
    for (ValueSlot slot : Scalars.slots(condition)) {
      Comparison.impliedBy(condition, List.of(slot))
          .filter(found -> found.symbol().equals("=") && found.isOf(slot))
          .forEach(found -> addPair(slot, found.other()));
    }
  }

  private void addPairs(List<? extends Scalar> left, List<? extends Scalar> right) {
    Streams.forEachPair(left.stream(), right.stream(), this::addPair);
  }

  private void addPair(Scalar left, Scalar right) {
    if (!(Scalars.withoutRelabels(left) instanceof ValueSlot slot)) {
      return;
    }
    Scalar value = Scalars.withoutRelabels(right);
    if (value instanceof ValueSlot other) {
      equal.putEdge(slot, other);
    } else if (value instanceof Subquery query) {
      equal.putEdge(slot, query.value());
    } else if (IndexChoice.isFreeOfRows(value)) {
      equal.addNode(slot);
      given.add(slot);
    }
  }
}
