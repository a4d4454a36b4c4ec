package dev.isochrone.sql.optimize;

import com.google.common.collect.Sets;
import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.optimize.JoinGraph.Part;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Searches for the cheapest order of inner joins. The first input is streamed, and each further
 * {@link Part} is hashed or looked up. A part is one input, or a <b>branch</b>: a table, its
 * <b>root</b>, joined along unique keys to the tables that filter it, such as the suppliers of one
 * country. A branch is hashed as a whole. A set of inputs is an {@code int} with one bit for each.
 *
 * <p>The search extends the beginnings of orders by one part at a time. For each number of inputs,
 * it keeps only the best beginnings. It compares them first by penalties, which use no estimates of
 * rows: {@link JoinLink} rates how a part finds its partners, and {@link JoinWidth} whether a
 * beginning multiplies rows without need. Only then does it compare {@link Costs}, so a wrong
 * estimate can't choose a cross product.
 */
final class JoinSearch {
  private static final int INPUTS_MAX = 12;
  private static final int BEGINNINGS_MAX = 64;

  /** If all tables have fewer rows, no order is much worse than another. */
  private static final double ROWS_MIN = 1_000;

  private static final Comparator<Order> BEST_FIRST =
      Comparator.comparingInt(Order::penalty).thenComparingDouble(Order::cost);

  /**
   * Some parts in their order.
   *
   * @param inputs the bits of the inputs of all parts
   * @param rows the estimated number of rows after each part
   * @param isOneRow whether the joined parts certainly have at most one row
   * @param isAtGateway whether the rows have left their partitions
   */
  record Order(
      List<Part> parts,
      int inputs,
      List<Double> rows,
      double cost,
      int penalty,
      boolean isOneRow,
      boolean isAtGateway) {
    private static final Order EMPTY =
        new Order(List.of(), 0, List.of(), 0, 0, /* isOneRow= */ true, /* isAtGateway= */ false);

    private double lastRows() {
      return rows.isEmpty() ? 1 : rows.get(rows.size() - 1);
    }

    /**
     * Whether a part can come next. A branch must read fewer rows than the first part does, because
     * a commit may have to validate all that the branch reads.
     */
    private boolean canTake(Part part) {
      return (inputs & part.inputs()) == 0
          && (!part.isBranch() || (!parts.isEmpty() && part.read() < parts.get(0).read()));
    }

    /**
     * Equal for orders with the same inputs and the same first input. Of these, only the best is
     * extended.
     */
    private int signature() {
      return (parts.get(0).inputs() << INPUTS_MAX) | inputs;
    }
  }

  private final Context context;
  private final IndexChoice indexes;
  private final Estimates estimates;
  private final JoinGraph graph;
  private final JoinWidth width;

  /**
   * Whether an input reads only known homes of a by-row table, such as one tenant's. A step that
   * would ask all homes then gets a {@code homePenalty}.
   */
  private final boolean hasKnownHomes;

  /** Caches the steps by their part, and by the positions of the conditions that join it. */
  private final IdentityHashMap<Part, Map<BitSet, Step>> steps = new IdentityHashMap<>();

  JoinSearch(
      Context context,
      IndexChoice indexes,
      Estimates estimates,
      List<Node> inputs,
      List<Scalar> conditions) {
    this.context = context;
    this.indexes = indexes;
    this.estimates = estimates;
    this.graph = new JoinGraph(indexes, estimates, inputs, conditions);
    this.width = JoinWidth.of(inputs, conditions, indexes, estimates);
    this.hasKnownHomes = JoinLink.hasKnownHomes(inputs);
  }

  /** False if the inputs are small or many, or depend on each other. */
  static boolean canOrder(List<Node> inputs, Estimates estimates) {
    return inputs.size() <= INPUTS_MAX
        && inputs.stream().allMatch(input -> input.outerSlots().isEmpty())
        && inputs.stream()
            .flatMap(Node::allNodes)
            .anyMatch(node ->
                node instanceof TableScan scan && estimates.tableRows(scan.table()) >= ROWS_MIN);
  }

  Order best() {
    // `found` keeps the best order for each signature over all rounds. A branch adds several inputs
    // at once, so an order that it extends waits there until the round for its number of inputs.
    List<Part> parts = Cursors.concat(graph.inputs(), graph.branches(this::mayScan));
    Map<Integer, Order> found = new LinkedHashMap<>();
    List<Order> orders = List.of(Order.EMPTY);
    for (int count = 1; count <= graph.inputs().size(); count++) {
      context.checkCancelled();
      for (Order order : orders) {
        for (Part part : parts) {
          if (order.canTake(part)) {
            Order next = extend(order, part);
            found.merge(next.signature(), next, BinaryOperator.minBy(BEST_FIRST));
          }
        }
      }
      orders = cheapest(found.values(), count);
    }
    return orders.get(0);
  }

  private static List<Order> cheapest(Collection<Order> all, int inputCount) {
    return all.stream()
        .filter(order -> Integer.bitCount(order.inputs()) == inputCount)
        .sorted(BEST_FIRST)
        .limit(BEGINNINGS_MAX)
        .toList();
  }

  /**
   * Whether a table may be in a branch. A branch scans its tables, which must not ask more homes
   * than lookups would. So the table must be global, or have one home.
   */
  private boolean mayScan(TableScan scan) {
    return !Costs.avoidsScans(context)
        && (scan.table().isGlobal()
            || (!scan.table().isByRow()
                && context.store().homes(scan.table().spec(), Optional.empty()).size() == 1));
  }

