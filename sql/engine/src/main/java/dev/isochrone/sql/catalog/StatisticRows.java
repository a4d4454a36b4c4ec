package dev.isochrone.sql.catalog;

import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.write.Sequences;
import java.util.Optional;

/**
 * The rows of {@code pg_sequences}, and of the views of statistics, most of whose counters are
 * zero.
 */
final class StatisticRows {
  private StatisticRows() {}

  static void tables(Visible visible, Rows rows) {
    visible.relations(Table.class).forEach(table -> add(rows, table));
  }

  static void tablesWithCounts(Visible visible, Rows rows) {
    visible
        .relations(Table.class)
        .forEach(table -> add(rows, table).set("n_live_tup", Sizes.rowsOf(visible, table)));
  }

  /** The sessions and transactions of this node. */
  static void databases(Visible visible, Rows rows) {
    NodeActivity node = visible.context().activity().node();
    for (Database database : Iterables.filter(visible.schema().databases(), Database::exists)) {
      rows.add()
          .set("datid", database.oid())
          .set("datname", database.name())
          .set("numbackends", node.describeIn(database.oid(), "").size())
          .set("xact_commit", node.commitsIn(database.oid()))
          .set("xact_rollback", node.rollbacksIn(database.oid()));
    }
  }

  static void indexes(Visible visible, Rows rows) {
    for (Index index : visible.relations(Index.class)) {
      add(rows, index.table()).set("indexrelid", index.oid()).set("indexrelname", index.name());
    }
  }

  @CanIgnoreReturnValue
  private static Rows.Row add(Rows rows, Table table) {
    return rows.add()
        .set("relid", table.oid())
        .set("schemaname", table.schema())
        .set("relname", table.name());
  }

  static void sequences(Visible visible, Rows rows) {
    for (Sequence sequence : visible.relations(Sequence.class)) {
      SequenceDefinition definition = sequence.definition();
      rows.add()
          .set("schemaname", sequence.schema())
          .set("sequencename", sequence.name())
          .set("data_type", definition.type().oid())
          .set("start_value", definition.start())
          .set("min_value", definition.min())
          .set("max_value", definition.max())
          .set("increment_by", definition.increment())
          .set("cycle", definition.isCycle())
          .set("cache_size", definition.cache())
          .set("last_value", lastValue(visible, sequence));
    }
  }

  /** Empty if the sequence is unused, or if rights or residency forbid reading it. */
  private static Optional<Long> lastValue(Visible visible, Sequence sequence) {
    try {
      return Sequences.lastValue(visible.context(), sequence.oid());
    } catch (SqlException e) {
      if (e.state() != SqlState.INSUFFICIENT_PRIVILEGE) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
