package dev.isochrone.chaos.application;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** What differs in a life whose tables are multi-master. */
final class MultiMaster {
  /** They need transactions, homes, strong reads, or a rewrite or check of all rows. */
  static final Set<Step> LACKING =
      Set.of(
          Step.FOLLOW,
          Step.MIGRATE,
          Step.INTERRUPT,
          Step.LOCK_ROW,
          Step.GET,
          Step.SCAN,
          Step.LOOK_UP,
          Step.CHANGE_TYPE,
          Step.ADD_KEY,
          Step.ADD_RULE,
          Step.ADD_FOREIGN_KEY,
          Step.SPREAD,
          Step.RESIDE,
          Step.RELOCATE,
          Step.TRUNCATE_AND_UNDROP,
          Step.UNDROP_COLUMN);

  private MultiMaster() {}

  static List<String> mergingTables(Life life) throws SQLException {
    return life.sql()
        .rows(
            "SELECT relname FROM pg_class WHERE relnamespace = current_schema()::text::regnamespace AND 'policy=merge' = ANY (reloptions) ORDER BY 1");
  }

  /** Adds a counter for a while. Two overlapping transactions add to it. */
  static void count(Life life) throws Exception {
    String table = life.pick(mergingTables(life));
    String add = "ALTER TABLE " + table + " ADD n int8 DEFAULT 0";
    life.model.sql.run(add);
    life.ours(add + ", SET (counters = 'n')", Life.DONE);
    life.awaitCopies();
    String update = "UPDATE " + life.qualified(table) + " SET n = n + id";
    try (Sql other = life.operator.cluster.connectSql(life.pick(life.operator.serving()))) {
      other.run("BEGIN", update);
      life.require(update);
      other.run("COMMIT");
      life.model.sql.run(update);
    }
    life.awaitCopies();
    life.compare();
    life.require("ALTER TABLE " + table + " DROP n");
  }
}
