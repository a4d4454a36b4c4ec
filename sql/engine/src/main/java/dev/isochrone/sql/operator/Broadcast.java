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
 * The right side of a join that runs at the partitions. The gateway has put the rows of that side
 * into a hash table, and has sent the table along with the <b>fragment</b>: the part of the plan
 * that the partitions run.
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
   * Adds a step to the batches of the left side, which does as much of the join as is possible for
   * whole batches. With unique keys, that can be the whole join. Otherwise an inner join only drops
   * the rows whose hash has no partner, and an outer join does nothing. The caller then joins row
   * by row.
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

  /**
   * Adds the columns of each row's only partner to the batch. An inner join drops the rows without
   * a partner.
   */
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
