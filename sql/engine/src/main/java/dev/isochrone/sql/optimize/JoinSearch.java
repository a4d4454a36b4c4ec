package dev.isochrone.sql.optimize;

import com.google.common.base.Equivalence;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Searches for the cheapest order of inner joins, by {@link Costs}, among those with the best
 * {@link JoinLink}s and {@link JoinWidth}. The first input is streamed, and each other one is
 * hashed or looked up. After each step it keeps only the cheapest beginnings.
 */
final class JoinSearch {
  private static final int INPUTS_MAX = 12;
  private static final int BEGINNINGS_MAX = 64;

  /** Below this, no order is much worse than another. */
  private static final double TABLE_ROWS_MIN = 1_000;

  private static final Comparator<Order> BEST_FIRST =
      Comparator.comparingInt(Order::penalty).thenComparingDouble(Order::cost);

  /**
   * Some inputs in their order.
   *
   * @param rows how many there are after each input
   * @param isOneRow whether they certainly have at most one row
   */
  record Order(List<Node> inputs, List<Double> rows, double cost, int penalty, boolean isOneRow) {
    private double lastRows() {
      return rows.isEmpty() ? 1 : rows.get(rows.size() - 1);
    }
  }

  private record Condition(Scalar scalar, Set<ValueSlot> needs) {}

  private final Context context;
  private final IndexChoice indexes;
  private final Estimates estimates;
  private final List<Condition> conditions;

  JoinSearch(Context context, IndexChoice indexes, Estimates estimates, List<Scalar> conditions) {
    this.context = context;
    this.indexes = indexes;
    this.estimates = estimates;
    this.conditions =
        conditions.stream().map(each -> new Condition(each, Scalars.slots(each))).toList();
  }

  /** Empty if the inputs are small or many, or depend on each other. */
  Optional<Order> best(List<Node> inputs) {
    if (inputs.size() > INPUTS_MAX
        || inputs.stream().anyMatch(input -> !input.outerSlots().isEmpty())
        || inputs.stream()
            .flatMap(Node::allNodes)
            .noneMatch(
                node ->
                    node instanceof TableScan scan
                        && estimates.tableRows(scan.table()) >= TABLE_ROWS_MIN)) {
      return Optional.empty();
    }
    JoinWidth width =
        JoinWidth.of(inputs, conditions.stream().map(Condition::scalar).toList(), indexes);
    boolean hasKnownHomes = JoinLink.hasKnownHomes(inputs);
    List<Order> orders = List.of(new Order(List.of(), List.of(), 0, 0, /* isOneRow= */ true));
    for (int step = 0; step < inputs.size(); step++) {
      context.checkCancelled();
      Map<BitSet, Order> longer = new LinkedHashMap<>();
      for (Order order : orders) {
        BitSet joined = signature(order, inputs);
        for (int i = joined.nextClearBit(0); i < inputs.size(); i = joined.nextClearBit(i + 1)) {
          Order next = extend(order, inputs.get(i), width, hasKnownHomes);
          longer.merge(signature(next, inputs), next, BinaryOperator.minBy(BEST_FIRST));
        }
      }
      orders = longer.values().stream().sorted(BEST_FIRST).limit(BEGINNINGS_MAX).toList();
    }
    return Optional.of(orders.get(0));
  }

  /** A bit for each input of an order, and a further one for its first. */
  private static BitSet signature(Order order, List<Node> all) {
    BitSet bits = new BitSet();
    for (Node input : order.inputs()) {
      int position = Iterables.indexOf(all, Equivalence.identity().equivalentTo(input));
      bits.set(position + (bits.isEmpty() ? INPUTS_MAX : 0));
      bits.set(position);
    }
    return bits;
  }

  private Order extend(Order order, Node input, JoinWidth width, boolean hasKnownHomes) {
    Set<ValueSlot> own = Set.copyOf(input.outputs());
    Set<ValueSlot> all = new HashSet<>(own);
    order.inputs().forEach(each -> all.addAll(each.outputs()));
    List<Scalar> local = new ArrayList<>();
    List<Scalar> joining = new ArrayList<>();
    for (Condition condition : conditions) {
      if (all.containsAll(condition.needs()) && !Collections.disjoint(own, condition.needs())) {
        (own.containsAll(condition.needs()) ? local : joining).add(condition.scalar());
      }
    }
    List<Scalar> usable = Cursors.concat(local, joining);
    int penalty =
        order.isOneRow()
            ? 0
            : JoinLink.of(input, usable, Sets.difference(all, own), indexes).penalty()
                + width.penalty(all);
    double outer = order.lastRows();
    double filtered = estimates.rows(input) * estimates.selectivity(local);
    double candidates =
        outer
            * filtered
            * estimates.selectivity(joining.stream().filter(Estimates::isEquality).toList());
    double cost = readCost(input, local, filtered);
    if (!order.inputs().isEmpty()) {
      double built =
          filtered * Costs.HASHED_ROW
              + (filtered > PushDown.BROADCAST_ROWS_MAX
                  ? (outer + filtered) * Costs.HASHED_ROW
                  : 0);
      cost =
          Math.min(cost + built + outer * Costs.PROBE, lookupCost(order, input, usable, joining));
    }
    double rows = Math.max(1, outer * filtered * estimates.selectivity(joining));
    return new Order(
        Cursors.concat(order.inputs(), List.of(input)),
        Cursors.concat(order.rows(), List.of(rows)),
        order.cost() + cost + candidates * Costs.PROBE,
        order.penalty()
            + penalty
            + (hasKnownHomes ? JoinLink.homePenalty(input, usable, indexes) : 0),
        order.isOneRow() && JoinLink.isOneRow(input, usable, indexes));
  }

  /** The cost of reading an input once. */
  private double readCost(Node input, List<Scalar> local, double filtered) {
    if (!(input instanceof TableScan scan)) {
      return estimates.rows(input) * Costs.HASHED_ROW;
    }
    double whole = estimates.rows(scan) * Costs.ROW;
    return estimates.requestCost(scan)
        + (indexes.choose(scan, local).isPresent() ? Math.min(whole, filtered * Costs.KEY) : whole);
  }

  private double lookupCost(Order order, Node input, List<Scalar> usable, List<Scalar> joining) {
    if (!(input instanceof TableScan plain)) {
      return Double.MAX_VALUE;
    }
    TableScan scan = indexes.apply(plain, usable);
    double outer = order.lastRows();
    if (!KeyLookup.canRun(scan)) {
      // Each search asks for entries, and then for rows.
      return scan.path().filter(path -> path.index().isInverted()).isPresent()
          ? 2 * outer * estimates.requestCost(scan)
          : Double.MAX_VALUE;
    }
    double found = outer * estimates.rows(plain) * estimates.selectivity(joining) * Costs.ROW;
    boolean isColocated =
        order.inputs().get(0) instanceof TableScan first
            && Colocation.of(first).holdsFor(new KeyLookup(scan, usable, plain), context.store());
    return isColocated
        ? outer * Costs.COLOCATED_KEY + found
        : outer * Costs.KEY
            + found * Costs.HASHED_ROW
            + Math.ceil(outer / 1_000) * estimates.requestCost(scan);
  }
}
