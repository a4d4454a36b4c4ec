package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes each {@code min} and {@code max} of a query from the first row of a plan that reads in
 * the order of an index. For {@code max(id)}, that plan reads the index of {@code id} backward.
 *
 * @param ordered one plan for each {@code min} or {@code max}
 * @param scalars the arguments, one for each plan and output
 * @param fallback the ordinary aggregate, which runs if an ordered read is impossible or too costly
 */
public record Extremes(List<Node> ordered, List<Scalar> scalars, Node fallback)
    implements Shortcut {
  @Override
  public Cursor open(Execution run) {
    if (!canTry(run)) {
      return fallback.open(run);
    }
    @Nullable Object[] row = new Object[ordered.size()];
    for (int i = 0; i < row.length; i++) {
      ReadBudget budget = new ReadBudget(fallback, 1, run);
      if (OrderedRead.openWithin(budget, ordered.get(i), run).next()) {
        row[i] = scalars.get(i).evaluate(run);
      } else if (budget.isSpent()) {
        return fallback.open(run);
      }
    }
    return Cursors.over(Iterators.singletonIterator(row), outputs(), run);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new Extremes(inputs.subList(0, ordered.size()), scalars, inputs.get(ordered.size()));
  }

  @Override
  public String describe(ScalarText text) {
    return "First values of " + text.of(scalars, ", ");
  }
}
