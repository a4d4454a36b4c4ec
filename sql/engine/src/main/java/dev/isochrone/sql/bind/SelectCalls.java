package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.Expand;
import dev.isochrone.sql.operator.WindowCall;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Window;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Collects the calls of one {@code SELECT} that need plan nodes of their own: aggregates, window
 * functions and set-returning functions. Each call gets a slot, from which the surrounding
 * expression reads its result.
 *
 * @param inputs the slots of its {@code FROM} clause
 * @param windows its {@code WINDOW} clause
 */
public record SelectCalls(
    Set<ValueSlot> inputs,
    Map<String, Window> windows,
    Map<AggregateCall, ValueSlot> aggregates,
    Map<WindowCall, ValueSlot> windowCalls,
    Map<Scalar, ValueSlot> generators) {
  static final SelectCalls NONE = new SelectCalls(Set.of(), Map.of(), Map.of(), Map.of(), Map.of());

  /** The kinds of such calls. A generator is a function that returns rows. */
  public enum Kind {
    AGGREGATE("aggregate functions", SqlState.GROUPING_ERROR),
    WINDOW("window functions", SqlState.WINDOWING_ERROR),
    GENERATOR("set-returning functions", SqlState.FEATURE_NOT_SUPPORTED);

    private final String plural;
    private final SqlState state;

    Kind(String plural, SqlState state) {
      this.plural = plural;
      this.state = state;
    }

    SqlException misplacedIn(String clause) {
      return state.error("%s are not allowed in %s", plural, clause);
    }
  }

  public SelectCalls(Node from, Map<String, Window> windows) {
    this(
        Set.copyOf(from.outputs()),
        windows,
        new LinkedHashMap<>(),
        new LinkedHashMap<>(),
        new LinkedHashMap<>());
  }

  /** A generator runs for every row, so it can't be an operand that is only evaluated sometimes. */
  void refuseGenerators(List<Scalar> operands, String construct) {
    if (!generators.isEmpty()
        && !Collections.disjoint(Scalars.slots(operands), generators.values())) {
      throw Kind.GENERATOR.misplacedIn(construct);
    }
  }

  /**
   * Adds nodes for the generators whose results {@code users} read, and removes these generators
   * from the map. A generator in the arguments of another gets an earlier node.
   *
   * @param rewrite is applied to each call first, for example to make it read group keys
   */
  public Node expand(
      Binding binding, Node input, List<? extends Scalar> users, UnaryOperator<Scalar> rewrite) {
    Node node = input;
    while (true) {
      Set<ValueSlot> needed = Scalars.slots(users);
      Lists.reverse(List.copyOf(generators.keySet())).stream()
          .filter(call -> needed.contains(generators.get(call)))
          .forEachOrdered(call -> needed.addAll(Scalars.slots(call)));
      List<Scalar> ready =
          generators.keySet().stream()
              .filter(call ->
                  needed.contains(generators.get(call))
                      && !Scalars.readsAny(call, generators.values()))
              .toList();
      if (ready.isEmpty()) {
        return node;
      }
      node =
          new Expand(
              node,
              ready.stream().map(rewrite).toList(),
              ready.stream().map(generators::remove).toList(),
              binding.slot(Types.INT8, ""));
    }
  }
}
