package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.JoinConditions;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How an input of a join finds the partners of the rows before it, from best to worst. The
 * optimizer adds the inputs of a join one by one, and uses this class to give each order a penalty.
 * The penalty follows from the conditions and indexes alone, so a wrong estimate of rows can't
 * change it.
 *
 * <p>A "slot" here is a {@code ValueSlot}: the place of one column in the current row.
 */
enum JoinLink {
  /** By an equality or a search of an index, or one of the sides has at most one row. */
  DIRECT(0),
  /** By testing the join's conditions on all pairs of rows. */
  LOOP(1),
  /** No condition relates it to the rows before, so all pairs are partners. */
  PRODUCT(2);

  private final int penalty;

  JoinLink(int penalty) {
    this.penalty = penalty;
  }

  /**
   * An order of joins with a smaller sum of penalties is better, whatever its estimated cost. The
   * factor lets one loop outweigh the penalties of {@link JoinWidth}, which are for orders that
   * multiply rows without need.
   */
  int penalty() {
    return penalty * JoinWidth.INPUTS_MAX;
  }

  /**
   * How an input finds its partners if the inputs before it have many rows.
   *
   * @param conditions those that can be tested once it is joined
   * @param joined the slots of the inputs before it
   */
  static JoinLink of(
      Node input, List<Scalar> conditions, Set<ValueSlot> joined, IndexChoice indexes) {
    List<ValueSlot> own = input.outputs();
    List<Scalar> joining =
        conditions.stream().filter(each -> Scalars.readsAny(each, joined)).toList();
    if (joining.stream()
            .anyMatch(each -> isKey(each, own) || JoinConditions.isInOuterArray(each, own))
        || isOneRow(input, conditions, indexes)
        || !JoinConditions.branches(conditions, own).isEmpty()) {
      return DIRECT;
    }
    Node read = input instanceof TableScan scan ? indexes.apply(scan, conditions) : input;
    // Without an equality, the conditions may still allow a search: through an index with a value
    // of the joined rows, or within an input that itself reads those rows.
    boolean isSearched =
        read instanceof TableScan scan
            ? scan.path().stream()
                .flatMap(path ->
                    Stream.concat(
                        path.equalities().stream().map(IndexPath.Equality::value),
                        path.searches().stream().map(IndexPath.Search::value)))
                .anyMatch(value -> Scalars.readsAny(value, joined))
            : read.outerSlots().stream().anyMatch(joined::contains);
    return isSearched ? DIRECT : joining.isEmpty() ? PRODUCT : LOOP;
  }

  /** Whether a join is about the rows of known homes, such as those of a tenant. */
  static boolean hasKnownHomes(List<Node> inputs) {
    return inputs.stream()
        .flatMap(Node::allNodes)
        .anyMatch(node -> node instanceof TableScan scan && scan.hasKnownRowHomes());
  }

  /**
   * The penalty of an input that would ask all homes, in a join that {@code hasKnownHomes}. Only a
   * loop or a cross product is worse.
   */
  static int homePenalty(Node input, List<Scalar> conditions, IndexChoice indexes) {
    return Scans.first(input)
            .filter(scan ->
                scan.readsAllRowHomes() && indexes.apply(scan, conditions).readsAllRowHomes())
            .isPresent()
        ? LOOP.penalty() - 1
        : 0;
  }

  /** Whether a condition is an equality between these slots and others. */
  static boolean isKey(Scalar condition, Collection<ValueSlot> own) {
    return !JoinConditions.of(List.of(condition), own).keys().isEmpty();
  }

  /** Whether it is certain that at most one row meets the conditions. */
  static boolean isOneRow(Node node, List<Scalar> conditions, IndexChoice indexes) {
    return switch (node) {
      case TableScan scan ->
          indexes
              .choose(scan, conditions)
              .filter(path ->
                  path.isWhole()
                      && path.index().isUnique()
                      && path.equalities().stream().noneMatch(IndexPath.Equality::isAny))
              .isPresent();
      case Filter filter -> isOneRow(filter.input(), filter.scalars(), indexes);
      case Project project -> isOneRow(project.input(), List.of(), indexes);
      case CommonTable.Use use -> isOneRow(use.table().plan(), List.of(), indexes);
      default ->
          (node instanceof Aggregate aggregate && aggregate.keys().isEmpty())
              || (node instanceof Values values && values.rows().size() <= 1);
    };
  }
}