  /**
   * Appends a part to an order. The rows are all pairs, times the share that meets the joining
   * conditions. The cost grows by that of finding the partners, and by that of the pairs that meet
   * the equalities. After at most one row, no way of joining can multiply the work, so only the
   * penalty for homes is added then.
   */
  private Order extend(Order order, Part part) {
    int inputs = order.inputs() | part.inputs();
    List<Part> parts = Cursors.concat(order.parts(), List.of(part));
    // The conditions that become testable with this part, and that no part has tested by itself.
    BitSet joining = graph.within(inputs);
    joining.andNot(graph.within(order.inputs()));
    parts.forEach(each -> joining.andNot(each.met()));
    Step step =
        steps
            .computeIfAbsent(part, any -> new HashMap<>())
            .computeIfAbsent(joining, any -> new Step(part, graph.conditions(joining)));
    Method method =
        order.parts().isEmpty()
            ? new Method(part.cost(), /* isAtGateway= */ false)
            : step.cheapestAfter(order);
    double pairs = order.lastRows() * part.rows();
    return new Order(
        parts,
        inputs,
        Cursors.concat(order.rows(), List.of(Math.max(1, pairs * step.share))),
        order.cost()
            + method.cost()
            + (order.parts().isEmpty() ? 0 : pairs * step.equalShare * Costs.PAIR),
        order.penalty()
            + step.homePenalty
            + (order.isOneRow() ? 0 : step.link.penalty() + widthPenalty(parts, inputs)),
        order.isOneRow() && step.isOneRow,
        method.isAtGateway());
  }

  /**
   * The penalty of {@link JoinWidth} for these parts. The root of a branch determines its other
   * tables, even where no written condition says so. So the penalty counts only if the roots alone
   * have it too.
   */
  private int widthPenalty(List<Part> parts, int inputs) {
    return width.penalty(inputs) == 0
        ? 0
        : width.penalty(parts.stream().mapToInt(Part::root).sum());
  }

  /** A way to find the partners of the rows so far. */
  private record Method(double cost, boolean isAtGateway) {}

  /** A part with the conditions that join it. Many orders share one. */
  private final class Step {
    final Part part;
    final JoinLink link;
    final int homePenalty;
    final boolean isOneRow;

    /** The share of pairs that meet the conditions. */
    final double share;

    /** The share of pairs that meet the equalities. */
    final double equalShare;

    /** Its scan by the best index, if it is a table. */
    final Optional<TableScan> indexed;

    final boolean canLookUp;
    final double requestCost;
    final IdentityHashMap<Node, Boolean> isColocatedWith = new IdentityHashMap<>();

    Step(Part part, List<Scalar> joining) {
      Node node = part.node();
      List<Scalar> usable = Cursors.concat(graph.conditions(graph.within(part.inputs())), joining);
      this.part = part;
      this.link =
          JoinLink.of(
              node,
              usable,
              Sets.difference(Scalars.slots(joining), Set.copyOf(node.outputs())),
              indexes);
      this.homePenalty = hasKnownHomes ? JoinLink.homePenalty(node, usable, indexes) : 0;
      this.isOneRow = JoinLink.isOneRow(node, usable, indexes);
      this.share = estimates.selectivity(joining);
      this.equalShare =
          estimates.selectivity(joining.stream().filter(Estimates::isEquality).toList());
      this.indexed =
          node instanceof TableScan scan
              ? Optional.of(indexes.apply(scan, usable))
              : Optional.empty();
      this.canLookUp = indexed.filter(KeyLookup::canRun).isPresent();
      this.requestCost = indexed.map(estimates::requestCost).orElse(0.0);
    }

    /**
     * The cheapest way to join this part to an order. A lookup within the same partition always
     * wins. Otherwise it compares a hash table with lookups from the gateway. A hash table that is
     * too large to be sent to the partitions brings the rows to the gateway, too.
     */
    Method cheapestAfter(Order order) {
      double outer = order.lastRows();
      double found = indexed.isEmpty() ? 0 : outer * estimates.rows(part.node()) * share;
      if (canLookUp
          && !order.isAtGateway()
          && isColocatedWith.computeIfAbsent(order.parts().get(0).node(), this::isColocated)) {
        return new Method(
            outer * Costs.COLOCATED_KEY + found * Costs.ROW, /* isAtGateway= */ false);
      }
      double shipping = order.isAtGateway() ? 0 : outer * Costs.ROW;
      boolean isLarge = part.rows() > PushDown.BROADCAST_ROWS_MAX;
      double byHash =
          part.cost()
              + part.rows() * Costs.HASHED_ROW
              + outer * Costs.PROBE
              + (isLarge ? shipping + (outer + part.rows()) * Costs.HASHED_ROW : 0);
      double byIndex = shipping + indexCost(outer, found);
      return new Method(
          Math.min(byHash, byIndex), order.isAtGateway() || isLarge || byIndex < byHash);
    }

    private boolean isColocated(Node first) {
      return first instanceof TableScan
          && Colocation.of(first)
              .holdsFor(
                  new KeyLookup(indexed.orElseThrow(), List.of(), part.node()), context.store());
    }

    /**
     * The cost of finding the partners by an index from the gateway; infinite if no index serves. A
     * request looks up the keys of 1,000 rows. An inverted index takes two requests for each row.
     *
     * @param outer the number of rows whose partners are looked up
     * @param found the number of partners of all these rows
     */
    private double indexCost(double outer, double found) {
      if (canLookUp) {
        IndexPath path = indexed.flatMap(TableScan::path).orElseThrow();
        return outer * Costs.KEY
            + found * (Costs.ROW + KeyLookup.rowCost(path))
            + Math.ceil(outer / 1_000) * requestCost;
      }
      // Each search asks for entries, and then for rows.
      return indexed.flatMap(TableScan::path).filter(path -> path.index().isInverted()).isPresent()
          ? 2 * outer * requestCost
          : Double.POSITIVE_INFINITY;
    }
  }
}
