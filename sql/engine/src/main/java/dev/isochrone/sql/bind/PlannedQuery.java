package dev.isochrone.sql.bind;

import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query that is ready to run.
 *
 * @param node the root of its plan
 * @param scans all table scans of the plan, also those of subqueries
 * @param slotCount how many places for values an execution needs; unrelated to the slots of
 *     partitions
 * @param isWrite whether it writes or locks rows
 * @param site the tables that it uses, and what the user's functions that it calls may do with
 *     tables
 * @param widths the number of columns of each relation that it names, by the relation's OID. A
 *     user's function that it calls is listed with 0. A view stores this map as the list of what it
 *     uses
 * @param usedColumns the numbers of the columns that it names, by the OID of their relation
 */
public record PlannedQuery(
    Node node,
    Scans scans,
    List<ResultColumn> resultColumns,
    List<Type> parameterTypes,
    int slotCount,
    boolean isWrite,
    CallSite site,
    Map<Integer, Integer> widths,
    Map<Integer, Set<Integer>> usedColumns)
    implements Command {
  @Override
  public Optional<List<ResultColumn>> columns() {
    return Optional.of(resultColumns);
  }

  /** One element for each mention of a table, also in views. */
  public List<Table> reads() {
    return site.reads();
  }

  @Override
  public CallSite.Effect callEffect() {
    return site.effect();
  }

  @Override
  public boolean isOneRead() {
    Node last = node;
    while (last instanceof Project || last instanceof Filter || last instanceof Limit) {
      last = last.inputs().get(0);
    }
    return callEffect() == CallSite.Effect.NONE
        && reads().size() == 1
        && last instanceof TableScan scan
        && scan.isOneRow()
        && !isWrite;
  }

  @Override
  public Optional<ReadLevel> tableLevel(Store store) {
    return (isWrite || callEffect() != CallSite.Effect.NONE)
        ? Optional.empty()
        : scans.tableLevel(store);
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    Execution run = new Execution(context, parameters, slotCount);
    // Tell the transaction what the query will read, so that it can choose a snapshot that suits
    // all scans.
    scans.announce(run);
    return new Result(
        Cursors.rows(node, run), "SELECT", OptionalLong.empty(), () -> scans.homes(run));
  }
}
