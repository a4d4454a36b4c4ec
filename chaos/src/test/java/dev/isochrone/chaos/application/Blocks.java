package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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

  /** Runs a migration, which commits unless one of its writes fails. */
  static void migrate(Life life) throws RefusedException {
    List<String> migration = migration(life);
    life.remember();
    life.block(migration);
  }

  /** Closes the connection in the middle of a migration. */
  static void abandon(Life life) throws SQLException {
    List<String> migration = migration(life);
    try (Sql other = life.operator.cluster.connectSql(life.choose.of(life.operator.serving()))) {
      other.run("SET search_path = " + life.schema(), "BEGIN");
      for (String statement : migration.subList(0, 1 + life.choose.below(migration.size()))) {
        life.note(statement + "; -- to be abandoned: " + other.state(statement));
      }
    }
  }

  static List<String> migration(Life life) {
    return life.choose.oneIn(2)
        ? replaceColumn(life)
        : Stream.concat(replaceTable(life).stream(), Stream.of(Writes.any(life, life.table())))
            .toList();
  }

  /** Replaces a table by a copy or a rewrite, which needs no patch. */
  static List<String> replaceTable(Life life) {
    Relation table = life.table();
    String copy =
"""
CREATE TABLE saved AS SELECT * FROM %1$s WHERE id <> %2$s
DROP TABLE %1$s
ALTER TABLE saved RENAME TO %1$s
COMMENT ON TABLE %1$s IS '%3$s'
ALTER TABLE %1$s ADD PRIMARY KEY (id)
""";
    String rewrite =
"""
ALTER TABLE %1$s ADD rewritten float DEFAULT random()
INSERT INTO %1$s (id) VALUES (20 + %2$s)
SET CONSTRAINTS ALL IMMEDIATE
ALTER TABLE %1$s DROP rewritten
""";
    return life.choose
        .of(copy, rewrite)
        .formatted(table.name(), life.choose.below(ColumnType.IDS), life.model.descend(""))
        .lines()
        .toList();
  }

  /** Replaces a column by a copy, by way of another table, between two writes. */
  static List<String> replaceColumn(Life life) {
    Relation table = life.table();
    Relation.Column column = life.pick(table.fields(), each -> each.type().isInteger());
    String steps =
        """
        SET CONSTRAINTS ALL IMMEDIATE
        CREATE TABLE saved AS SELECT id, max(%2$s) AS value FROM %1$s GROUP BY id
        ALTER TABLE %1$s DROP %2$s, ADD %2$s int
        UPDATE %1$s t SET %2$s = value FROM saved WHERE saved.id = t.id
        CREATE INDEX ON %1$s (%2$s)
        DROP TABLE saved
        """;
    List<String> statements = new ArrayList<>(List.of(Writes.any(life, life.table())));
    steps.lines().forEach(step -> statements.add(step.formatted(table.name(), column.name())));
    statements.add(Writes.deleteOf(life.table(), life.choose.below(ColumnType.IDS)));
    return statements;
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
