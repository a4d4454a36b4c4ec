package dev.isochrone.sql.dml;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** {@code EXPLAIN}. It reads no rows, unless it is to run its statement. */
record Explain(Command command, boolean isAnalyze) implements Command {
  @Override
  public List<Type> parameterTypes() {
    return command.parameterTypes();
  }

  @Override
  public Optional<List<ResultColumn>> columns() {
    return Optional.of(List.of(new ResultColumn("QUERY PLAN", Types.TEXT, 0, 0)));
  }

  @Override
  public boolean isWrite() {
    return isAnalyze && command.isWrite();
  }

  @Override
  public boolean isOneRead() {
    return false;
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    PlanText text = new PlanText(new Execution(context, parameters, 0));
    List<String> lines =
        new ArrayList<>(
            command instanceof PlannedWrite write
                ? text.of(write)
                : text.of(((PlannedQuery) command).node()));
    if (isAnalyze) {
      lines.add(measure(context, parameters));
    }
    return new Result(
        lines.stream().<@Nullable Object[]>map(line -> new Object[] {line}).iterator(),
        "EXPLAIN",
        OptionalLong.empty());
  }

  private String measure(Context context, @Nullable Object[] parameters) {
    int roundTripsBefore = context.transaction().roundTrips();
    Instant start = context.now();
    Result result = command.run(context, parameters);
    long returned = Iterators.size(result.rows());
    return "Ran, without a commit: %s rows, %s ms, %s round trips between regions"
        .formatted(
            result.count().orElse(returned),
            Duration.between(start, context.now()).toMillis(),
            context.transaction().roundTrips() - roundTripsBefore);
  }
}
