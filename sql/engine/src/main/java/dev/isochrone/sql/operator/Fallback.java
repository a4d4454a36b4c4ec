package dev.isochrone.sql.operator;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Two plans for the same partners of an outer row. The search computes its keys before it tests the
 * conditions that protect them, as in {@code b.kind = a.kind AND b.id = a.target::int}. Once that
 * has failed, the loop takes over, which fails only if the conditions as written do.
 */
public record Fallback(Node search, Node loop) implements Node {
  @Override
  public Cursor open(Execution run) {
    AtomicBoolean hasFailed = run.once(this, AtomicBoolean::new);
    if (!hasFailed.get()) {
      try {
        Cursor rows = search.open(run);
        if (!rows.next()) {
          return () -> false;
        }
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return () -> isFirst.getAndSet(false) || rows.next();
      } catch (SqlException e) {
        requireOfValue(e);
        hasFailed.set(true);
      }
    }
    return loop.open(run);
  }

  /**
   * Throws an error again, unless other values might have avoided it. That includes what a user's
   * function raises.
   */
  static void requireOfValue(SqlException error) {
    if (!error.isOfData() && !error.state().code().startsWith("P0")) {
      throw error;
    }
  }

  @Override
  public List<ValueSlot> outputs() {
    return search.outputs();
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public List<Node> inputs() {
    return List.of(search, loop);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new Fallback(inputs.get(0), inputs.get(1));
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
