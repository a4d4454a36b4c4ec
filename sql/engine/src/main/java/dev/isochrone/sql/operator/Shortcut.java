package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.TableReader;
import java.util.List;
import java.util.Set;

/**
 * A plan node for queries that need only the first rows of an order: {@code ORDER BY ... LIMIT},
 * {@code min} and {@code max}. It tries to read these few rows in the order of an index. If that is
 * impossible or exceeds its {@link ReadBudget}, it runs the <b>fallback</b>: the ordinary plan,
 * which needs no order.
 */
public interface Shortcut extends Node {
  /** Plans that each begin with an {@link OrderedRead}. */
  List<Node> ordered();

  Node fallback();

  /** Whether the transaction can read these indexes in order. */
  default boolean canTry(Execution run) {
    return ordered().stream()
        .map(OrderedRead::of)
        .allMatch(read ->
            read.scan().mayFollow(read.path(), run)
                && TableReader.canFindInOrder(read.path().index(), run.context().transaction()));
  }

  @Override
  default List<Node> inputs() {
    return Cursors.concat(ordered(), List.of(fallback()));
  }

  @Override
  default List<ValueSlot> outputs() {
    return fallback().outputs();
  }

  @Override
  default Set<ValueSlot> readSlots() {
    return Scalars.slots(scalars());
  }
}
