package dev.isochrone.sql.optimize;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.Alternatives;
import dev.isochrone.sql.operator.CatalogScan;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Fallback;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.FullJoin;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.JoinConditions;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Union;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns a query as it was written into the plan that runs. The steps are: find the homes of its
 * scans ({@link HomeInference}), arrange its nodes, choose what runs at the partitions ({@link
 * PushDown}), and drop unread values ({@link Pruning}).
 *
 * <p>This class does the arranging. It orders joins, and moves each condition down to the first
 * node that can test it. There the condition becomes a lookup in an index, the key of a hash table
 * (a {@code Probe}), or a filter.
 *
 * <p>A <b>slot</b> here is the place of one value in the current row, and is unrelated to the slots
 * of partitions. A node is <b>repeated</b> if it runs for each row of another node. It reads that
 * row from its <b>outer slots</b>. A condition of a join is simply one that reads outer slots, so
 * joins and correlated subqueries are planned alike.
 */
public final class Planner {
  /**
   * If this setting is off, queries run as they were written, unless they have policies or
   * partitioned tables.
   */
  public static final String REWRITE = "isochrone.rewrite";

  /** A condition moves through a projection only while it has at most this many subexpressions. */
  static final int PARTS_MAX = 256;

  private final Context context;
  private final IndexChoice indexes;
  private final Estimates estimates;
  private final HomeInference homes;

  /**
   * The policies of row security for the statement's scans. A condition is "harmless" to them if it
   * can neither fail nor have an effect.
   */
  private final Restrictions restrictions;

  /** If present, joins begin with the table of this column, so that they keep its order. */
  private final Optional<ValueSlot> leading;

  /**
   * Creates a planner for one statement.
   *
   * @param distantTables the OIDs of the tables to which values from rows are never sent, because
   *     they could leave their residency domain
   */
  public Planner(Set<Integer> distantTables, Context context) {
    this(
        context,
        new IndexChoice(distantTables, context),
        new Estimates(context),
        new HomeInference(context, new Restrictions()),
        Optional.empty());
  }

  private Planner(
      Context context,
      IndexChoice indexes,
      Estimates estimates,
      HomeInference homes,
      Optional<ValueSlot> leading) {
    this.restrictions = homes.restrictions();
    this.context = context;
    this.indexes = indexes;
    this.estimates = estimates;
    this.homes = homes;
    this.leading = leading;
  }

  public Restrictions restrictions() {
    return restrictions;
  }

  /** Plans a query or subquery. */
  public Node plan(Node node) {
    return plan(node, UnaryOperator.identity(), UnaryOperator.identity());
  }

  /** Plans a query whose caller sees the order of its rows. */
  public Node planListing(Node node) {
    return node.outerSlots().isEmpty()
        ? plan(node, UnaryOperator.identity(), new SmallScans(context)::of)
        : plan(node);
  }

  /** Plans a query of which it only matters whether it has a row. */
  public Node planPresence(Node node) {
    return plan(node, Unnesting::forPresence, UnaryOperator.identity());
  }

  private Node plan(
      Node node, UnaryOperator<Node> beforePushDown, UnaryOperator<Node> afterPushDown) {
    if (restrictions.isEmpty()
        && context.setting(REWRITE).equals(Optional.of("off"))
        && Scans.of(node).all().stream().noneMatch(scan -> scan.table().isPartitioned())) {
      return node;
    }
    homes.add(node);
    return new Pruning(new KeyFilters(indexes, estimates)::outerRowsMax)
        .of(
            afterPushDown.apply(
                new PushDown(context, indexes, estimates).of(beforePushDown.apply(arrange(node)))));
  }

  private Node arrange(Node node) {
    return plan(node, List.of(), /* isRepeated= */ !node.outerSlots().isEmpty());
  }

