package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds the locks of {@code FOR UPDATE}, {@code UPDATE} and {@code DELETE} above a {@code FROM}
 * clause with its conditions.
 */
public final class Locks {
  private static final int BATCH_ROWS_MAX = 1_000;

  /** The inputs that no outer join can clear. */
  private final List<Node> inputs = new ArrayList<>();

  private final List<Scalar> conditions = new ArrayList<>();

  public Locks(Node from) {
    visit(from);
  }

  private void visit(Node node) {
    if (node instanceof Filter filter) {
      visit(filter.input());
      conditions.addAll(filter.scalars());
    } else if (node instanceof Join join) {
      visit(join.left());
      if (!join.isOuter()) {
        visit(join.right());
      }
    } else {
      inputs.add(node);
    }
  }

  /** Locks the rows of one table. */
  public Node of(Node input, TableScan scan) {
    return new Lock(input, scan, conditions, BATCH_ROWS_MAX);
  }

  /**
   * Locks the rows of all tables. Below a limit it locks one at a time, so that it takes no lock
   * that it does not need.
   */
  Node ofAll(Node input, boolean isLimited) {
    Node node = input;
    for (Node each : inputs) {
      if (each instanceof TableScan scan) {
        node = new Lock(node, scan, conditions, isLimited ? 1 : BATCH_ROWS_MAX);
      } else if (!(each instanceof Values)) {
        throw SqlException.notSupported(
            "FOR UPDATE over a view, a subquery, a function or a full join");
      }
    }
    return node;
  }
}
