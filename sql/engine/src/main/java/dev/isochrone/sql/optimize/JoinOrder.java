package dev.isochrone.sql.optimize;

import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.optimize.IndexChoice.Reach;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Environment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Orders the inputs of inner joins greedily by rules, without estimates of their sizes. An input is
 * a plan node, and each of its output columns is a <i>slot</i>. An input or condition <i>needs</i>
 * the slots that it reads, so it can't come before the inputs that fill them.
 *
 * <p>Each step takes an input with the lowest <b>penalty</b>. Penalties are for nested loops and
 * cross products ({@link JoinLink}), for asking all home regions in a join about rows of known
 * homes, and for multiplying rows without need ({@link JoinWidth}). Of these inputs, it takes the
 * one that the rows so far narrow most. Among equals, it prefers the one that the other inputs
 * could narrow least, and then the written order.
 *
 * <p>An instance builds one order, and is then used up.
 */
final class JoinOrder {
  /** How many inputs it tries as the first one. */
  private static final int STARTS_MAX = 8;

  /**
   * An input, and the conditions that can be tested once it is joined.
   *
   * @param isByKey whether these conditions fix a key of the input, or the leading columns of an
   *     index
   */
  record Step(Node input, List<Scalar> conditions, boolean isByKey) {}

  private record Input(Node node, Set<ValueSlot> outputs, Set<ValueSlot> needs) {}

  private record Condition(Scalar scalar, Set<ValueSlot> needs) {}

  private final IndexChoice indexes;
  private final Environment environment;
  private final boolean hasKnownHomes;
  private final List<Input> inputs = new ArrayList<>();
  private final List<Condition> conditions = new ArrayList<>();

  /** The outputs of the inputs that are not joined yet. */
  private final Set<ValueSlot> missing = new HashSet<>();

  private final Set<ValueSlot> joined = new HashSet<>();

  /**
   * Whether the inputs so far certainly have at most one row, so that any input may follow them.
   */
  private boolean isOneRow = true;

  /** The sum of the penalties of the steps so far. */
  private int penalty;

  private JoinWidth width = JoinWidth.UNKNOWN;

  JoinOrder(IndexChoice indexes, Environment environment, List<Node> nodes, List<Scalar> scalars) {
    this.indexes = indexes;
    this.environment = environment;
    this.hasKnownHomes = JoinLink.hasKnownHomes(nodes);
    nodes.forEach(
        node -> inputs.add(new Input(node, Set.copyOf(node.outputs()), node.outerSlots())));
    scalars.forEach(scalar -> conditions.add(new Condition(scalar, Scalars.slots(scalar))));
    inputs.forEach(input -> missing.addAll(input.outputs()));
  }

  /**
   * The order with the lowest penalty. If the best first input leads to a penalty, it tries the
   * next best inputs as the first one.
   */
  static List<Step> best(
      IndexChoice indexes,
      Estimates estimates,
      Environment environment,
      List<Node> nodes,
      List<Scalar> scalars) {
    JoinWidth width = JoinWidth.of(nodes, scalars, indexes, estimates);
    List<Step> best = List.of();
    int least = Integer.MAX_VALUE;
    int starts = nodes.size() > 2 ? Math.min(nodes.size(), STARTS_MAX) : 1;
    for (int start = 0; start < starts && least > 0; start++) {
      JoinOrder order = new JoinOrder(indexes, environment, nodes, scalars);
      order.width = width;
      List<Step> steps = order.steps(start);
      if (order.penalty < least) {
        least = order.penalty;
        best = steps;
      }
    }
    return best;
  }

  /** The steps that begin with the table of a column, if that can come first. */
  List<Step> stepsFrom(ValueSlot column) {
    List<Step> steps = new ArrayList<>();
    candidates()
        .filter(input -> input.node().allNodes().anyMatch(node -> node.outputs().contains(column)))
        .findFirst()
        .map(this::join)
        .ifPresent(steps::add);
    steps.addAll(steps(0));
    return steps;
  }

  private Stream<Input> candidates() {
    return inputs.stream().filter(input -> Collections.disjoint(missing, input.needs()));
  }

  /**
   * Joins the remaining inputs. It begins with the candidate that has the rank {@code start}, from
   * 0.
   */
  private List<Step> steps(int start) {
    List<Step> steps = new ArrayList<>();
    if (start > 0) {
      candidates()
          .sorted(worth().reversed())
          .skip(start)
          .findFirst()
          .map(this::join)
          .ifPresent(steps::add);
    }
    while (!inputs.isEmpty()) {
      steps.add(join(candidates().reduce(BinaryOperator.maxBy(worth())).orElseThrow()));
    }
    return steps;
  }

