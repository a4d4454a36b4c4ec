package dev.isochrone.sql.optimize;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.fragment.Portable;
import dev.isochrone.sql.fragment.Reduction;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.JoinConditions;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which parts of a plan run at the partitions instead of the gateway.
 *
 * <p>Each scan that reads ranges of rows begins a <b>chain</b>. The chain takes the nodes above it,
 * such as filters, joins and a partial aggregate, as long as they can <b>travel</b>: be sent to the
 * partitions and run there. Then it gives back the top nodes that gain nothing by travelling. A
 * {@link Remote} marks its end.
 *
 * <p>A join travels if its partners are in the same partition, or by a <b>broadcast</b>: the
 * gateway sends the hash table of the other side along.
 */
final class PushDown {
  /** The hash table of a broadcast should stay within a message. */
  static final double BROADCAST_ROWS_MAX = 150_000;

  /**
   * A hash table with at most so many rows is always worth a broadcast. A chain with at most so
   * many rows takes no larger table, and sends its keys to that table's scan instead.
   */
  private static final double FEW_ROWS = 1_000;

  /**
   * The most rows that a join without keys may broadcast, because it multiplies the rows of a
   * chain.
   */
  private static final double CROSS_ROWS_MAX = 10;

  private final Context context;
  private final IndexChoice indexes;
  private final Estimates estimates;

  PushDown(Context context, IndexChoice indexes, Estimates estimates) {
    this.context = context;
    this.indexes = indexes;
    this.estimates = estimates;
  }

  Node of(Node node) {
    return end(grow(node));
  }

  /**
   * Pushes down within a subtree. The result is a {@link Remote} if its chain may still take the
   * node above.
   */
  private Node grow(Node node) {
    // A range scan takes no values from an outer row, and reads by the table's own key.
    if (node instanceof TableScan scan) {
      boolean isRange =
          scan.outerSlots().isEmpty()
              && !scan.isGet()
              && scan.path().stream().allMatch(path -> path.index().isKey());
      return isRange ? new Remote(scan, Set.of()) : scan;
    } else if (node.inputs().isEmpty()) {
      return node;
    }
    Node below = grow(node.inputs().get(0));
    if (node instanceof Filter filter) {
      return filter(filter.scalars(), below);
    } else if (node instanceof Aggregate || node instanceof Sort) {
      below = readToItsEnd(below);
    }
    return add(
        node.withInputs(
            Cursors.concat(List.of(below), node.inputs().stream().skip(1).map(this::of).toList())));
  }

  /**
   * Marks the joins below an aggregate or a sort, which reads all their rows. No limit can stop
   * such a join early. So if it runs at the gateway, and a hash table is expected to be cheaper, it
   * need not try lookups first.
   */
  private Node readToItsEnd(Node node) {
    if (node instanceof Project || node instanceof Filter) {
      return node.withFirstInput(readToItsEnd(node.inputs().get(0)));
    }
    if (!(node instanceof Join join)) {
      return node;
    }
    Node first = join.left();
    while (first instanceof Join || first instanceof Project || first instanceof Filter) {
      first = first.inputs().get(0);
    }
    Node right = join.right();
    // The hash table is preferred if the joins begin with a whole scan of many rows, at least half
    // of these reach this join, and the lookup's table has a sample for its estimates.
    if (first instanceof Remote outer
        && 2 * estimates.rows(join.left()) >= estimates.rows(outer)
        && right instanceof KeyLookup lookup
        && Remote.source(outer).isWhole()
        && context.sample(lookup.scan().table()).isPresent()
        && estimates.rows(outer) > FEW_ROWS
        && new Chain(outer.input()).isHashCheaper(lookup)) {
      right =
          new KeyLookup(
              lookup.scan(), lookup.conditions(), lookup.byHash(), /* prefersHash= */ true);
    }
    return new Join(readToItsEnd(join.left()), right, join.isOuter());
  }

  /**
   * Splits a filter: first come the conditions that can travel, then the others, and then a filter
   * of its own for each condition with a correlated subquery.
   */
  private Node filter(List<Scalar> conditions, Node below) {
    List<Scalar> plain = conditions.stream().filter(each -> !Scalars.isCorrelated(each)).toList();
    Map<Boolean, List<Scalar>> byTravel =
        plain.stream()
            .collect(
                Collectors.partitioningBy(each ->
                    below instanceof Remote remote
                        && canTake(remote.input(), new Filter(below, List.of(each)))));
    Node node = below;
    for (List<Scalar> some :
        List.of(requireNonNull(byTravel.get(true)), requireNonNull(byTravel.get(false)))) {
      node = some.isEmpty() ? node : add(new Filter(node, some));
    }
    for (Scalar condition : conditions) {
      node = Scalars.isCorrelated(condition) ? add(new Filter(node, List.of(condition))) : node;
    }
    return node;
  }