  /**
   * Plans the rows of a node that meet conditions.
   *
   * @param isRepeated whether it runs for each row of another node
   */
  private Node plan(Node node, List<Scalar> conditions, boolean isRepeated) {
    context.checkCancelled();
    if (node instanceof Filter filter) {
      return filter(filter, conditions, isRepeated);
    } else if (node instanceof Join join) {
      // An outer join becomes an inner one if a condition rejects its rows without a partner.
      return join.isOuter() && !rejectNulls(conditions, join.right().outputs())
          ? outerJoin(join, conditions, isRepeated)
          : innerJoin(join, conditions, isRepeated);
    } else if (node instanceof Project project && !project.isVolatile()) {
      return project(project, conditions, isRepeated);
    } else if (node instanceof CommonTable.Use use && use.table().canInline()) {
      Node inner = use.table().plan();
      return plan(
          new Project(inner, use.outputs(), List.copyOf(inner.outputs())), conditions, isRepeated);
    } else if (node instanceof TableScan scan) {
      return scan.table().isPartitioned()
          ? PartitionScans.of(scan, conditions, each -> scan(each, conditions, isRepeated))
          : scan(scan, conditions, isRepeated);
    } else if (node instanceof CatalogScan scan) {
      return leaf(CatalogLookups.apply(scan, conditions), conditions, isRepeated);
    }
    // Any other node: narrow moves some conditions from `rest` to its inputs, and the others filter
    // its result. A LIMIT, min or max may also get a second plan, which reads a few rows in the
    // order of an index.
    List<Scalar> rest = new ArrayList<>(conditions);
    Node planned = Unnesting.aggregate(planInputs(narrow(node, rest)), context);
    if (planned instanceof Limit limit) {
      planned =
          new Shortcuts(indexes, estimates, restrictions).of(limit, column -> replan(node, column));
    } else if (planned instanceof Aggregate aggregate) {
      planned =
          new Shortcuts(indexes, estimates, restrictions)
              .of(aggregate, column -> replan(node, column));
    }
    return leaf(planned, rest, isRepeated);
  }

  /**
   * Plans the inputs of a node again, with joins that begin at the table of a column. Empty within
   * such a second planning, because each level would double the work.
   */
  private Optional<Node> replan(Node node, ValueSlot column) {
    return leading.isPresent()
        ? Optional.empty()
        : Optional.of(
            new Planner(context, indexes, estimates, homes, Optional.of(column)).planInputs(node));
  }

  /**
   * Like {@link #scanWithoutBranches}, for a table with policies of row security. The policies are
   * tested before any condition that could reveal a hidden row, as {@code 1 / salary > 0} could by
   * its error. There are three cases:
   *
   * <ul>
   *   <li>The scan is not repeated, or its index depends on the outer row in a way that a {@code
   *       KeyLookup} can't run. It is simply filtered.
   *   <li>It is repeated, and reads the same rows for each outer row. Those that pass the policies
   *       and the conditions on this table alone go into a hash table.
   *   <li>It can look up the partners of each outer row. The {@code KeyLookup} tests only the
   *       harmless conditions and the policies, and may switch to that hash table. A filter above
   *       it tests the other conditions.
   * </ul>
   */
  private Node restricted(TableScan scan, List<Scalar> conditions, boolean isRepeated) {
    List<Scalar> all = Cursors.concat(conditions, restrictions.of(scan));
    TableScan chosen = isRepeated ? forEachRow(scan, all) : indexes.apply(scan, all);
    boolean isLookup = isRepeated && KeyLookup.canRun(chosen);
    if (!isRepeated || (!isLookup && !chosen.outerSlots().isEmpty())) {
      return restrictions.filter(chosen, all);
    }
    List<Scalar> joining = new ArrayList<>(all);
    List<Scalar> local = take(joining, each -> scan.outputs().containsAll(Scalars.slots(each)));
    Node byHash =
        leaf(
            restrictions.filter(indexes.apply(scan, local), local),
            joining,
            /* isRepeated= */ true);
    return isLookup
        ? Filter.of(
            new KeyLookup(chosen, restrictions.early(scan, all), byHash),
            conditions.stream().filter(each -> !Restrictions.isHarmless(each)).toList())
        : byHash;
  }

