package dev.isochrone.sql.dml;

import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.NamedValue;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Triggers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An insert, update or delete that is ready to run.
 *
 * @param target its slots hold the row that {@code RETURNING} sees
 */
record PlannedWrite(
    Library library,
    TableScan target,
    Modification change,
    Scans scans,
    List<NamedValue> returning,
    PolicyChecks policies,
    List<Type> parameterTypes,
    int slotCount)
    implements Command {
  @Override
  public Optional<List<ResultColumn>> columns() {
    return returning.isEmpty()
        ? Optional.empty()
        : Optional.of(Lists.transform(returning, NamedValue::toResultColumn));
  }

  @Override
  public boolean isWrite() {
    return true;
  }

  @Override
  public boolean isOneRead() {
    return false;
  }

  /**
   * Runs the statement. It first announces its scans, so that the transaction can choose a moment
   * that suits all of them. If a trigger, default or check uses tables, the statement's own reads
   * must not see what it writes, so it hides its writes from them.
   */
  @Override
  public Result run(Context context, @Nullable Object[] parameters) {
    Execution run = new Execution(context, parameters, slotCount);
    scans.announce(run);
    RowWriter writer = new RowWriter(library, context);
    ChangedRows changed;
    if (Triggers.runsStatements(context, target.table())) {
      chooseSteps(context, writer);
      change.begin(writer);
      changed = context.transaction().statement().hideWrites(() -> apply(run, writer));
    } else {
      if (change instanceof Insert insert && insert.isOneBatch()) {
        writer.expectOneBatch();
      }
      changed = apply(run, writer);
    }
    writer.finish();
    return resultOf(changed);
  }

  /**
   * Makes the writer write each row before the next is computed, if a value, default or check calls
   * a volatile function that uses tables. Such a function must see the statement's earlier rows.
   */
  void chooseSteps(Context context, RowWriter writer) {
    if (change.computed().findAny().isPresent()
        && Stream.concat(
                change.computed(), RowChecks.of(library, context, target.table()).conditions())
            .distinct()
            .flatMap(value -> Scalars.parts(DefaultValue.resolve(value, context)))
            .anyMatch(part ->
                part instanceof UserCall call
                    && call.isVolatile()
                    && context.functions().usesTables(call.function()))) {
      writer.triggers().stepThrough(target.table());
    }
  }

  /** Writes all rows. The caller finishes the writer. */
  ChangedRows apply(Execution run, RowWriter writer) {
    ChangedRows changed =
        new ChangedRows(
            target,
            NamedValue.values(returning),
            RowChecks.of(library, run.context(), target.table()),
            policies,
            run);
    run.context().transaction().statement().expectWrites(target.table().spec());
    change.apply(run, writer, changed);
    return changed;
  }

  Result resultOf(ChangedRows changed) {
    return new Result(
        changed.returned().iterator(), change.verb(), OptionalLong.of(changed.count()));
  }
}