  /** Adds a node to the chain below it, or else ends that chain. */
  private Node add(Node node) {
    Node below = node.inputs().get(0);
    return below instanceof Remote remote && canTake(remote.input(), node)
        ? remote.withInput(node.withFirstInput(remote.input()))
        : node.withFirstInput(end(below));
  }

  /** Takes nodes off the top of a chain if they would not make its output smaller. */
  private Node end(Node node) {
    if (!(node instanceof Remote remote)) {
      return node;
    }
    Node top = remote.input();
    if (top instanceof Limit limit) {
      return withLimit(limit, end(remote.withInput(limit.input())));
    } else if (top instanceof Project || (top instanceof Join join && !isWorthIt(join))) {
      return top.withFirstInput(end(remote.withInput(top.inputs().get(0))));
    }
    return isPlainLookup(top) ? top : remote;
  }

  /**
   * Puts a limit above a node. It moves the limit into the chain if only projections lie between
   * them, so that the partitions know when to stop.
   */
  private static Node withLimit(Limit limit, Node below) {
    if (below instanceof Project project) {
      return project.withInput(withLimit(limit, project.input()));
    }
    return below instanceof Remote remote
        ? remote.withInput(limit.withInput(remote.input()))
        : limit.withInput(below);
  }

  /**
   * Whether a join at the top of a chain gains by travelling: its partners are in the same
   * partition, or it drops more than half of the rows. The estimate for the right side is the
   * number of partners of one row, so below 0.5 most rows have none.
   */
  private boolean isWorthIt(Join join) {
    return (join.right() instanceof KeyLookup lookup
            && Colocation.of(join.left()).holdsFor(lookup, context.store()))
        || estimates.rows(join.right()) < 0.5;
  }

  /**
   * Whether a chain only reads by a key. An ordinary scan then does the same with less delay. The
   * chain must be a scan by an index, with at most a filter above it. If that filter has no more
   * conditions than the scan has values to look up, it is taken to repeat the lookup, and to drop
   * no rows.
   */
  private static boolean isPlainLookup(Node top) {
    Node bottom = top instanceof Filter filter ? filter.input() : top;
    return bottom instanceof TableScan scan
        && !scan.isWhole()
        && top.scalars().size() <= scan.scalars().size();
  }

  /**
   * Whether a chain can take the node above it. It takes nothing after a {@link Reduction}: an
   * aggregate, top N, {@code DISTINCT} or limit, whose partial outputs the gateway must merge
   * first.
   *
   * <p>A join needs a right side that can run at the partitions, and a chain to which residency
   * allows sending other rows. Any other node must work on each row alone, or be such a reduction,
   * and the partitions must be able to evaluate its expressions.
   */
  private boolean canTake(Node chain, Node node) {
    if (Reduction.of(chain).isPresent()) {
      return false;
    }
    Chain taker = new Chain(chain);
    if (node instanceof Join join) {
      return !taker.isDistant && taker.canRun(join.right());
    }
    boolean isFit =
        node instanceof Filter
            || node instanceof Project
            || node instanceof Distinct
            || (node instanceof Aggregate aggregate && aggregate.isMergeable(context))
            || (node instanceof Sort sort && sort.top().isPresent())
            || (node instanceof Limit && node.scalars().stream().allMatch(Scalars::isFixed));
    return isFit && taker.canEvaluate(node);
  }

  /** A chain that is about to take a node. */
  private final class Chain {
    private final Node top;

    /** Whether residency forbids sending values from other rows to the chain's table. */
    private final boolean isDistant;

    /** The slots that get their values at the partition. */
    private final Set<ValueSlot> filled = new HashSet<>();

    Chain(Node top) {
      this.top = top;
      this.isDistant = indexes.isDistant(Remote.source(top).table());
      top.allNodes().forEach(node -> filled.addAll(node.outputs()));
    }

    /** Whether a node can run at the partition for each row of the chain. */
    boolean canRun(Node node) {
      return canRun(node, /* canSendKeys= */ true);
    }

