package dev.isochrone.sql.batch;

import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compiles scalar expressions into <b>kernels</b>, which compute an expression for a whole batch of
 * rows, and return a vector of values. An instance serves one run of a fragment, the part of a plan
 * that runs at a partition. A fragment calls only built-in routines, so an operator can be
 * recognized by its name.
 *
 * <p>A value is <b>small</b> if a {@code long} and a decimal scale can stand for it. Some operators
 * and conversions have fast loops for small values. Everything else is evaluated in the ordinary
 * way, row by row.
 */
record Kernels(Execution run) {
  /** Each level holds a vector, so deeper parts of a scalar go row by row. */
  private static final int DEPTH_MAX = 16;

  private static final long MICROS_PER_DAY = 86_400_000_000L;

  /** The dates up to so many days from 1970 are valid timestamps. */
  private static final int DAYS_MAX = 1_000_000;

  Kernel compile(Scalar scalar, int depth) {
    if (scalar instanceof ValueSlot slot) {
      return batch -> batch.column(slot);
    } else if (scalar instanceof Scalar.Constant constant) {
      return batch -> Vector.repeat(constant.type(), constant.value(), batch.size());
    } else if (depth == DEPTH_MAX) {
      return byRow(scalar);
    } else if (scalar instanceof Scalar.Conversion conversion && isWidening(conversion)) {
      Kernel operand = compile(conversion.operand(), depth + 1);
      return batch -> widen(conversion, operand.evaluate(batch), batch);
    } else if (scalar instanceof Scalar.Call call) {
      SmallOperator operator = SmallOperator.find(call);
      if (operator != null) {
        Kernel left = compile(call.operands().get(0), depth + 1);
        Kernel right = compile(call.operands().get(1), depth + 1);
        return batch -> apply(call, operator, left.evaluate(batch), right.evaluate(batch), batch);
      }
    }
    return byRow(scalar);
  }

  /** A kernel that evaluates a scalar in the ordinary way, for one row after the other. */
  private Kernel byRow(Scalar scalar) {
    List<ValueSlot> slots = List.copyOf(Scalars.slots(scalar));
    List<Kernel> columns = Kernel.of(slots, run);
    return batch -> {
      Vector[] inputs = Kernel.evaluateAll(columns, batch);
      Vector results = batch.newVector(scalar.type());
      for (int i = 0; i < batch.count(); i++) {
        int row = batch.row(i);
        for (int j = 0; j < inputs.length; j++) {
          run.set(slots.get(j), inputs[j].get(row));
        }
        Object value = scalar.evaluate(run);
        batch.hold(value);
        results.set(row, value);
      }
      return results;
    };
  }

  /**
   * Applies an operator to two vectors. A row whose values or result are not small goes to the
   * operator's ordinary routine.
   */
  private Vector apply(
      Scalar.Call call, SmallOperator operator, Vector left, Vector right, Batch batch) {
    Vector results = batch.newVector(call.type());
    // An integer result must fit its type, such as 32 bits for int4.
    int bits = results.kind() == Vector.Kind.INTEGER ? Byte.SIZE * call.type().length() : Long.SIZE;
    for (int i = 0; i < batch.count(); i++) {
      int row = batch.row(i);
      if (left.isSmall(row)
          && right.isSmall(row)
          && operator.tryApply(left, right, row, results, bits)) {
        continue;
      }
      @Nullable Object[] arguments = {left.get(row), right.get(row)};
      if (!Scalar.Call.isSkipped(call.routine(), arguments)) {
        Object value = ((Routine.Scalar) call.routine().body()).apply(arguments, run.environment());
        batch.hold(value);
        results.set(row, value);
      }
    }
    return results;
  }

  /**
   * Whether a conversion turns a number into a wider type of number, or a date into a timestamp.
   */
  private static boolean isWidening(Scalar.Conversion conversion) {
    Type to = conversion.type();
    return to.modifier() < 0
        && switch (Vector.Kind.of(conversion.operand().type())) {
          case INTEGER ->
              to.is(Types.NUMERIC)
                  || (Vector.Kind.of(to) == Vector.Kind.INTEGER && conversion.cast().isRelabel());
          case DECIMAL -> to.is(Types.NUMERIC);
          case DATE -> to.is(Types.TIMESTAMP);
          case TIMESTAMP, BOOL, OTHER -> false;
        };
  }

  private Vector widen(Scalar.Conversion conversion, Vector values, Batch batch) {
    Vector results = batch.newVector(conversion.type());
    boolean isDate = values.kind() == Vector.Kind.DATE;
    for (int i = 0; i < batch.count(); i++) {
      int row = batch.row(i);
      if (values.isSmall(row) && (!isDate || Math.abs(values.number(row)) <= DAYS_MAX)) {
        results.setSmall(
            row, values.number(row) * (isDate ? MICROS_PER_DAY : 1), values.scale(row));
      } else {
        Object value = values.get(row);
        results.set(row, value == null ? null : conversion.cast().apply(value, run.environment()));
      }
    }
    return results;
  }
}
