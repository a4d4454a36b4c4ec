package dev.isochrone.sql.dml;

import dev.isochrone.model.access.Action;
import dev.isochrone.sql.bind.RowSecurity;
import dev.isochrone.sql.bind.RowSecurity.Condition;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Write;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The policies of row-level security that the rows of a write must meet, or else it fails.
 *
 * @param written for each inserted or updated row
 * @param existing for the row that {@code ON CONFLICT DO UPDATE} finds
 * @param replacing for the row that {@code ON CONFLICT DO UPDATE} writes
 */
record PolicyChecks(
    TableScan target,
    List<Condition> written,
    List<Condition> existing,
    List<Condition> replacing) {
  /**
   * Collects the policies of a write.
   *
   * @param reads whether the statement uses values of its table. Its rows must then also meet the
   *     policies for {@code SELECT}
   */
  static PolicyChecks of(Target target, Write write, boolean reads) {
    RowSecurity security = target.binding().security();
    TableScan scan = target.scan();
    BiFunction<Privilege, Boolean, List<Condition>> of =
        (command, isForNewRows) ->
            Cursors.concat(
                security.conditions(scan, command, isForNewRows),
                reads
                    ? security.conditions(scan, Privilege.SELECT, /* isForNewRows= */ false)
                    : List.of());
    if (write instanceof Write.Insert insert && updates(insert)) {
      return new PolicyChecks(
          scan,
          of.apply(Privilege.INSERT, true),
          of.apply(Privilege.UPDATE, false),
          of.apply(Privilege.UPDATE, true));
    }
    return new PolicyChecks(
        scan,
        write instanceof Write.Delete
            ? List.of()
            : of.apply(write instanceof Write.Insert ? Privilege.INSERT : Privilege.UPDATE, true),
        List.of(),
        List.of());
  }

  static boolean updates(Write.Insert insert) {
    return insert.onConflict().filter(clause -> !clause.assignments().isEmpty()).isPresent();
  }

  void verify(List<Condition> conditions, @Nullable Object[] row, Execution run) {
    for (Condition condition : conditions) {
      ChangedRows.load(target.outputs(), row, run);
      if (!Boolean.TRUE.equals(condition.test().evaluate(run))) {
        run.context()
            .store()
            .access()
            .recordRefusal(
                run.context().authority().user(),
                Action.WRITE,
                target.table().spec().visibleName());
        throw SqlState.INSUFFICIENT_PRIVILEGE.error(
            "new row violates row-level security policy%s for table \"%s\"",
            condition.policy().map(name -> " \"" + name + "\"").orElse(""), target.table().name());
      }
    }
  }
}