  private Node scan(TableScan scan, List<Scalar> conditions, boolean isRepeated) {
    // A join by OR gets a plan for each branch only if it has no other equality and no subquery.
    // Otherwise its filter hashes by the branches at run time, once it has rejected many rows.
    boolean canBranch =
        isRepeated
            && JoinConditions.of(conditions, scan.outputs()).keys().isEmpty()
            && conditions.stream().noneMatch(Scalars::hasSubquery);
    List<List<Scalar>> branches =
        canBranch ? JoinConditions.branches(conditions, scan.outputs()) : List.of();
    return branches.isEmpty()
        ? scanWithoutBranches(scan, conditions, isRepeated)
        : new Alternatives(branches.stream().map(each -> branch(scan, each, conditions)).toList());
  }

  /**
   * Plans one branch of an {@code OR}. Conditions on the outer row alone are tested first. The
   * search computes its keys before it tests the other conditions, and so may raise an error that
   * they would have prevented. So if a condition of the branch can fail, a {@link Fallback} adds a
   * plan with the conditions as written, which takes over after such an error.
   */
  private Node branch(TableScan scan, List<Scalar> ofBranch, List<Scalar> asWritten) {
    List<Scalar> rest = new ArrayList<>(ofBranch);
    List<Scalar> ofOuter = take(rest, each -> !Scalars.readsAny(each, scan.outputs()));
    Node search = after(ofOuter, scanWithoutBranches(scan, rest, /* isRepeated= */ true));
    if (ofBranch.stream().allMatch(Restrictions::isHarmless)) {
      return search;
    }
    Node loop = scanWithoutBranches(scan, asWritten, /* isRepeated= */ true);
    return new Fallback(search, new Filter(loop, ofBranch));
  }

  /** Opens a node only if some conditions hold, which read none of its slots. */
  private static Node after(List<Scalar> conditions, Node node) {
    return conditions.isEmpty()
        ? node
        : new Join(Filter.of(Values.oneRow(), conditions), node, /* isOuter= */ false);
  }

  /**
   * Plans a scan with the best index for its conditions. A repeated scan that can find its rows by
   * key gets two ways: a {@code KeyLookup} looks up the partners of each outer row, and switches to
   * a hash table once its lookups have cost as much as reading the whole table.
   */
  private Node scanWithoutBranches(TableScan scan, List<Scalar> conditions, boolean isRepeated) {
    if (!restrictions.of(scan).isEmpty()) {
      return restricted(scan, conditions, isRepeated);
    }
    TableScan chosen = isRepeated ? forEachRow(scan, conditions) : indexes.apply(scan, conditions);
    if (!isRepeated || !KeyLookup.canRun(chosen)) {
      return leaf(chosen, conditions, isRepeated);
    }
    List<Scalar> local =
        conditions.stream()
            .filter(condition -> scan.outputs().containsAll(Scalars.slots(condition)))
            .toList();
    return new KeyLookup(
        chosen, conditions, leaf(indexes.apply(scan, local), conditions, /* isRepeated= */ true));
  }

  /**
   * Chooses the index for a scan that runs for each outer row. A range with one end at the outer
   * row, such as {@code b.time > a.time}, has about half of the rows. So if the chosen index uses
   * such a range and leaves an equality of the join unused, it chooses again without the range. A
   * range with both ends at the outer row is kept.
   */
  private TableScan forEachRow(TableScan scan, List<Scalar> conditions) {
    TableScan chosen = indexes.apply(scan, conditions);
    JoinConditions divided = JoinConditions.of(conditions, scan.outputs());
    List<Scalar> used = chosen.scalars();
    // The comparisons with the outer row, other than equalities, that the chosen index uses.
    List<Scalar> ends =
        divided.rest().stream()
            .filter(condition ->
                Comparison.of(condition, scan.outputs())
                    .filter(found -> !found.symbol().equals("=") && used.contains(found.other()))
                    .isPresent())
            .toList();
    if (ends.size() != 1 || used.containsAll(divided.values())) {
      return chosen;
    }
    return forEachRow(scan, conditions.stream().filter(each -> !ends.contains(each)).toList());
  }