    /**
     * Like {@code canRun(Node)}. It adds the node's outputs to {@code filled}.
     *
     * <p>A lookup can run if its partners are in the same partition as the chain's row. Otherwise
     * it must become a broadcast, which has to be cheaper than the lookups, and must not read
     * further homes.
     *
     * <p>A hash table is not broadcast in three cases: it has no keys and more than {@code
     * CROSS_ROWS_MAX} rows; it is too large for a message; or it has more than {@code FEW_ROWS}
     * rows, while the chain has so few that sending the chain's keys is better.
     *
     * @param canSendKeys whether a hash join could filter its scan by the chain's keys instead of a
     *     broadcast. That is false for the hash table that replaces a lookup
     */
    private boolean canRun(Node node, boolean canSendKeys) {
      // The right side of a join is a KeyLookup, which finds each row's partners by an index, or a
      // Probe, which finds them in a hash table.
      if (node instanceof KeyLookup lookup) {
        if (!Colocation.of(top).holdsFor(lookup, context.store())) {
          return isHashCheaper(lookup)
              && !widensHomes(lookup)
              && canRun(lookup.byHash(), /* canSendKeys= */ false);
        }
      } else if (node instanceof Probe probe) {
        double rows = estimates.rows(probe.input());
        if ((probe.keys().isEmpty() && rows > CROSS_ROWS_MAX)
            || rows > BROADCAST_ROWS_MAX
            || (rows > FEW_ROWS
                && (estimates.rows(top) <= FEW_ROWS || (canSendKeys && sendsKeys(probe))))) {
          return false;
        }
      } else if (!isSmallPerRow(node)
          || !node.inputs().stream().allMatch(input -> canRun(input, canSendKeys))) {
        return false;
      }
      filled.addAll(node.outputs());
      return canEvaluate(node);
    }

    /**
     * Whether scanning the lookup's table once into a hash table costs less than one lookup for
     * each row of the chain.
     */
    private boolean isHashCheaper(KeyLookup lookup) {
      TableScan scan = lookup.scan();
      double rows = estimates.rows(scan);
      if (rows <= FEW_ROWS) {
        return true;
      }
      // The lookups fetch one key and its partners for each row of the chain. The hash table scans
      // all rows, and takes the share of them that meets the conditions on this table alone.
      double share =
          estimates.selectivity(JoinConditions.of(lookup.conditions(), scan.outputs()).local());
      double partners = rows / Math.min(rows, estimates.combinations(lookup.keyColumns()));
      return estimates.rows(top) * (Costs.KEY + partners * KeyLookup.rowCost(lookup.path()))
          > rows * (Costs.BATCH_ROW + share * Costs.HASHED_ROW);
    }

    /**
     * Whether the chain's rows are few enough for a <b>key filter</b>, even if they are twice as
     * many as estimated. The join then stays at the gateway, and sends the chain's keys to the
     * other side's scan, which returns only their partners.
     */
    private boolean sendsKeys(Probe probe) {
      return estimates.rows(top) <= new KeyFilters(indexes, estimates).outerRowsMax(probe) / 2.0;
    }

    /** Whether a broadcast would read all homes for a chain that reads only some. */
    private boolean widensHomes(KeyLookup lookup) {
      return Scans.first(lookup.byHash()).filter(TableScan::readsAllRowHomes).isPresent()
          && !Remote.source(top).readsAllRowHomes();
    }

    /** Whether a node needs little memory for each row of the chain. Partitions can't spill. */
    private boolean isSmallPerRow(Node node) {
      return node instanceof Filter
          || node instanceof Project
          || node instanceof Join
          || node instanceof Limit
          || node instanceof Values
          || node instanceof ReadAhead
          || (node instanceof Aggregate aggregate
              && aggregate.keys().isEmpty()
              && aggregate.isMergeable(context))
          || (node instanceof Sort sort && sort.top().isPresent());
    }

    boolean canEvaluate(Node node) {
      return node.scalars().stream().allMatch(this::canEvaluate)
          && (!(node instanceof Aggregate aggregate)
              || aggregate.calls().stream().allMatch(call -> Portable.is(call.call().routine())));
    }

    /**
     * Whether a scalar can be part of the chain. {@code Portable} says which types, functions and
     * kinds of scalars another node understands. If the chain's table is distant, a value from the
     * gateway must not come from any row, and no subquery may travel.
     */
    private boolean canEvaluate(Scalar scalar) {
      // The gateway computes a value that depends on no row of the chain, and sends the result.
      if (Portable.isFolded(scalar, filled)) {
        return Portable.is(scalar.type()) && (!isDistant || IndexChoice.isFreeOfRows(scalar));
      } else if (scalar instanceof Scalar.Let let) {
        filled.add(let.slot());
      } else if (scalar instanceof Subquery subquery && (isDistant || !canRun(subquery.plan()))) {
        return false;
      }
      return Portable.isByItself(scalar) && scalar.operands().stream().allMatch(this::canEvaluate);
    }
  }
}
