package dev.isochrone.sql.optimize;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the policies of row security for a statement's scans, and places them in the plan. A policy
 * is a condition that a row must meet to be visible.
 *
 * <p>A condition of the query, such as {@code 1 / salary > 0}, could reveal something about a
 * hidden row by its error or effect. So policies are tested directly on the scan, before any such
 * condition. Only <b>harmless</b> conditions, which can neither fail nor have an effect, may be
 * tested together with the policies. Every condition may still choose the index.
 */
public final class Restrictions {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

  /**
   * The policies, by the scan's last slot. That slot has the row's key, and all copies of a scan
   * share it.
   */
  private final ListMultimap<ValueSlot, Scalar> byScan = ArrayListMultimap.create();

  public void add(TableScan scan, List<Scalar> policies) {
    if (!policies.isEmpty()) {
      byScan.putAll(Iterables.getLast(scan.outputs()), Simplifier.conditions(policies));
    }
  }

  public List<Scalar> of(Node scan) {
    return isEmpty()
        ? List.of()
        : byScan.get(Iterables.getLast(scan.outputs())).stream().distinct().toList();
  }

  boolean isEmpty() {
    return byScan.isEmpty();
  }

  /**
   * The conditions that may be tested directly on the scan: the harmless ones among these, and then
   * the policies.
   */
  List<Scalar> early(Node scan, List<Scalar> conditions) {
    return Stream.concat(conditions.stream().filter(Restrictions::isHarmless), of(scan).stream())
        .distinct()
        .toList();
  }

  /**
   * Filters a scan by its policies and some conditions. The conditions of one filter may be tested
   * in any order, so those that are not harmless get a second filter above the policies.
   */
  Node filter(Node scan, List<Scalar> conditions) {
    if (of(scan).isEmpty()) {
      return Filter.of(scan, conditions);
    }
    List<Scalar> early = early(scan, conditions);
    return Filter.of(
        Filter.of(scan, early), conditions.stream().filter(each -> !early.contains(each)).toList());
  }

  /**
   * Whether a condition can neither fail nor have an effect: it only compares and combines values.
   */
  static boolean isHarmless(Scalar condition) {
    return Scalars.parts(condition)
        .allMatch(part ->
            part instanceof ValueSlot
                || part instanceof Scalar.Constant
                || part instanceof Scalar.Parameter
                || part instanceof Scalar.Special
                || (part instanceof Scalar.Conversion conversion && conversion.cast().isRelabel())
                || (part instanceof Scalar.Call call && isComparison(call.routine()))
                || (part instanceof Quantified each && isComparison(each.operator())));
  }

  /**
   * Whether a routine is a comparison that can't fail. The letters are PostgreSQL's categories of
   * types: boolean, date, enum, number, string, timespan and user-defined. Rows are left out,
   * because their comparison can fail at a field once the fields before it are equal.
   */
  private static boolean isComparison(Routine routine) {
    return COMPARISONS.contains(routine.name())
        && "BDENSTU".indexOf(routine.parameters().get(0).category()) >= 0;
  }
}
