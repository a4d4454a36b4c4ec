package dev.isochrone.sql.operator;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code INTERSECT ALL} or {@code EXCEPT ALL}: each right row pairs with one equal left row. */
public record Intersect(Node left, Node right, boolean isExcept) implements Node {
  @Override
  public Cursor open(Execution run) {
    Memory.Account memory = run.memory().open(this);
    Multiset<List<@Nullable Object>> unpaired = HashMultiset.create();
    List<ValueSlot> rightSlots = right.outputs();
    for (Cursor rows = right.open(run); rows.next(); ) {
      List<@Nullable Object> key = Scalars.hashKey(rightSlots, run.evaluate(rightSlots));
      if (unpaired.add(key, 1) == 0) {
        memory.add(SeenRows.ENTRY_BYTES + Memory.sizeOf(key));
      }
    }
    List<ValueSlot> slots = outputs();
    return Cursors.where(
        left.open(run),
        () -> unpaired.remove(Scalars.hashKey(slots, run.evaluate(slots))) != isExcept);
  }

  @Override
  public List<ValueSlot> outputs() {
    return left.outputs();
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public List<Node> inputs() {
    return List.of(left, right);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new Intersect(inputs.get(0), inputs.get(1), isExcept);
  }

  @Override
  public String describe(ScalarText text) {
    return isExcept ? "Except" : "Intersect";
  }
}