  /** The steps for the inputs in the order in which they were given. */
  List<Step> stepsAsGiven() {
    return List.copyOf(inputs).stream().map(this::join).toList();
  }

  private Step join(Input next) {
    List<Condition> ready = readyWith(next);
    boolean isByKey = reach(next.node(), ready).compareTo(Reach.INDEX_PREFIX) >= 0;
    penalty += penaltyOf(next);
    isOneRow = isOneRow && JoinLink.isOneRow(next.node(), scalarsOf(ready), indexes);
    inputs.remove(next);
    conditions.removeAll(new HashSet<>(ready));
    missing.removeAll(next.outputs());
    joined.addAll(next.outputs());
    return new Step(next.node(), scalarsOf(ready), isByKey);
  }

  private static List<Scalar> scalarsOf(List<Condition> some) {
    return some.stream().map(Condition::scalar).toList();
  }

  private int penaltyOf(Input input) {
    int ofHomes =
        hasKnownHomes
            ? JoinLink.homePenalty(input.node(), scalarsOf(readyWith(input)), indexes)
            : 0;
    return isOneRow
        ? ofHomes
        : ofHomes
            + JoinLink.of(input.node(), scalarsOf(readyWith(input)), joined, indexes).penalty()
            + width.penalty(Sets.union(joined, input.outputs()));
  }

  /**
   * Orders the candidates for the next step from worst to best. The first difference decides. The
   * better input:
   *
   * <ol>
   *   <li>has the lower penalty;
   *   <li>depends on outer rows. It can't be hashed, so it comes as early as possible;
   *   <li>does not multiply the rows so far;
   *   <li>is narrowed more by the conditions that can be tested now;
   *   <li>has an equality with other slots among these conditions;
   *   <li>would be narrowed less by all remaining conditions. An input that later inputs can narrow
   *       gains from waiting for them.
   * </ol>
   */
  private Comparator<Input> worth() {
    return Comparator.comparingInt(this::penaltyOf)
        .reversed()
        .thenComparing(input -> !input.needs().isEmpty())
        .thenComparing(input -> !multipliesRows(input))
        .thenComparing(input -> reach(input.node(), readyWith(input)))
        .thenComparing(input ->
            readyWith(input).stream()
                .anyMatch(each -> JoinLink.isKey(each.scalar(), input.outputs())))
        .thenComparing(input -> reach(input.node(), conditions), Comparator.reverseOrder());
  }

  /** Whether it may have many rows, and no condition relates them to the rows so far. */
  private boolean multipliesRows(Input input) {
    List<Condition> ready = readyWith(input);
    return ready.stream().allMatch(condition -> Collections.disjoint(joined, condition.needs()))
        && reach(input.node(), ready).compareTo(Reach.UNIQUE) < 0;
  }

  /** The remaining conditions that can be tested once this input is joined. */
  private List<Condition> readyWith(Input input) {
    environment.checkCancelled();
    return conditions.stream()
        .filter(condition ->
            condition.needs().stream()
                .allMatch(slot -> !missing.contains(slot) || input.outputs().contains(slot)))
        .toList();
  }

  /**
   * How far these conditions narrow an input. The scale ascends from {@code ALL} rows over filters
   * and index prefixes to the single row of a {@code KEY}.
   */
  private Reach reach(Node node, List<Condition> usable) {
    // An input that is a join, such as an outer join, is judged by its left side.
    if (node instanceof Join outer) {
      return reach(outer.left(), usable);
    }
    List<ValueSlot> outputs = node.outputs();
    List<Scalar> own =
        usable.stream()
            .filter(condition -> !Collections.disjoint(condition.needs(), outputs))
            .map(Condition::scalar)
            .toList();
    if (CatalogLookups.canApply(node, own)) {
      return Reach.INDEX_PREFIX;
    }
    boolean hasEquality =
        own.stream()
            .anyMatch(scalar ->
                Comparison.of(scalar, outputs)
                    .filter(found -> found.symbol().equals("="))
                    .isPresent());
    Reach plain = hasEquality ? Reach.EQUAL : own.isEmpty() ? Reach.ALL : Reach.FILTERED;
    return node instanceof TableScan scan
        ? indexes
            .choose(scan, own)
            .map(path -> Comparators.max(plain, IndexChoice.reach(path)))
            .orElse(plain)
        : plain;
  }
}
