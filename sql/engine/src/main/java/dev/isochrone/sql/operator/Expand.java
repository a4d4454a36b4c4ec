package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Calls functions that return rows, such as {@code unnest} or {@code generate_series}, for each row
 * of its input. Several functions advance together until the longest has ended, and the shorter
 * ones give nulls meanwhile. Any other scalar counts as a function with one row.
 *
 * @param results one for each function
 * @param ordinality counts the rows of each call from 1
 */
public record Expand(
    Node input, List<Scalar> scalars, List<ValueSlot> results, ValueSlot ordinality)
    implements Stage {
  @Override
  public Cursor open(Execution run) {
    Cursor rows = input.open(run);
    return Cursors.flatten(() -> rows.next() ? expand(run) : null);
  }

  private Cursor expand(Execution run) {
    List<Iterator<@Nullable Object>> generators =
        scalars.stream().map(scalar -> generate(scalar, run)).toList();
    run.set(ordinality, 0L);
    return () -> {
      run.environment().checkCancelled();
      boolean hasRow = false;
      for (int i = 0; i < generators.size(); i++) {
        hasRow |= generators.get(i).hasNext();
        run.set(results.get(i), Iterators.getNext(generators.get(i), null));
      }
      run.set(ordinality, (Long) requireNonNull(ordinality.evaluate(run)) + 1);
      return hasRow;
    };
  }

  private Iterator<@Nullable Object> generate(Scalar scalar, Execution run) {
    if (scalar instanceof UserCall call) {
      // As in PostgreSQL, a join does not repeat a call in FROM whose arguments stay the same.
      boolean isFixed =
          input instanceof Values values
              && values.rows().size() == 1
              && Scalars.slots(call).isEmpty();
      return (isFixed ? run.once(call, () -> call.generate(run)) : call.generate(run)).iterator();
    } else if (scalar instanceof Scalar.Call call
        && call.routine().body() instanceof Routine.Generator generator) {
      Object[] arguments = run.evaluate(call.operands());
      return Scalar.Call.isSkipped(call.routine(), arguments)
          ? Collections.<@Nullable Object>emptyIterator()
          : generator.generate(arguments, run.environment());
    }
    return Iterators.<@Nullable Object>singletonIterator(scalar.evaluate(run));
  }

  @Override
  public List<ValueSlot> outputs() {
    return Cursors.concat(input.outputs(), Cursors.concat(results, List.of(ordinality)));
  }

  @Override
  public Node withInput(Node other) {
    return new Expand(other, scalars, results, ordinality);
  }

  @Override
  public String describe(ScalarText text) {
    return "Call " + text.of(scalars, ", ");
  }
}