  /**
   * Plans a filter. Conditions that read no row, such as {@code 1 = 0}, are tested once, before any
   * row is read. Volatile conditions stay on top, and all others move down.
   */
  private Node filter(Filter filter, List<Scalar> conditions, boolean isRepeated) {
    List<Scalar> all = new ArrayList<>(Simplifier.conditions(filter.scalars()));
    all.addAll(conditions);
    all.replaceAll(condition -> Unnesting.membership(condition, filter.input(), estimates));
    List<Scalar> first = take(all, Scalars::isFixed);
    List<Scalar> last = take(all, Scalar::isVolatile);
    return after(first, Filter.of(plan(filter.input(), all, isRepeated), last));
  }

  /**
   * Removes from {@code conditions} those that can be tested before a node, and puts them on its
   * inputs. These are the conditions without subqueries that read only values which the node passes
   * on unchanged, such as the keys of a {@code GROUP BY}.
   */
  private static Node narrow(Node node, List<Scalar> conditions) {
    return switch (node) {
      case Aggregate aggregate when !aggregate.keys().isEmpty() ->
          narrow(aggregate, aggregate.keys(), conditions);
      case Distinct distinct -> narrow(distinct, distinct.scalars(), conditions);
      case Sort sort -> narrow(sort, sort.outputs(), conditions);
      case Project project -> { // Its functions must not run for the other rows.
        Map<ValueSlot, Scalar> passed =
            Maps.filterValues(
                pair(project.outputs(), project.scalars()), ValueSlot.class::isInstance);
        List<Scalar> moved =
            take(conditions, each -> isPlainOver(List.copyOf(passed.keySet()), each));
        yield project.withInput(
            Filter.of(
                project.input(),
                moved.stream().map(each -> Scalars.replace(each, passed)).toList()));
      }
      case Union union -> {
        List<Scalar> moved = take(conditions, condition -> isPlainOver(union.outputs(), condition));
        List<Node> parts = new ArrayList<>();
        for (Node part : union.inputs()) {
          Map<ValueSlot, Scalar> renamed = pair(union.outputs(), part.outputs());
          parts.add(
              Filter.of(part, moved.stream().map(each -> Scalars.replace(each, renamed)).toList()));
        }
        yield union.withInputs(parts);
      }
      default -> node;
    };
  }

  private static Node narrow(Stage stage, List<? extends Scalar> columns, List<Scalar> conditions) {
    return stage.withInput(
        Filter.of(stage.input(), take(conditions, condition -> isPlainOver(columns, condition))));
  }

  private static boolean isPlainOver(List<? extends Scalar> slots, Scalar condition) {
    return slots.containsAll(Scalars.slots(condition)) && !Scalars.hasSubquery(condition);
  }

  static Map<ValueSlot, Scalar> pair(List<ValueSlot> slots, List<? extends Scalar> values) {
    Map<ValueSlot, Scalar> pairs = new HashMap<>();
    for (int i = 0; i < slots.size(); i++) {
      pairs.put(slots.get(i), values.get(i));
    }
    return pairs;
  }

  /** Plans below a node that no condition can pass. */
  private Node planInputs(Node node) {
    if (node instanceof CommonTable.Use use) {
      use.table().planOnce(this::plan);
      return node;
    } else if (node instanceof FullJoin join) {
      JoinConditions divided = JoinConditions.of(join.scalars(), join.right().outputs());
      Probe right = new Probe(arrange(join.right().input()), divided.keys(), divided.values());
      return new FullJoin(arrange(join.left()), right, join.scalars(), join.position());
    } else if (node instanceof Lock lock) {
      return lock.withInput(arrange(lock.input()));
    }
    // A correlated node runs all its inputs for each outer row, even an input that reads no outer
    // slot itself. Planned as repeated, such an input keeps its rows in a hash table.
    boolean isCorrelated = node.inputs().size() > 1 && !node.outerSlots().isEmpty();
    return node.withInputs(
        node.inputs().stream()
            .map(input ->
                isCorrelated ? plan(input, List.of(), /* isRepeated= */ true) : arrange(input))
            .toList());
  }

