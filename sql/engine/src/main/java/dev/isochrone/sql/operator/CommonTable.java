package dev.isochrone.sql.operator;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A query of a {@code WITH} clause. All uses of its name share its rows, which it computes only as
 * far as they are read. This object changes only during planning.
 */
public final class CommonTable {
  private final String name;
  private final List<ValueSlot> outerSlots;
  private Node plan;
  private int uses;
  private boolean hasAllUses;
  private boolean isPlanned;

  public CommonTable(String name, Node plan) {
    this.name = name;
    this.plan = plan;
    this.outerSlots = List.copyOf(plan.outerSlots());
  }

  public Node plan() {
    return plan;
  }

  /**
   * Counts one mention of the table's name, and returns the node that reads the table's rows into
   * these slots.
   */
  public Node use(List<ValueSlot> outputs) {
    uses++;
    return new Use(this, outputs);
  }

  /** Notes that the scope of its name has ended, so that no further use can follow. */
  public void onScopeEnd() {
    hasAllUses = true;
  }

  /**
   * Whether the planner can put the query itself in the place of its only use, instead of keeping
   * its rows. That is certain only once no further use can follow.
   */
  public boolean canInline() {
    return hasAllUses && uses == 1 && !isPlanned && !plan.isVolatile();
  }

  /**
   * Lets the planner transform the query, however many uses ask for it. Only the first call has an
   * effect.
   */
  public void planOnce(UnaryOperator<Node> planner) {
    plan = isPlanned ? plan : planner.apply(plan);
    isPlanned = true;
  }

  /** One mention of the table's name. */
  public record Use(CommonTable table, List<ValueSlot> outputs) implements Node {
    @Override
    public Cursor open(Execution run) {
      return run.once(table, () -> table.new Rows(run)).read(outputs);
    }

    @Override
    public List<ValueSlot> scalars() {
      return table.outerSlots;
    }

    @Override
    public String describe(ScalarText text) {
      return "Read " + table.name;
    }
  }

  /**
   * Keeps the rows that the uses have read so far. If the query reads values of an outer query, and
   * these have changed, it drops the rows and starts again.
   */
  private final class Rows {
    private final Execution run;
    private final List<ValueSlot> slots = plan.outputs();
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private @Nullable List<@Nullable Object> outerValues;
    private Node.Cursor rest = () -> false;

    Rows(Execution run) {
      this.run = run;
    }

    Node.Cursor read(List<ValueSlot> outputs) {
      List<@Nullable Object> current = Arrays.asList(run.evaluate(outerSlots));
      if (!current.equals(outerValues)) {
        outerValues = current;
        rows.clear();
        Memory.Account memory = run.memory().open(this);
        rest = Cursors.where(plan.open(run), () -> rows.add(memory.hold(run.evaluate(slots))));
      }
      return Cursors.over(
          new AbstractIterator<@Nullable Object[]>() {
            private int position;

            @Override
            protected @Nullable Object @Nullable [] computeNext() {
              return position < rows.size() || rest.next() ? rows.get(position++) : endOfData();
            }
          },
          outputs,
          run);
    }
  }
}
