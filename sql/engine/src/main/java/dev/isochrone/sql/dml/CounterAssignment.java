package dev.isochrone.sql.dml;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The value that {@code SET} gives a counter of a multi-master table. It must be an addition such
 * as {@code n = n + 1}, or equal the present value, as when an ORM saves all columns. Other values
 * are refused. Regions merge the differences, so two regions that each reset 100 to 0 would end
 * with -100.
 *
 * @param counter reads the present value
 */
record CounterAssignment(String column, Scalar counter, Scalar value, boolean isAddition)
    implements Scalar {
  static Scalar of(String column, ValueSlot counter, Scalar value) {
    return new CounterAssignment(column, counter, value, adds(value, counter));
  }

  /**
   * Refuses an assignment such as {@code n = n + 1} to a column that is no counter, in a
   * multi-master table that merges its rows. If two writers raise 5 to 6, their values are equal,
   * so nothing would record that one addition is lost.
   */
  static void checkNoAddition(String column, ValueSlot slot, Scalar value) {
    if (value instanceof Scalar.Call && !slot.type().is(Types.JSONB) && adds(value, slot)) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("column \"%s\" is no counter, so concurrent additions would be lost", column)
          .withHint("Use a column of the table's option \"counters\", or assign a fixed value.");
    }
    value.operands().forEach(operand -> checkNoAddition(column, slot, operand));
  }

  /** Whether a value is the counter, plus or minus amounts that don't read it. */
  private static boolean adds(Scalar value, ValueSlot counter) {
    List<Scalar> operands = value.operands();
    if (value instanceof Scalar.Conversion || Form.COALESCE.isOf(value)) {
      return adds(operands.get(0), counter);
    } else if (value instanceof Scalar.Let let) {
      return !Scalars.readsAny(let.value(), List.of(counter)) && adds(let.body(), counter);
    } else if (Form.CASE.isOf(value)) {
      // The operands alternate between conditions and results, and the last one is the ELSE. Each
      // result must add.
      return IntStream.range(0, operands.size())
          .filter(i -> i % 2 == 1 || i == operands.size() - 1)
          .allMatch(i -> adds(operands.get(i), counter));
    } else if (value instanceof Scalar.Call call && operands.size() == 2) {
      boolean isPlus = call.routine().name().equals("+");
      return ((isPlus || call.routine().name().equals("-"))
              && adds(operands.get(0), operands.get(1), counter))
          || (isPlus && adds(operands.get(1), operands.get(0), counter));
    }
    return value.equals(counter);
  }

  private static boolean adds(Scalar sum, Scalar amount, ValueSlot counter) {
    return adds(sum, counter) && !Scalars.readsAny(amount, List.of(counter));
  }

  @Override
  public Type type() {
    return value.type();
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    Object next = value.evaluate(run);
    if (isAddition ? next == null : !Objects.equals(next, counter.evaluate(run))) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("counter \"%s\" can't be set, because all regions add to it", column)
          .withHint(
              "Write %1$s = COALESCE(%1$s, 0) + amount, or leave the column out."
                  .formatted(Names.quote(column)));
    }
    return next;
  }

  @Override
  public List<Scalar> operands() {
    return List.of(counter, value);
  }

  @Override
  public Scalar withOperands(List<Scalar> others) {
    return new CounterAssignment(column, others.get(0), others.get(1), isAddition);
  }
}
