package dev.isochrone.sql.catalog;

import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Table;
import java.util.List;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Estimates sizes from the planner's samples: the bytes of the values in one copy, without
 * compression and history. A table without a sample counts as empty.
 */
final class Sizes {
  private static final int NUMBER_BYTES = 8;
  private static final int ROW_BYTES = 24;
  private static final int ENTRY_BYTES = 48;

  private Sizes() {}

  static void define(Overloads functions) {
    for (String name : List.of("pg_relation_size(regclass)", "pg_table_size(regclass)")) {
      functions.scalar(name + " int8", call -> of(call, Sizes::ofOwn));
    }
    functions.scalar("pg_indexes_size(regclass) int8", call -> of(call, Sizes::ofIndexes));
    functions.scalar("pg_total_relation_size(regclass) int8", call -> of(call, Sizes::ofAll));
    functions.scalar("pg_database_size(name) int8", Sizes::ofDatabase);
  }

  /** A session has no samples of other databases. */
  private static long ofDatabase(FunctionCall call) {
    Visible visible = Visible.of(call);
    return call.text(0).equals(visible.schema().database().name())
        ? visible.relations(Table.class).stream().mapToLong(table -> ofAll(visible, table)).sum()
        : 0;
  }

  static long rowsOf(Visible visible, Table table) {
    return visible.context().sample(table).map(sample -> Math.round(sample.rowCount())).orElse(0L);
  }

  private static @Nullable Long of(FunctionCall call, ToLongBiFunction<Visible, Relation> size) {
    Visible visible = Visible.of(call);
    return visible
        .entry(call.integer(0))
        .map(entry ->
            entry.relation().map(relation -> size.applyAsLong(visible, relation)).orElse(0L))
        .orElse(null);
  }

  private static long ofOwn(Visible visible, Relation relation) {
    if (relation instanceof Index index) {
      return index.isKey() ? 0 : ENTRY_BYTES * rowsOf(visible, index.table());
    } else if (!(relation instanceof Table)) {
      return 0;
    }
    Table table = (Table) relation;
    return visible
        .context()
        .sample(table)
        .map(sample ->
            Math.round(
                sample.rowCount()
                    * sample.rows().stream()
                        .mapToLong(row -> ofRow(visible, table, row))
                        .average()
                        .orElse(0)))
        .orElse(0L);
  }

  private static long ofRow(Visible visible, Table table, @Nullable Object[] row) {
    long bytes = ROW_BYTES;
    for (int at = 0; at < table.columns().size(); at++) {
      Object value = row[at];
      bytes +=
          value == null
              ? 0
              : value instanceof Number
                  ? NUMBER_BYTES
                  : table.columns().get(at).type().format(value, visible.context()).length();
    }
    return bytes;
  }

  private static long ofIndexes(Visible visible, Relation relation) {
    return relation instanceof Table table
        ? table.allIndexes().stream().mapToLong(index -> ofOwn(visible, index)).sum()
        : 0;
  }

  private static long ofAll(Visible visible, Relation relation) {
    return ofOwn(visible, relation) + ofIndexes(visible, relation);
  }
}
