package dev.isochrone.sql.view;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.type.Interval;
import java.util.Optional;

/** Tells how old the rows of a materialized view are, as the statement sees them. */
public final class ViewFunctions {
  private ViewFunctions() {}

  public static void define(Overloads functions) {
    functions.scalar(
        "view_moment(regclass) text",
        call -> moment(call).map(HlcTimestamp::toString).orElse(null));
    functions.scalar(
        "view_age(regclass) interval",
        call -> moment(call).map(moment -> age(call, moment)).orElse(null));
  }

  private static Optional<HlcTimestamp> moment(FunctionCall call) {
    Context context = (Context) call.environment();
    return context
        .schema()
        .relation((int) call.integer(0))
        .flatMap(found -> found instanceof Table table ? table.materialization() : Optional.empty())
        .flatMap(view -> Progress.read(context.transaction(), view, Guard.NONE))
        .map(Progress::moment);
  }

  private static Interval age(FunctionCall call, HlcTimestamp moment) {
    return new Interval(
        0, 0, 1_000 * Math.max(0, call.environment().now().toEpochMilli() - moment.millis()));
  }
}
