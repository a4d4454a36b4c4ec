package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code CALL} of a procedure that is ready to run.
 *
 * @param outputs the arguments that the statement gives for the procedure's output parameters. In
 *     PL/pgSQL these are the variables that get the results
 * @param slotCount how many places for values an execution needs; unrelated to the slots of
 *     partitions
 */
public record PlannedCall(
    UserCall call, List<Expr> outputs, List<Type> parameterTypes, int slotCount)
    implements Command {
  public static PlannedCall bind(Binding binding, Expr.Call written) {
    ExprBinder exprs =
        new ExprBinder(
            binding, Scope.of(binding.resolver().context().variables()), "CALL arguments");
    UserCall call =
        new UserCallBinder(exprs, written)
            .bind(/* isProcedure= */ true)
            .orElseThrow(() ->
                SqlState.UNDEFINED_FUNCTION
                    .error("procedure %s does not exist for these arguments", written.name())
                    .at(written.at()));
    if (Scalars.hasSubquery(call)) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot use subquery in CALL argument");
    }
    FunctionDefinition procedure = call.function().definition();
    Arguments arguments = new Arguments(written.arguments());
    List<Expr> outputs =
        IntStream.range(0, procedure.parameters().size())
            .filter(i -> procedure.parameters().get(i).mode().isOutput())
            .map(arguments.positionsIn(procedure).orElseThrow()::indexOf)
            .mapToObj(i -> i < 0 ? new Expr.Default(0) : arguments.values().get(i))
            .toList();
    return new PlannedCall(
        call, outputs, binding.coercions().parameterTypes(), binding.slotCount());
  }

  @Override
  public Optional<List<ResultColumn>> columns() {
    return outputs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Lists.transform(
                call.type().fields(), field -> new ResultColumn(field.name(), field.type(), 0, 0)));
  }

  @Override
  public boolean isWrite() {
    return false;
  }

  @Override
  public boolean isOneRead() {
    return false;
  }

  @Override
  public CallSite.Effect callEffect() {
    return call.site().effect();
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    if (call.evaluate(new Execution(context, parameters, slotCount)) instanceof List<?> row) {
      rows.add(row.toArray());
    }
    return new Result(rows.iterator(), "CALL", OptionalLong.of(0));
  }
}
