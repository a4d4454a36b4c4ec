package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.TableLoad;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of a table into a successor with another layout, in one load. The table is closed
 * to writes meanwhile, and keeps its old definition until the load commits.
 *
 * @param conversion changes a row in place. Both tables have the same columns
 */
record Rewrite(Table before, Consumer<@Nullable Object[]> conversion) {
  /** Plans new values for a column. */
  static void plan(
      Edit edit, Table table, TableDefinition definition, Consumer<@Nullable Object[]> conversion) {
    layOut(edit, table, definition, table.spec().placement(), table.spec().partitionKeyColumns());
    edit.then(new Rewrite(table, conversion));
  }

  /** Plans another key or placement; see {@link Layouts#apply}. */
  static void planKey(
      Edit edit,
      Table table,
      TableDefinition definition,
      Placement placement,
      int partitionKeyColumns) {
    layOut(edit, table, definition, placement, partitionKeyColumns);
    edit.then(new Rewrite(table, row -> {}));
  }

  private static void layOut(
      Edit edit,
      Table table,
      TableDefinition definition,
      Placement placement,
      int partitionKeyColumns) {
    if (edit.store().hasSubjects(table.spec())) {
      throw SqlException.notSupported("rewriting a table that has subjects");
    }
    Layouts.apply(edit, table, definition, placement, partitionKeyColumns);
    Table after = edit.current(table);
    for (Index index : after.allIndexes()) {
      if (!index.isKey() && !index.isLost() && !placement.equals(table.spec().placement())) {
        SqlObject entries = edit.schema().object(index.definition().entries()).orElseThrow();
        TableSpec old = entries.spec();
        TableSpec moved =
            EntryCodec.newSpec(
                old.id(),
                old.name(),
                Indexes.placement(edit, after, index.definition()),
                old.attributes());
        edit.put(moved.with(old.load()), entries.definition());
      }
    }
  }

  void run(Edit edit) {
    Context context = edit.context();
    Table after = edit.current(before);
    RowWriter.checkWritable(edit.schema(), after);
    RowChecks checks = RowChecks.of(edit.library(), context, after);
    try (TableLoad load =
        new TableLoad(
            edit.store(), edit.draft().basis().stored(), List.of(after), context::checkCancelled)) {
      RowBatches.forEach(
          context,
          before,
          (rows, reader) -> {
            for (@Nullable Object[] row : rows) {
              conversion.accept(row);
              checks.checkExisting(row, context);
            }
            load.insertExisting(
                after,
                rows.stream()
                    .map(row -> after.codec().withKey(row, () -> RowWriter.randomKey(context)))
                    .toList(),
                context);
          });
      load.commit();
    }
  }
}
