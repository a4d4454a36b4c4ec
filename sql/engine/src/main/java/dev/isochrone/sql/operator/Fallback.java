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
 * Has two plans that find the same partners of an outer row: a fast one that can raise needless
 * errors, and a slow one that can't.
 *
 * <p>The <b>search</b> computes its keys before it tests the conditions that protect them. In
 * {@code b.kind = a.kind AND b.id = a.target::int}, it casts the target even if the kinds differ.
 * Once the search has failed, the <b>loop</b> takes over for the rest of the run. The loop fails
 * only if the conditions as written do.
 */
public record Fallback(Node search, Node loop) implements Node {
  @Override
  public Cursor open(Execution run) {
    AtomicBoolean hasFailed = run.once(this, AtomicBoolean::new);
    if (!hasFailed.get()) {
      try {
        // Reads the first row inside the try block, because a cursor may compute its keys only
        // then.
        Cursor rows = search.open(run);
        if (!rows.next()) {
          return () -> false;
        }
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return () -> isFirst.getAndSet(false) || rows.next();
      } catch (SqlException e) {
        rethrowUnlessValueError(e);
        hasFailed.set(true);
      }
    }
    return loop.open(run);
  }

  /**
   * Throws an error again, unless it depends on the values that were evaluated. Such errors are
   * those of the data, like a failed cast, and those that a user's function raises (class P0).
   */
  static void rethrowUnlessValueError(SqlException error) {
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
