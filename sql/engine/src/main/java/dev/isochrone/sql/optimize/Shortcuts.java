package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Extremes;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.FirstRows;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.JoinConditions;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Gives {@code ORDER BY ... LIMIT}, {@code min} and {@code max} a {@link Shortcut}. That is a node
 * with two plans. It first tries the <b>ordered</b> plan, which reads a few rows in the order of an
 * index. If that fails or reads too much, it runs the ordinary plan. The ordered plan is a copy of
 * the ordinary one, whose first scan follows an index.
 *
 * <p>In these plans, a join opens its right side for each row of its left side, the <b>outer
 * row</b>. A {@code Probe} is the right side of a hash join. A slot holds one column of the current
 * row. A scan is <b>confined</b> if it reads only some homes of its table.
 */
record Shortcuts(IndexChoice indexes, Estimates estimates, Restrictions restrictions) {
  /** Each shortcut doubles its part of a plan, and shortcuts can nest. */
  private static final int NODES_MAX = 200;

  /**
   * Adds a shortcut to the sort below a planned limit. The limit and the offset must be fixed for
   * the whole execution. It first tries to read the plan in the sort's order as it is. If that is
   * not possible, it plans the joins again from another first table, and tries that plan. The
   * ordinary plan of the shortcut is the original sort in both cases.
   *
   * @param replan plans the limit again, with joins that begin at the table of a column
   */
  Node of(Limit limit, Function<ValueSlot, Optional<Node>> replan) {
    Sort sort = sortBelow(limit).orElse(null);
    if (sort == null || !limit.scalars().stream().allMatch(Scalars::isFixed) || !mayGain(sort)) {
      return limit;
    }
    return ordered(sort.input(), sort.keys(), /* skipsNulls= */ false)
        .or(() ->
            joinedColumn(sort)
                .or(() -> columnBeforeBranch(sort.input()))
                .flatMap(replan)
                .flatMap(Shortcuts::sortBelow)
                .flatMap(other -> ordered(other.input(), sort.keys(), /* skipsNulls= */ false)))
        .map(input -> replaceSort(limit, new FirstRows(input, sort.keys(), limit.bounds(), sort)))
        .orElse(limit);
  }

  /**
   * Adds a shortcut to an aggregate without {@code GROUP BY}, if all its calls are {@code min} or
   * {@code max}, and each has an index. Each call gets an ordered plan of its own, whose first row
   * has the result. An aggregate that is only one phase of several reads or gives partial states,
   * and gets no shortcut.
   */
  Node of(Aggregate aggregate, Function<ValueSlot, Optional<Node>> replan) {
    if (!aggregate.keys().isEmpty()
        || aggregate.calls().isEmpty()
        || aggregate.readsStates()
        || aggregate.givesStates()
        || !aggregate.calls().stream().allMatch(Shortcuts::isExtreme)
        || !mayGain(aggregate)) {
      return aggregate;
    }
    Node input =
        columnBeforeBranch(aggregate.input()).flatMap(replan).orElse(aggregate).inputs().get(0);
    List<Node> plans = new ArrayList<>();
    List<Scalar> values = new ArrayList<>();
    for (AggregateCall each : aggregate.calls()) {
      boolean isMax = each.call().routine().name().equals("max");
      Scalar value = each.call().operands().get(0);
      values.add(value);
      ordered(input, List.of(new SortKey(value, isMax, isMax)), /* skipsNulls= */ true)
          .ifPresent(plans::add);
    }
    return plans.size() == values.size() ? new Extremes(plans, values, aggregate) : aggregate;
  }

  private static boolean isExtreme(AggregateCall each) {
    return Set.of("min", "max").contains(each.call().routine().name())
        && each.filter().equals(Scalar.Constant.TRUE);
  }

