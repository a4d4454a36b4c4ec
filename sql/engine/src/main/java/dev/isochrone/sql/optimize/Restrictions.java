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
 * The policies of a statement's scans. They are tested directly on the scan, before any condition
 * whose error or effect could tell of a hidden row. Every condition may still choose the index.
 */
public final class Restrictions {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

  /** By the slot of the scan's key, which all its copies share. */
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

  /** The harmless ones among some conditions, and then the policies. */
  List<Scalar> early(Node scan, List<Scalar> conditions) {
    return Stream.concat(conditions.stream().filter(Restrictions::isHarmless), of(scan).stream())
        .distinct()
        .toList();
  }

  /**
   * Filters a scan. The conditions of one filter may be tested in any order, so it can need two.
   */
  Node filter(Node scan, List<Scalar> conditions) {
    if (of(scan).isEmpty()) {
      return Filter.of(scan, conditions);
    }
    List<Scalar> early = early(scan, conditions);
    return Filter.of(
        Filter.of(scan, early), conditions.stream().filter(each -> !early.contains(each)).toList());
  }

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

  /** Those of rows can fail at a field, once the fields before it are equal. */
  private static boolean isComparison(Routine routine) {
    return COMPARISONS.contains(routine.name())
        && "BDENSTU".indexOf(routine.parameters().get(0).category()) >= 0;
  }
}
