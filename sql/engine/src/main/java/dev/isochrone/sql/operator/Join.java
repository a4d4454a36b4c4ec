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
 * Runs its right side for each row of its left side. The conditions are part of the right side,
 * which finds its rows by an index or a {@link Probe}.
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
    Cursor lefts = left instanceof ReadAhead ? opened : OuterRows.of(opened, left, right, run);
    List<ValueSlot> nullable = isOuter ? right.outputs() : List.of();
    return Cursors.flatten(() ->
        !lefts.next() ? null : isOuter ? orNulls(right.open(run), nullable, run) : right.open(run));
  }

  private boolean joinBatches(Batches lefts, Execution run) {
    Filter filter = right instanceof Filter given ? given : new Filter(right, List.of());
    return filter.input() instanceof Broadcast broadcast
        && broadcast.join(lefts, filter.scalars(), isOuter, run);
  }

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