  /**
   * Whether a plan may read many rows, and can run twice without an effect. Its first scan must not
   * look up whole keys of a unique index, since that reads few rows anyway. The plan must be small
   * enough to be doubled, take no locks, and call no volatile function.
   */
  private static boolean mayGain(Node plan) {
    return Scans.first(plan)
            .filter(scan ->
                scan.path().filter(path -> path.isWhole() && path.index().isUnique()).isEmpty())
            .isPresent()
        && plan.allNodes().count() <= NODES_MAX
        && plan.allNodes().noneMatch(Lock.class::isInstance)
        && !plan.isVolatile();
  }

  private static Optional<Sort> sortBelow(Node node) {
    Node input = node.inputs().get(0);
    if (input instanceof Lock || input instanceof Project || input instanceof Filter) {
      return sortBelow(input);
    }
    return input instanceof Sort sort ? Optional.of(sort) : Optional.empty();
  }

  private static Node replaceSort(Node node, Node other) {
    return node instanceof Sort
        ? other
        : node.withFirstInput(replaceSort(node.inputs().get(0), other));
  }

  /**
   * A column of the first sort key, at whose table the joins could begin instead. Empty if the plan
   * begins with that table already, or if only the join confines that table to some homes. As the
   * first table it would lose that confinement, and ask all homes.
   *
   * <p>So the table qualifies in any of these cases:
   *
   * <ul>
   *   <li>Some scan of the plan asks all homes of a table with homes by row anyway.
   *   <li>The scan's own conditions, or the rest of the statement, name its homes.
   *   <li>The table is global, and all scans of tables with homes by row know their homes from the
   *       statement.
   *   <li>The scan is not confined, and so has nothing to lose.
   * </ul>
   */
  private static Optional<ValueSlot> joinedColumn(Sort sort) {
    Optional<ValueSlot> column = Scalars.slots(sort.keys().get(0).value()).stream().findFirst();
    for (Node node : sort.allNodes().toList()) {
      if (node instanceof Project project) {
        column = column.flatMap(slot -> Scalars.slots(below(project, slot)).stream().findFirst());
      }
    }
    List<TableScan> scans = Scans.of(sort).all();
    boolean asksAllHomes = scans.stream().anyMatch(TableScan::readsAllRowHomes);
    return column.filter(slot ->
        scans.stream()
            .skip(1)
            .anyMatch(scan ->
                scan.outputs().contains(slot)
                    && (asksAllHomes
                        || scan.homeValues().isPresent()
                        || scan.hasKnownRowHomes()
                        || (scan.table().isGlobal()
                            && scans.stream().noneMatch(Shortcuts::searchesHomes))
                        || !scan.isConfined())));
  }

  /**
   * A column of the plan's first table, if its rows are joined with a branch: a hash table of
   * several joined tables. A branch is read in full before the first result, which defeats a
   * shortcut. Planning again from this column removes it, because a plan that must begin at a given
   * table has no branches.
   */
  private static Optional<ValueSlot> columnBeforeBranch(Node node) {
    if (node instanceof Join join
        && !join.isOuter()
        && belowFilters(join.right()) instanceof Probe probe
        && belowFilters(probe.input()) instanceof Join branch
        && !branch.isOuter()) {
      return Scans.first(join).map(scan -> scan.outputs().get(0));
    }
    return node instanceof Join || node instanceof Filter || node instanceof Project
        ? columnBeforeBranch(node.inputs().get(0))
        : Optional.empty();
  }

  private static Node belowFilters(Node node) {
    return node instanceof Filter filter ? belowFilters(filter.input()) : node;
  }

  private static boolean searchesHomes(TableScan scan) {
    return scan.table().isByRow() && !scan.hasKnownRowHomes();
  }

  private static Scalar below(Project project, Scalar value) {
    return Scalars.replace(value, Planner.pair(project.outputs(), project.scalars()));
  }