  /**
   * Filters a node. A repeated node that reads no outer slot would give the same rows for each
   * outer row. So these rows are kept in a hash table, whose keys come from the equalities among
   * the conditions.
   */
  private static Node leaf(Node node, List<Scalar> conditions, boolean isRepeated) {
    if (!isRepeated || !node.outerSlots().isEmpty()) {
      return Filter.of(node, conditions);
    }
    JoinConditions divided = JoinConditions.of(conditions, node.outputs());
    return Filter.of(
        new Probe(Filter.of(node, divided.local()), divided.keys(), divided.values()),
        divided.rest());
  }

  /**
   * Moves conditions below a projection, by replacing its outputs with their expressions. A
   * condition stays above if it would grow too large, or if a subquery in it reads an output.
   */
  private Node project(Project project, List<Scalar> conditions, boolean isRepeated) {
    Map<ValueSlot, Scalar> definitions = pair(project.outputs(), project.scalars());
    List<Scalar> below = new ArrayList<>();
    List<Scalar> above = new ArrayList<>();
    for (Scalar condition : conditions) {
      Scalar moved = Scalars.replace(condition, definitions);
      boolean isSmall =
          Scalars.isWithin(moved, Math.max(PARTS_MAX, Scalars.parts(condition).count()));
      if (isSmall && !Scalars.readsAny(moved, definitions.keySet())) {
        below.add(moved);
      } else {
        above.add(condition);
      }
    }
    List<Scalar> values = project.scalars().stream().map(Simplifier::value).toList();
    return Filter.of(
        new Project(plan(project.input(), below, isRepeated), project.outputs(), values), above);
  }

  /** Whether a condition fails if these slots are all null, which makes an outer join inner. */
  private static boolean rejectNulls(List<Scalar> conditions, List<ValueSlot> slots) {
    return conditions.stream()
        .flatMap(condition -> Comparison.of(condition, slots).stream())
        .anyMatch(found -> slots.stream().anyMatch(found::isOf));
  }

  /**
   * Plans a left outer join. The conditions of its {@code ON} clause are already part of its right
   * side. A further condition that reads the right side stays above the join, because it must also
   * see the nulls of the rows without a partner. The others move into the left side.
   */
  private Node outerJoin(Join join, List<Scalar> conditions, boolean isRepeated) {
    Set<ValueSlot> nullable = Set.copyOf(join.right().outputs());
    List<Scalar> above = new ArrayList<>(conditions);
    List<Scalar> left = take(above, condition -> !Scalars.readsAny(condition, nullable));
    return Filter.of(
        new Join(
            plan(join.left(), left, isRepeated),
            plan(join.right(), List.of(), /* isRepeated= */ true),
            /* isOuter= */ true),
        above);
  }

  /**
   * Orders a tree of inner joins. Rules choose the order if the join is repeated, must begin at a
   * certain table, or finds each input by a key. Otherwise costs do, if {@link JoinSearch} can
   * order the inputs.
   */
  private Node innerJoin(Join join, List<Scalar> outerConditions, boolean isRepeated) {
    List<Node> inputs = new ArrayList<>();
    List<Scalar> conditions = new ArrayList<>();
    join.inputs().forEach(input -> flatten(input, inputs, conditions));
    conditions.addAll(outerConditions);
    List<Scalar> last = take(conditions, Scalar::isVolatile);
    List<JoinOrder.Step> byRules =
        leading.isPresent()
            ? new JoinOrder(indexes, context, inputs, conditions).stepsFrom(leading.get())
            : JoinOrder.best(indexes, estimates, context, inputs, conditions);
    if (!isRepeated
        && leading.isEmpty()
        && !byRules.stream().allMatch(JoinOrder.Step::isByKey)
        && JoinSearch.canOrder(inputs, estimates)) {
      return Filter.of(byCost(inputs, conditions), last);
    }
    Node joined = null;
    List<Scalar> above = new ArrayList<>();
    for (JoinOrder.Step step : byRules) {
      List<Scalar> now = new ArrayList<>(step.conditions());
      if (isRepeated && joined != null) {
        List<ValueSlot> own = Cursors.concat(joined.outputs(), step.input().outputs());
        above.addAll(takeOuterEqualities(now, step.input(), own));
      }
      joined = extend(joined, step.input(), now, isRepeated);
    }
    return Filter.of(Filter.of(requireNonNull(joined), above), last);
  }

