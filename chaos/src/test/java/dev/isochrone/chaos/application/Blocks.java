package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The steps that are transaction blocks. */
final class Blocks {
  private Blocks() {}

  /** Continues at a savepoint after each write that fails, and after some that succeed. */
  static void recover(Life life) {
    List<String> statements = new ArrayList<>();
    for (Relation table : life.choose.some(4, life::table)) {
      statements.addAll(
          List.of(
              "SAVEPOINT s",
              Writes.any(life, table),
              life.choose.of("SAVEPOINT s", "SAVEPOINT s", "SELECT 1 / 0"),
              "ROLLBACK TO s",
              "TABLE " + table.name()));
    }
    life.block(statements);
  }

  /** Writes a table, and reads it as it was. */
  static void writeInWith(Life life) {
    Relation table = life.table();
    String with = "WITH w AS (%s RETURNING *) ".formatted(Writes.any(life, table));
    String rest =
        life.choose.of(
            "SELECT * FROM w UNION ALL SELECT * FROM %s",
            "INSERT INTO %s (id) SELECT 10 + id FROM w");
    life.block(List.of(with + rest.formatted(table.name())));
  }

  /** Deletes a parent and writes a child. Mostly, the parent is back before the check. */
  static void defer(Life life) {
    Relation child = life.table(each -> !each.parents().isEmpty());
    Relation parent = life.present().get(life.pick(child.parents()));
    int id = life.choose.below(ColumnType.IDS);
    life.block(
        List.of(
            "SET CONSTRAINTS ALL DEFERRED",
            Writes.deleteOf(parent, id),
            Writes.any(life, child),
            life.choose.oneIn(3) ? Writes.any(life, parent) : Writes.insertOf(life, parent, id),
            "SET CONSTRAINTS ALL " + life.choose.of("DEFERRED", "IMMEDIATE")));
  }

  /** Locks a row, which a connection in any region must then skip. */
  static void lockRow(Life life) throws SQLException {
    Relation table = life.table();
    String id = life.pick(table.rows()).id();
    String mode = life.choose.of("KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE");
    String query =
        "SELECT id FROM %s WHERE id = %s FOR ".formatted(life.qualified(table.name()), id);
    excludeOther(life, query + mode, query + "UPDATE SKIP LOCKED");
    life.block(List.of(query + mode, Writes.any(life, table)));
  }

  /** Takes an advisory lock, which a connection in any region must then miss. */
  static void lockKey(Life life) throws SQLException {
    String write = Writes.any(life, life.table());
    String key = "(" + life.seed + ")";
    String lock = "SELECT pg_advisory_xact_lock" + life.choose.of("", "_shared") + key;
    excludeOther(life, lock, "SELECT 1 WHERE pg_try_advisory_xact_lock" + key);
    life.require("SELECT pg_advisory_lock" + key);
    life.block(List.of(write));
    life.block(List.of("SELECT pg_advisory_unlock" + key));
  }

  /** The query {@code probe} must find nothing exactly while a transaction holds a lock. */
  private static void excludeOther(Life life, String lock, String probe) throws SQLException {
    try (Sql other = life.operator.cluster.connectSql(life.choose.of(life.operator.serving()))) {
      life.note("BEGIN; %s; -- and in another connection: %s".formatted(lock, probe));
      life.sql().run("BEGIN", lock);
      assertThat(other.rows(probe)).as("what is locked").isEmpty();
      life.sql().run(life.choose.of("COMMIT", "ROLLBACK"));
      Cluster.patiently().alias("the release").until(() -> !other.rows(probe).isEmpty());
    }
  }
}
