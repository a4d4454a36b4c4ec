package dev.isochrone.sql.operator;

import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.List;
import java.util.Set;

/**
 * The operator of a plan that joins two inputs: it runs its right side for each row of its left
 * side. The conditions are part of the right side, which finds its rows by an index or by a {@link
 * Probe} of a hash table. The right side reads the current left row from the execution's slots,
 * into which each cursor puts its values.
 *
 * @param isOuter whether a left row without a partner stays, with nulls
 */
public record Join(Node left, Node right, boolean isOuter) implements Node {
  @Override
  public Cursor open(Execution run) {
    Cursor opened = left.open(run);
    if (opened instanceof Batches batches && joinBatches(batches, run)) {
      return batches;
    }
    // OuterRows passes the left rows through, unless the right side's hash table has spilled to a
    // file. It then collects them, to search that file for many rows at once.
    Cursor lefts = left instanceof ReadAhead ? opened : OuterRows.of(opened, left, right, run);
    List<ValueSlot> nullable = isOuter ? right.outputs() : List.of();
    return Cursors.flatten(() ->
        !lefts.next() ? null : isOuter ? orNulls(right.open(run), nullable, run) : right.open(run));
  }

  /**
   * Tries to join whole batches of left rows at once. That can work at the partitions, where the
   * right side is a hash table that the gateway has sent along, a {@link Broadcast}. Returns
   * whether the batches then yield the join's result; otherwise the caller joins row by row.
   */
  private boolean joinBatches(Batches lefts, Execution run) {
    Filter filter = right instanceof Filter given ? given : new Filter(right, List.of());
    return filter.input() instanceof Broadcast broadcast
        && broadcast.join(lefts, filter.scalars(), isOuter, run);
  }

  /**
   * The partners of a left row, or else one row in which these slots are null. It moves to the
   * first partner at once, so the first {@code next} only returns true.
   */
  static Cursor orNulls(Cursor partners, List<ValueSlot> slots, Execution run) {
    boolean hasPartner = partners.next();
    if (!hasPartner) {
      run.clear(slots);
    }
    return new Cursor() {
      private boolean isFirst = true;

      @Override
      public boolean next() {
        boolean hasRow = isFirst || (hasPartner && partners.next());
        isFirst = false;
        return hasRow;
      }
    };
  }

  @Override
  public List<ValueSlot> outputs() {
    return Cursors.concat(left.outputs(), right.outputs());
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return right.outerSlots();
  }

  @Override
  public List<Node> inputs() {
    return List.of(left, right);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new Join(inputs.get(0), inputs.get(1), isOuter);
  }

  @Override
  public String describe(ScalarText text) {
    return isOuter ? "Left join" : "Join";
  }
}
