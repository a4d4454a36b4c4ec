package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Batch;
import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.batch.Kernel;
import dev.isochrone.sql.batch.Vector;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;

/**
 * The right side of a join, whose rows have come with the fragment.
 *
 * @param scalars the values that the table's keys must equal
 * @param isUnique whether no two rows have equal keys
 */
public record Broadcast(HashTable table, List<Scalar> scalars, boolean isUnique) implements Node {
  @Override
  public Cursor open(Execution run) {
    return table.find(scalars, run);
  }

  /**
   * Adds to the batches as much of a join as they can do. With unique keys, that is the whole join.
   * Otherwise they only drop the rows whose hash has no partner.
   *
   * @param conditions what a pair must meet besides the keys
   * @return whether the batches have the join's result
   */
  boolean join(Batches lefts, List<Scalar> conditions, boolean isOuter, Execution run) {
    boolean isWhole = isUnique && (isOuter ? conditions.isEmpty() : Kernel.canRun(conditions));
    if (!Kernel.canRun(scalars) || (isOuter && !isWhole)) {
      return false;
    }
    // Like a single row, a batch computes no values for an empty table.
    List<Kernel> kernels = table.rows().isEmpty() ? List.of() : Kernel.of(scalars, run);
    lefts.then(batch -> {
      Vector[] values = Kernel.evaluateAll(kernels, batch);
      if (!isOuter) {
        table.retainCandidates(batch, values);
      }
      if (isWhole) {
        addPartners(batch, values, isOuter, run);
      }
    });
    if (isWhole) {
      lefts.filter(conditions);
    }
    return isWhole;
  }

  private void addPartners(Batch batch, Vector[] values, boolean isOuter, Execution run) {
    List<ValueSlot> slots = table.slots();
    Vector[] columns = new Vector[slots.size()];
    for (int i = 0; i < columns.length && batch.count() > 0; i++) {
      columns[i] = batch.newVector(slots.get(i).type());
      batch.put(slots.get(i), columns[i]);
    }
    batch.retain(row -> {
      boolean hasPartner = table.find(Vector.row(values, row), run).next();
      for (int i = 0; hasPartner && i < columns.length; i++) {
        Object value = slots.get(i).evaluate(run);
        batch.hold(value);
        columns[i].set(row, value);
      }
      return hasPartner || isOuter;
    });
  }

  @Override
  public List<ValueSlot> outputs() {
    return table.slots();
  }

  @Override
  public String describe(ScalarText text) {
    return "";
  }
}
