package dev.isochrone.sql.ddl;

import com.google.common.collect.Sets;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.TableLoad;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of a table into a successor with another layout, in one load. The table is closed
 * to writes meanwhile, and keeps its old definition until the load commits.
 *
 * @param conversion changes a row in place. Both tables have the same columns
 */
record Rewrite(Table before, Consumer<@Nullable Object[]> conversion) {
  /**
   * Plans new values for a column.
   *
   * @param computed the stored fields whose new values a restore can't derive from the old ones
   */
  static void plan(
      Edit edit,
      Table table,
      TableDefinition definition,
      Set<String> computed,
      Consumer<@Nullable Object[]> conversion) {
    layOut(edit, table, definition, table.spec().placement(), table.spec().partitionKeyColumns());
    noteComputed(edit, table, computed);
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
    noteComputed(edit, table, Set.of());
    edit.then(new Rewrite(table, row -> {}));
  }

  /**
   * Tells restores by which fields they can't find an erased row in the old table. That includes
   * the fields that vanish, because later columns may take their names.
   */
  private static void noteComputed(Edit edit, Table before, Set<String> computed) {
    Table after = edit.current(before);
    Set<String> vanished = Sets.difference(fieldsOf(before.spec()), fieldsOf(after.spec()));
    TableAttributes attributes = after.spec().attributes();
    Ancestry ancestry =
        attributes.ancestry().withComputed(Sets.union(computed, vanished), before.spec().id());
    edit.put(after.spec().with(attributes.with(ancestry)), after.object().definition());
  }

  private static Set<String> fieldsOf(TableSpec table) {
    return Stream.concat(
            table.key().stream().map(KeyColumn::name), table.columns().stream().map(Column::name))
        .collect(Collectors.toSet());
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

  /** A row keeps its hidden key, so that an erasure by that key finds the row in backups. */
  private KeyPart hiddenKey(@Nullable Object[] row, Context context) {
    return before.codec().hasHiddenKey()
        ? KeyValues.last(RowCodec.keyOf(row))
        : RowWriter.randomKey(context);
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
                    .map(row -> after.codec().withKey(row, () -> hiddenKey(row, context)))
                    .toList(),
                context);
          });
      load.commit();
    }
  }
}