  /**
   * Removes and returns the equalities with an outer query's rows that don't help to find the rows
   * of this input. They go into a filter above the join, which can hash by them. An equality does
   * not help if the other conditions already find at most one row of this input ({@code isFound}),
   * or if it does not compare a value of this input alone.
   *
   * @param own the slots of the join so far, including this input
   */
  private List<Scalar> takeOuterEqualities(
      List<Scalar> conditions, Node input, List<ValueSlot> own) {
    List<Scalar> inner = conditions.stream().filter(each -> !JoinLink.isKey(each, own)).toList();
    boolean isFound = JoinLink.isOneRow(input, inner, indexes);
    return take(
        conditions,
        each -> JoinLink.isKey(each, own) && (isFound || !JoinLink.isKey(each, input.outputs())));
  }

  /**
   * Joins the inputs in the order that {@link JoinSearch} finds. Conditions with correlated
   * subqueries are costly, so each waits for the step with the fewest rows among those that can
   * test it.
   */
  private Node byCost(List<Node> inputs, List<Scalar> conditions) {
    List<Scalar> early = new ArrayList<>(conditions);
    List<Scalar> costly = take(early, Scalars::isCorrelated);
    inputs.forEach(input -> early.addAll(Simplifier.impliedFor(input.outputs(), conditions)));
    JoinSearch.Order order = new JoinSearch(context, indexes, estimates, inputs, early).best();
    List<JoinOrder.Step> steps =
        new JoinOrder(indexes, context, Lists.transform(order.parts(), JoinGraph.Part::node), early)
            .stepsAsGiven();
    Set<ValueSlot> missing = new HashSet<>();
    inputs.forEach(input -> missing.addAll(input.outputs()));
    Node joined = null;
    for (int i = 0; i < steps.size(); i++) {
      JoinOrder.Step step = steps.get(i);
      joined =
          order.parts().get(i).isBranch()
              ? new Join(
                  requireNonNull(joined),
                  hashed(step.input(), step.conditions()),
                  /* isOuter= */ false)
              : extend(joined, step.input(), step.conditions(), /* isRepeated= */ false);
      step.input().outputs().forEach(missing::remove);
      // If no later step is expected to have fewer rows, this one tests the costly conditions whose
      // inputs are all joined by now. The last step tests all that are left.
      if (order.rows().get(i) <= Collections.min(order.rows().subList(i, steps.size()))) {
        joined =
            Filter.of(joined, take(costly, condition -> !Scalars.readsAny(condition, missing)));
      }
    }
    return requireNonNull(joined);
  }

  /**
   * Plans a branch of {@link JoinGraph} by itself, and puts its rows into a hash table. Such a
   * branch is a group of tables that are worth joining first, and is unrelated to the branches of
   * an {@code OR}.
   */
  private Node hashed(Node branch, List<Scalar> conditions) {
    List<Scalar> joining = new ArrayList<>(conditions);
    List<Scalar> local = take(joining, each -> branch.outputs().containsAll(Scalars.slots(each)));
    return leaf(plan(branch, local, /* isRepeated= */ false), joining, /* isRepeated= */ true);
  }

  private Node extend(
      @Nullable Node joined, Node input, List<Scalar> conditions, boolean isRepeated) {
    Node next = plan(input, conditions, isRepeated || joined != null);
    return joined == null ? next : new Join(joined, next, /* isOuter= */ false);
  }

  private static void flatten(Node node, List<Node> inputs, List<Scalar> conditions) {
    if (node instanceof Filter filter) {
      flatten(filter.input(), inputs, conditions);
      conditions.addAll(Simplifier.conditions(filter.scalars()));
    } else if (node instanceof Join join && !join.isOuter()) {
      join.inputs().forEach(input -> flatten(input, inputs, conditions));
    } else {
      inputs.add(node);
    }
  }

  /** Removes the conditions that pass a test, and returns them. */
  private static List<Scalar> take(List<Scalar> conditions, Predicate<Scalar> test) {
    List<Scalar> taken = new ArrayList<>();
    conditions.removeIf(condition -> test.test(condition) && taken.add(condition));
    return taken;
  }
}
