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
          Step.TRIGGER,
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
          Step.DROP_COPIES,
          Step.TRUNCATE_AND_UNDROP,
          Step.UNDROP_COLUMN);

  private MultiMaster() {}

  static List<String> tablesWith(Life life, String policy) throws SQLException {
    return life.sql()
        .rows(
            "SELECT relname FROM pg_class WHERE relnamespace = current_schema()::text::regnamespace AND 'policy=%s' = ANY (reloptions) ORDER BY 1"
                .formatted(policy));
  }

  /** Two overlapping transactions add to a counter. */
  static void count(Life life) throws Exception {
    String table = life.pick(tablesWith(life, "merge"));
    addColumn(life, table, "int8 DEFAULT 0", ", SET (counters = 'n')");
    overlap(life, table, "n + id", "n + id");
    compareAndDrop(life, table);
  }

  /** Two overlapping transactions add to a set. */
  static void collect(Life life) throws Exception {
    String table = life.pick(tablesWith(life, "merge"));
    addColumn(life, table, "text[]", ", SET (sets = 'n')");
    overlap(life, table, "array_append(n, 'x')", "array_append(n, 'y')");
    compareAndDrop(life, table);
  }

  /** Gives all rows siblings, and keeps the older ones. The commit of a single row would fail. */
  static void settle(Life life) throws Exception {
    String table =
        life.pick(tablesWith(life, "vector"), name -> life.present().get(name).rows().size() > 1);
    addColumn(life, table, "text", "");
    overlap(life, table, "'older'", "'newer'");
    life.compare();
    life.ours(
        "SELECT isochrone_keep_sibling('%1$s', id) FROM isochrone_siblings('%1$s') WHERE value ->> 'n' = 'older'"
            .formatted(table),
        Life.DONE);
    life.model.sql.run("UPDATE " + table + " SET n = 'older'");
    compareAndDrop(life, table);
  }

  private static void addColumn(Life life, String table, String type, String option)
      throws SQLException {
    String add = "ALTER TABLE " + table + " ADD n " + type;
    life.model.sql.run(add);
    life.ours(add + option, Life.DONE);
    life.awaitCopies();
  }

  /** The second value is computed before the first one commits, in any region. */
  private static void overlap(Life life, String table, String first, String second)
      throws SQLException {
    String update = "UPDATE " + life.qualified(table) + " SET n = ";
    try (Sql other = life.operator.cluster.connectSql(life.pick(life.operator.serving()))) {
      other.run("BEGIN", update + second);
      life.require(update + first);
      other.run("COMMIT");
      life.model.sql.run(update + second);
    }
    life.awaitCopies();
  }

  private static void compareAndDrop(Life life, String table) throws SQLException {
    life.block(List.of("SELECT id, n FROM " + table + " ORDER BY id, n"));
    life.require("ALTER TABLE " + table + " DROP n");
  }
}