  /**
   * A copy of a plan that returns its rows ordered by at least the first key. Empty if no index
   * gives that order, or a join would first have to build a hash table.
   *
   * <p>The method descends to the scan that determines the order. Below a projection, it replaces
   * the keys by the expressions that compute them, unless these grow too large. A join keeps the
   * order of its left side. But the left side of an inner join may be a gate, which gives at most
   * one row, and then the right side determines the order.
   *
   * @param skipsNulls whether it drops the rows in which that key is null
   */
  private Optional<Node> ordered(Node node, List<SortKey> keys, boolean skipsNulls) {
    if (node instanceof Project project) {
      List<SortKey> moved =
          keys.stream().map(key -> key.with(below(project, key.value()))).toList();
      return moved.stream().allMatch(key -> Scalars.isWithin(key.value(), Planner.PARTS_MAX))
          ? ordered(project.input(), moved, skipsNulls).map(project::withInput)
          : Optional.empty();
    } else if (node instanceof Join join && !join.isOuter() && isGate(join.left())) {
      return ordered(join.right(), keys, skipsNulls)
          .map(right -> join.withInputs(List.of(join.left(), right)));
    } else if (node instanceof Join join) {
      return hashes(join.right())
          ? Optional.empty()
          : ordered(join.left(), keys, skipsNulls).map(join::withFirstInput);
    } else if (node instanceof KeyLookup lookup) {
      return scan(lookup.scan(), lookup.conditions(), keys, skipsNulls)
          .filter(any -> isWorthARequest(estimates.rows(lookup), lookup.scan()));
    }
    // Collect the conditions down to a scan. A probe without keys reads its input once, and gives
    // all those rows to each outer row. The ordered read makes a request for each outer row
    // instead, so it replaces a probe only if that is worth the requests.
    List<Scalar> conditions = new ArrayList<>();
    Node bottom = node;
    while (bottom instanceof Filter || (bottom instanceof Probe probe && probe.keys().isEmpty())) {
      conditions.addAll(0, bottom.scalars());
      bottom = bottom.inputs().get(0);
    }
    if (bottom instanceof TableScan scan) {
      return scan(scan, conditions, keys, skipsNulls)
          .filter(any -> !hashes(node) || isWorthARequest(estimates.rows(scan), scan));
    }
    // A filter over something other than a scan stays, unless it has an equality with the outer
    // row. No index below it would seek by that equality, so each outer row would pass the same
    // rows.
    return (node instanceof Filter filter
            && JoinConditions.of(filter.scalars(), filter.outputs()).keys().isEmpty())
        ? ordered(filter.input(), keys, skipsNulls).map(filter::withInput)
        : Optional.empty();
  }

  /** Whether a request for each outer row beats passing so many rows that were read in bulk. */
  private boolean isWorthARequest(double rows, TableScan scan) {
    return rows * Costs.ROW >= estimates.requestCost(scan);
  }

  /** Whether a node only tests the conditions that read no row. */
  private static boolean isGate(Node node) {
    return node instanceof Filter filter && filter.input().equals(Values.oneRow());
  }

  /** Whether a node builds a hash table, which reads all its rows however few are asked for. */
  private static boolean hashes(Node node) {
    return node instanceof Probe
        || (!(node instanceof KeyLookup || node instanceof Shortcut)
            && node.inputs().stream().anyMatch(Shortcuts::hashes));
  }

  /**
   * An ordered read of a table, with its filter. If the scan runs for each outer row, the index
   * must seek by that row, and use all equalities of the join. Otherwise it would pass the same
   * rows again and again.
   *
   * <p>The two filters test this. First, either the conditions read only the scan's own slots, so
   * there is no outer row, or the index's values are not fixed for the whole execution. Second, the
   * read uses each value of the outer row that an equality compares with.
   */
  private Optional<Node> scan(
      TableScan scan, List<Scalar> conditions, List<SortKey> keys, boolean skipsNulls) {
    List<Scalar> all =
        skipsNulls
            ? Cursors.concat(conditions, List.of(Form.IS_NOT_NULL.test(keys.get(0).value())))
            : conditions;
    return IndexOrder.best(scan, indexes.paths(scan, all), keys)
        .filter(found -> scan.outputs().containsAll(Scalars.slots(all)) || !found.path().isFixed())
        .filter(
            found -> found.scalars().containsAll(JoinConditions.of(all, scan.outputs()).values()))
        .map(found -> restrictions.filter(found, all));
  }
}
