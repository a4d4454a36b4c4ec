package dev.isochrone.sql.plan;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A call of a user's function. Unlike a {@link Scalar.Call}, it is never recognized by its name,
 * and never runs at a partition.
 *
 * @param parameterTypes the types of all parameters, output parameters included. A polymorphic type
 *     such as {@code anyelement} is replaced by the type that it has in this call
 * @param type the type of the result
 * @param operands one for each parameter that takes an argument
 * @param defaulted the positions of the operands that the call has omitted
 * @param site the tables that the calling statement reads and writes
 */
public record UserCall(
    UserFunction function,
    List<Type> parameterTypes,
    Type type,
    List<Scalar> operands,
    Set<Integer> defaulted,
    CallSite site)
    implements Scalar {
  public boolean returnsSet() {
    return function.definition().returnsSet();
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    return run.context().functions().call(this, run.evaluate(operands), value -> {});
  }

  /**
   * Runs the function to its end, and returns all its values. They stay readable until this call
   * runs again, or the statement ends.
   */
  public Iterable<@Nullable Object> generate(Execution run) {
    if (!returnsSet()) {
      return Collections.<@Nullable Object>singletonList(evaluate(run));
    }
    Memory memory = run.memory().sibling();
    run.memory().open(this).onClear(memory::release);
    RowSpool values = new RowSpool(memory);
    Object _ =
        run.context()
            .functions()
            .call(this, run.evaluate(operands), value -> values.add(new Object[] {value}));
    return Iterables.<@Nullable Object[], @Nullable Object>transform(values, row -> row[0]);
  }

  @Override
  public Scalar withOperands(List<Scalar> others) {
    return new UserCall(function, parameterTypes, type, others, defaulted, site);
  }

  public Scalar withType(Type row) {
    return new UserCall(function, parameterTypes, row, operands, defaulted, site);
  }

  @Override
  public boolean isVolatile() {
    return function.definition().isVolatile() || Scalar.super.isVolatile();
  }

  /**
   * The SQL text of the call. It shows all casts, so that no later overload fits the text better.
   */
  String print(ScalarText text) {
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < operands.size(); i++) {
      FunctionDefinition.Parameter parameter = function.definition().arguments().get(i);
      Scalar operand =
          operands.get(i) instanceof Scalar.Conversion cast
              ? new Scalar.Conversion(
                  cast.type(), cast.cast(), cast.operand(), /* isExplicit= */ true)
              : operands.get(i);
      if (!defaulted.contains(i)) {
        arguments.add(
            (parameter.mode() == ParameterMode.VARIADIC ? "VARIADIC " : "")
                + (arguments.size() < i ? Names.quote(parameter.name()) + " => " : "")
                + text.of(operand));
      }
    }
    return SqlObject.textOf(Mention.Kind.FUNCTION, function.object().schema(), function.name())
        + "("
        + String.join(", ", arguments)
        + ")";
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UserCall call
        && function.oid() == call.function.oid()
        && operands.equals(call.operands);
  }

  @Override
  public int hashCode() {
    return Objects.hash(function.oid(), operands);
  }
}
