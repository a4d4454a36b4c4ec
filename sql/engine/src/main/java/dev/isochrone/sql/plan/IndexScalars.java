package dev.isochrone.sql.plan;

import dev.isochrone.sql.schema.Formula;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives the keys and the predicate of an index as expressions over a scan of its table, so that the
 * planner can compare them with the expressions of a query. {@code slots} has, for each column of
 * the table, the place in which the scan puts its value.
 */
public final class IndexScalars {
  private IndexScalars() {}

  public static List<Scalar> keys(Index index, List<ValueSlot> slots) {
    List<Scalar> keys = new ArrayList<>();
    for (int at : index.columns()) {
      // A position of -1 stands for a key that is an expression.
      keys.add(at < 0 ? over(index.expression(keys.size()), slots) : slots.get(at));
    }
    return keys;
  }

  /** The conditions that a row must satisfy to have an entry. */
  public static List<Scalar> predicate(Index index, List<ValueSlot> slots) {
    return index
        .predicate()
        .map(formula -> Scalars.conjuncts(over(formula, slots)))
        .orElse(List.of());
  }

  /**
   * Whether an index may be right only for sessions in UTC, because it has a call of a user's
   * function that involves a {@code timestamptz}. Entries are computed in UTC, and a function that
   * only claims to be immutable has other values in other zones.
   */
  public static boolean mayNeedUtc(Index index, List<ValueSlot> slots) {
    return Stream.concat(keys(index, slots).stream(), predicate(index, slots).stream())
        .filter(each -> !(each instanceof ValueSlot))
        .flatMap(Scalars::parts)
        .filter(UserCall.class::isInstance)
        .flatMap(Scalars::parts)
        .anyMatch(part -> part.type().is(Types.TIMESTAMPTZ));
  }

  private static Scalar over(Formula formula, List<ValueSlot> slots) {
    return ((RowExpression) formula).over(slots);
  }
}
