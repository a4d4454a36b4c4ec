package dev.isochrone.sql.plan;

import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An expression whose names, types and functions are resolved. Equal scalars compute the same. */
public interface Scalar {
  Type type();

  @Nullable Object evaluate(Execution run);

  default List<Scalar> operands() {
    return List.of();
  }

  /** A copy with these operands. */
  default Scalar withOperands(List<Scalar> operands) {
    return this;
  }

  /** Whether two evaluations for the same row can differ, or have effects. */
  default boolean isVolatile() {
    return operands().stream().anyMatch(Scalar::isVolatile);
  }

  record Constant(Type type, @Nullable Object value) implements Scalar {
    public static final Constant TRUE = new Constant(Types.BOOL, true);

    @Override
    public @Nullable Object evaluate(Execution run) {
      return value;
    }
  }

  /** The parameter {@code $1} has the index 0. */
  record Parameter(Type type, int index) implements Scalar {
    @Override
    public @Nullable Object evaluate(Execution run) {
      return run.parameter(index);
    }
  }

  /** A call of a function or operator. */
  record Call(Routine routine, List<Scalar> operands) implements Scalar {
    @Override
    public Type type() {
      return routine.result();
    }

    @Override
    public @Nullable Object evaluate(Execution run) {
      Object[] arguments = run.evaluate(operands);
      return isSkipped(routine, arguments)
          ? null
          : ((Routine.Scalar) routine.body()).apply(arguments, run.environment());
    }

    /** Whether the routine is strict, and an argument is null. */
    public static boolean isSkipped(Routine routine, @Nullable Object[] arguments) {
      if (routine.isStrict()) {
        for (Object argument : arguments) {
          if (argument == null) {
            return true;
          }
        }
      }
      return false;
    }

    @Override
    public Scalar withOperands(List<Scalar> others) {
      return new Call(routine, others);
    }

    @Override
    public boolean isVolatile() {
      return routine.isVolatile() || Scalar.super.isVolatile();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Call call
          && routine.name().equals(call.routine.name())
          && operands.equals(call.operands);
    }

    @Override
    public int hashCode() {
      return Objects.hash(routine.name(), operands);
    }
  }

  record Conversion(Type type, Cast cast, Scalar operand, boolean isExplicit) implements Scalar {
    @Override
    public @Nullable Object evaluate(Execution run) {
      Object value = operand.evaluate(run);
      if (value == null) {
        cast.checkNull(run.environment());
        return null;
      }
      return cast.apply(value, run.environment());
    }

    @Override
    public List<Scalar> operands() {
      return List.of(operand);
    }

    @Override
    public Scalar withOperands(List<Scalar> others) {
      return new Conversion(type, cast, others.get(0), isExplicit);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Conversion conversion
          && type.equals(conversion.type)
          && operand.equals(conversion.operand);
    }

    @Override
    public int hashCode() {
      return Objects.hash(type, operand);
    }
  }

  /** An expression that is no function, such as {@code AND} or {@code CASE}; see {@link Form}. */
  record Special(Type type, Form form, List<Scalar> operands) implements Scalar {
    @Override
    public @Nullable Object evaluate(Execution run) {
      return form.evaluate(operands, run);
    }

    @Override
    public Scalar withOperands(List<Scalar> others) {
      return new Special(type, form, others);
    }
  }

  /** Computes a value once, for a body that reads it from the slot several times. */
  record Let(ValueSlot slot, Scalar value, Scalar body) implements Scalar {
    @Override
    public Type type() {
      return body.type();
    }

    @Override
    public @Nullable Object evaluate(Execution run) {
      run.set(slot, value.evaluate(run));
      return body.evaluate(run);
    }

    @Override
    public List<Scalar> operands() {
      return List.of(value, body);
    }

    @Override
    public Scalar withOperands(List<Scalar> others) {
      return new Let(slot, others.get(0), others.get(1));
    }
  }
}
