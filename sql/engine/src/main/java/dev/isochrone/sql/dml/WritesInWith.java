package dev.isochrone.sql.dml;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A statement with writes in its {@code WITH} clause, or in its functions. Its parts run one after
 * the other, each to its end, and none reads what another has written. Constraints between rows are
 * checked last.
 *
 * @param before the writes whose returned rows are used, in their written order
 * @param after the others. As in PostgreSQL, they follow the main part, and the last runs first
 * @param slotCount how many places for values an execution needs; unrelated to the slots of
 *     partitions
 * @param callEffect what the user's functions that the statement calls may do with tables
 */
record WritesInWith(
    Library library,
    List<PlannedWrite> before,
    Command main,
    List<PlannedWrite> after,
    int slotCount,
    CallSite.Effect callEffect)
    implements Command {

  /**
   * The plan node for one mention of a write's name, as in {@code SELECT * FROM moved}. It reads
   * the rows that the write has returned.
   */
  record Returned(String name, Function<Execution, RowSpool> rows, List<ValueSlot> outputs)
      implements Node {
    @Override
    public Cursor open(Execution run) {
      return Cursors.over(rows.apply(run).iterator(), outputs, run);
    }

    @Override
    public List<Scalar> scalars() {
      return List.of();
    }

    @Override
    public String describe(ScalarText text) {
      return "Read " + name;
    }
  }

  /** The rows that a write has returned in this run. */
  static RowSpool rowsOf(PlannedWrite write, Execution run) {
    return run.once(
        write,
        () -> {
          throw new IllegalStateException("a write runs before its uses");
        });
  }

  /** All parts, in the order in which they run. */
  List<Command> parts() {
    return ImmutableList.<Command>builder().addAll(before).add(main).addAll(after).build();
  }

  @Override
  public List<Type> parameterTypes() {
    return main.parameterTypes();
  }

  @Override
  public Optional<List<ResultColumn>> columns() {
    return main.columns();
  }

  @Override
  public boolean isWrite() {
    return parts().stream().anyMatch(Command::isWrite);
  }

  @Override
  public boolean isOneRead() {
    return false;
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    return run(context, parameters, Long.MAX_VALUE);
  }

  @Override
  public Result run(Context context, @Nullable Object[] parameters, long rowsMax) {
    Execution run = new Execution(context, parameters, slotCount);
    // Tells the transaction what all parts will read, so that it can choose one snapshot that suits
    // them all.
    new Scans(parts().stream().flatMap(part -> scansOf(part).expected(run).all().stream()).toList())
        .announce(run);
    RowWriter writer = new RowWriter(library, context);
    // A trigger or function can run a nested statement that moves a row to another home, which
    // changes the row's key. A later part of this statement would still lock or write that row by
    // the old key from its snapshot. So nested statements may not move rows if any part writes.
    context.workspace().nesting().setNeedsKeys(isWrite());
    for (PlannedWrite write : Iterables.filter(parts(), PlannedWrite.class)) {
      if (callEffect == CallSite.Effect.WRITE
          || Triggers.runsStatements(context, write.target().table())) {
        // A volatile function that uses tables must see the write's earlier rows. If there is one,
        // the writer writes each row before the next is computed.
        write.chooseSteps(context, writer);
      }
    }
    // Within hideWrites, plain reads don't see what the parts write.
    Result result =
        context
            .transaction()
            .statement()
            .hideWrites(() -> {
              before.forEach(write -> runWrite(write, run, writer));
              Result ofMain = runMain(run, writer, rowsMax);
              after.forEach(write -> runWrite(write, run, writer));
              return ofMain;
            });
    writer.finish();
    return result;
  }

  static Scans scansOf(Command part) {
    return part instanceof PlannedWrite write ? write.scans() : ((PlannedQuery) part).scans();
  }

  /** Runs a write, and keeps its returned rows in the run, where {@code rowsOf} finds them. */
  private static void runWrite(PlannedWrite write, Execution run, RowWriter writer) {
    RowSpool _ = run.once(write, () -> write.apply(run, writer).returned());
  }

  private Result runMain(Execution run, RowWriter writer, long rowsMax) {
    if (main instanceof PlannedWrite write) {
      return write.resultOf(write.apply(run, writer));
    }
    Node query = ((PlannedQuery) main).node();
    RowSpool rows = new RowSpool(run.memory());
    for (Node.Cursor cursor = query.open(run); rows.size() < rowsMax && cursor.next(); ) {
      rows.add(run.evaluate(query.outputs()));
    }
    return new Result(rows.iterator(), "SELECT", OptionalLong.empty());
  }
}
