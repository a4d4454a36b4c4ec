package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code WITH RECURSIVE}: returns the seed's rows, and then runs the step on the rows of the round
 * before, until a round has none.
 *
 * @param work holds the rows of the round before, for the step's {@link WorkScan}
 * @param isAll whether rows may repeat
 */
public record Recursion(
    Node seed, Node step, ValueSlot work, boolean isAll, List<ValueSlot> outputs) implements Node {
  /** Reads the rows of the round before. */
  public record WorkScan(ValueSlot work, List<ValueSlot> outputs) implements Node {
    @Override
    public Cursor open(Execution run) {
      return Cursors.over(
          ((Round) requireNonNull(work.evaluate(run))).rows().iterator(), outputs, run);
    }

    @Override
    public List<ValueSlot> scalars() {
      return List.of(work);
    }

    @Override
    public String describe(ScalarText text) {
      return "Last round";
    }
  }

  private record Round(List<@Nullable Object[]> rows) {}

  @Override
  public Cursor open(Execution run) {
    SeenRows seen = new SeenRows(run.memory().open(this));
    Memory.Account memory = run.memory().open(work);
    List<@Nullable Object[]> found = new ArrayList<>();
    Cursor first = round(seed, seen, found, memory, run);
    Cursor later =
        Cursors.flatten(() -> {
          if (found.isEmpty()) {
            return null;
          }
          run.set(work, new Round(List.copyOf(found)));
          found.clear();
          memory.clear();
          return round(step, seen, found, memory, run);
        });
    return Cursors.chain(first, () -> later);
  }

  private Cursor round(
      Node source,
      SeenRows seen,
      List<@Nullable Object[]> found,
      Memory.Account memory,
      Execution run) {
    List<ValueSlot> slots = source.outputs();
    return Cursors.where(
        source.open(run),
        () -> {
          Object[] row = run.evaluate(slots);
          boolean isNew = isAll || seen.add(outputs, row);
          if (isNew) {
            found.add(memory.hold(row));
            run.load(outputs, row);
          }
          return isNew;
        });
  }

  @Override
  public List<ValueSlot> filledSlots() {
    return Cursors.concat(outputs, List.of(work));
  }

  @Override
  public List<Scalar> scalars() {
    return List.of();
  }

  @Override
  public List<Node> inputs() {
    return List.of(seed, step);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new Recursion(inputs.get(0), inputs.get(1), work, isAll, outputs);
  }

  @Override
  public String describe(ScalarText text) {
    return "Recursion";
  }
}
