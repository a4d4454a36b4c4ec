package dev.isochrone.chaos.application;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.List;

/** The steps in which the cluster deletes rows by rules of its own: expiry and erasure. */
final class Removals {
  private Removals() {}

  /** Gives a table a ttl, until only those expired rows are left that foreign keys hold. */
  static void expire(Life life) throws SQLException {
    Relation table = life.table(any -> !life.isMultiMaster() || life.operator.areAllServing());
    String column = life.pick(table.fields(), each -> each.type() == ColumnType.TIMESTAMPTZ).name();
    Sql model = life.model.sql;
    String expired = "SELECT ctid FROM %s WHERE %s < now()".formatted(table.name(), column);
    String delete = "DELETE FROM " + table.name() + " WHERE ctid = '%s'";
    for (boolean hasDeleted = true; hasDeleted; ) {
      hasDeleted =
          model.rows(expired).stream()
              .anyMatch(row -> model.state(delete.formatted(row)).equals(Life.DONE));
    }
    life.set(table, "ttl", column);
    Cluster.patiently().untilAsserted(life::compare);
    life.set(table, "ttl", "none");
  }

  static void erase(Life life) throws SQLException {
    eraseIn(life, life.table(each -> each.hasKey() && life.operator.areAllServing()));
  }

  static void eraseIn(Life life, Relation table) throws SQLException {
    int id = life.choose.below(ColumnType.IDS);
    declareCascades(life);
    if (life.choose.oneIn(2)) {
      life.ours("SELECT erase('%s', %s)".formatted(table.name(), id), Life.DONE);
    } else {
      life.command("erase %s %s --yes".formatted(life.qualified(table.name()), id)).requireDone();
    }
    life.model.erase(life.step(), table.name(), id);
  }

  /** Gives a subject a row and children, and erases it. No other step writes a negative id. */
  static void eraseSubject(Life life) throws Exception {
    List<String> merging = MultiMaster.tablesWith(life, "merge"); // Encrypted rows can't merge.
    Relation table = life.table(each -> each.hasKey() && !merging.contains(each.name()));
    int id = -life.step();
    String subject = life.schema() + id;
    life.ours(
        "SELECT create_subject('%s', '%s', '%s/%s')"
            .formatted(subject, life.operator.newKey(subject), table.name(), id),
        Life.DONE);
    Writes.insert(life, table, id);
    for (ForeignKey key : life.present().keysTo(table)) {
      life.both(
          "UPDATE %s SET %s = %s WHERE id = %s"
              .formatted(key.child().name(), key.column(), id, life.choose.below(ColumnType.IDS)));
    }
    declareCascades(life);
    life.compare();
    life.remember();
    life.ours("SELECT erase_subject('%s')".formatted(subject), Life.DONE);
    life.model.erase(life.step(), table.name(), id);
  }

  /** An erasure refuses a nullable foreign key without an action. */
  private static void declareCascades(Life life) throws SQLException {
    for (ForeignKey key : Snapshot.read(life.sql()).foreignKeys()) {
      if (!key.hasAction()) {
        life.ours(
            "COMMENT ON CONSTRAINT %s ON %s IS '@erase cascade'"
                .formatted(key.name(), key.child().name()),
            Life.DONE);
      }
    }
  }
}
