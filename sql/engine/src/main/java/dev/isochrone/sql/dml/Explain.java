package dev.isochrone.sql.dml;

import com.google.common.collect.Iterators;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** {@code EXPLAIN}. It reads no rows, unless it is to run its statement. */
record Explain(Command command, boolean isAnalyze, boolean isJson) implements Command {
  @Override
  public List<Type> parameterTypes() {
    return command.parameterTypes();
  }

  @Override
  public Optional<List<ResultColumn>> columns() {
    return Optional.of(
        List.of(new ResultColumn("QUERY PLAN", isJson ? Types.JSON : Types.TEXT, 0, 0)));
  }

  @Override
  public boolean isWrite() {
    return isAnalyze && command.isWrite();
  }

  @Override
  public CallSite.Effect callEffect() {
    return command.callEffect();
  }

  @Override
  public boolean isOneRead() {
    return false;
  }

  @Override
  public Optional<ReadLevel> tableLevel(Store store) {
    return command.tableLevel(store);
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    if (command instanceof PlannedQuery query
        && !query.scans().all().isEmpty()
        && !context.transaction().isStrong()) {
      // A read that is not strong is served by copies as of some moment. It chooses that moment
      // first, because the moment decides which indexes it can use.
      query.scans().announce(new Execution(context, parameters, query.slotCount()));
    }
    PlanText text = new PlanText(new Execution(context, parameters, 0));
    List<String> lines = new ArrayList<>(text.of(command));
    if (isAnalyze) {
      lines.addAll(measure(context, parameters));
    }
    return new Result(
        (isJson ? List.of(PlanJson.of(lines)) : lines)
            .stream().<@Nullable Object[]>map(line -> new Object[] {line}).iterator(),
        "EXPLAIN",
        OptionalLong.empty());
  }

  private List<String> measure(Context context, @Nullable Object[] parameters) {
    SqlTransaction transaction = context.transaction();
    Traffic traffic = new Traffic();
    transaction.stored().measure(Optional.of(traffic));
    int roundTripsBefore = transaction.stored().roundTrips();
    Instant start = context.now();
    long rows;
    try {
      Result result = command.run(context, parameters);
      rows = result.count().orElse(Iterators.size(result.rows()));
    } finally {
      transaction.stored().measure(Optional.empty());
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Ran, without a commit: %s rows, %s ms, %s round trips between regions"
            .formatted(
                rows,
                Duration.between(start, context.now()).toMillis(),
                transaction.stored().roundTrips() - roundTripsBefore));
    if (context.authority().hasMetPolicies() && !context.authority().current().isSuperuser()) {
      return lines; // The other figures would count hidden rows.
    }
    lines.addAll(describe(traffic, context.store().region()));
    lines.add(
        "Memory: %s at most, and %s on disk"
            .formatted(size(context.memory().peakBytes()), size(context.memory().spilledBytes())));
    lines.add(
        "Age: "
            + (transaction.isStrong() && !traffic.hasReadCopies()
                ? "none; a strong read has all earlier commits"
                : transaction
                    .snapshot()
                    .moment()
                    .map(at ->
                        "%s ms, as of %s"
                            .formatted(Math.max(0, start.toEpochMilli() - at.millis()), at))
                    .orElse("unknown; the copies were read as they were")));
    return lines;
  }

  private static List<String> describe(Traffic traffic, Region here) {
    List<String> lines = new ArrayList<>();
    Traffic.Usage crossed = Traffic.Usage.NONE;
    for (Map.Entry<Region, Traffic.Usage> each : traffic.byRegion().entrySet()) {
      Traffic.Usage usage = each.getValue();
      boolean isHere = each.getKey().equals(here);
      lines.add(
          "  %s%s: read %s rows, returned %s in %s; %s requests took %s ms"
              .formatted(
                  each.getKey(),
                  isHere ? " (here)" : "",
                  usage.rowsRead(),
                  usage.rowsReturned(),
                  size(usage.bytesReceived()),
                  usage.requests(),
                  usage.waited().toMillis()));
      crossed = isHere ? crossed : crossed.plus(usage);
    }
    lines.add(
        crossed.requests() == 0
            ? "Between regions: nothing"
            : "Between regions: sent %s, received %s rows in %s"
                .formatted(
                    size(crossed.bytesSent()),
                    crossed.rowsReturned(),
                    size(crossed.bytesReceived())));
    return lines;
  }

  private static String size(long bytes) {
    return bytes < 10_000
        ? bytes + " B"
        : bytes < 10_000_000 ? bytes / 1_000 + " kB" : bytes / 1_000_000 + " MB";
  }
}
