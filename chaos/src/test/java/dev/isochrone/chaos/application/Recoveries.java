package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps that bring back the past. Every remembered moment must be restorable. */
final class Recoveries {
  private Recoveries() {}

  /** Remembers a moment between two rounds of the backup. Other moments lie anywhere. */
  static void backUp(Life life) throws RefusedException {
    life.backup().reach(Cluster.now());
    life.backup().reach(life.remember().time());
  }

  static void restoreCopy(Life life) throws SQLException {
    Model.Moment moment = life.pick(life.model.moments);
    Relation table = life.pick(moment.snapshot().tables());
    runRestore(
            life,
            moment,
            " --table " + life.qualified(table.name()) + " --as " + life.qualified("copied"))
        .requireDone();
    var _ = readRestored(life, moment, table, "copied");
    life.ours("DROP TABLE copied", Life.DONE);
  }

  /** Restores a relation with its parents or sources, under the names that they had. */
  static void restore(Life life) throws SQLException {
    Model.Moment moment = life.pick(life.model.moments);
    List<Relation> wanted = moment.snapshot().withNeeds(life.pick(moment.snapshot().relations()));
    List<String> names = Lists.transform(wanted, Relation::name);
    free(life, names);
    Cluster.Result result =
        runRestore(
            life,
            moment,
            names.stream().map(name -> " --table " + life.qualified(name)).collect(joining()));
    if (!result.isDone() && wanted.stream().anyMatch(each -> mayHaveOrphans(life, moment, each))) {
      result.requireRefused("--waive foreign-keys");
      return;
    }
    result.requireDone();
    List<Relation> restored = new ArrayList<>();
    for (Relation each : wanted) {
      restored.add(each.isTable() ? readRestored(life, moment, each, each.name()) : each);
    }
    life.model.recreate(restored, life.model::descend);
    Relation last = wanted.get(wanted.size() - 1);
    if (last.isMaterialized()) {
      checkRestoredView(life, moment, last);
      life.require("REFRESH MATERIALIZED VIEW " + last.name());
    }
  }

  /** Requires the rows of the moment, without the erased ones. */
  private static Relation readRestored(Life life, Model.Moment moment, Relation table, String name)
      throws SQLException {
    List<Row> rows = Row.query(life.sql(), "TABLE " + name);
    Snapshot left = life.model.spared(moment);
    List<Row> spared = left.detach(table, left.get(table.name()).rows());
    List<String> erased = life.model.erasedSince(moment, table);
    assertThat(left.detach(table, rows))
        .as("the restored rows of %s", table.name())
        .isSubsetOf(left.detach(table, table.rows()))
        .noneMatch(row -> erased.contains(row.id()))
        .filteredOn(spared::contains)
        .containsExactlyInAnyOrderElementsOf(spared);
    return table.with(rows);
  }

  private static boolean mayHaveOrphans(Life life, Model.Moment moment, Relation table) {
    Snapshot spared = life.model.spared(moment);
    List<String> erased = life.model.erasedSince(moment, table);
    return table.rows().stream()
        .filter(row -> !erased.contains(row.id()))
        .anyMatch(
            row -> table.foreignKeys().stream().anyMatch(key -> spared.lacksParent(key, row)));
  }

  /** A materialized view has its former rows, or after an erasure it may wait for a refresh. */
  private static void checkRestoredView(Life life, Model.Moment moment, Relation view)
      throws SQLException {
    String query = "TABLE " + view.name();
    List<String> erased =
        moment.snapshot().tables().stream()
            .filter(table -> moment.snapshot().readers(table).contains(view))
            .flatMap(table -> life.model.erasedSince(moment, table).stream())
            .toList();
    if (!life.model.hasErasedSince(moment) || !life.sql().state(query).equals("55000")) {
      assertThat(Row.query(life.sql(), query))
          .as("the restored view")
          .isEqualTo(view.rows())
          .noneMatch(row -> erased.contains(row.id()));
    }
  }

  /** The table must come back with its views, and with its foreign keys in both directions. */
  static void dropAndUndrop(Life life) throws SQLException, RefusedException {
    Relation table = life.table();
    int id = requireNonNull(life.tableIds().get(table.name()));
    life.ours("DROP TABLE " + table.name() + " CASCADE", Life.DONE);
    life.undrop(id);
    String unchecked =
        "SELECT conname FROM pg_constraint WHERE NOT convalidated AND connamespace = current_schema()::text::regnamespace";
    Cluster.patiently().until(() -> life.sql().rows(unchecked), List::isEmpty);
    for (Relation view : life.present().readers(table)) {
      if (view.isMaterialized()) {
        life.require("REFRESH MATERIALIZED VIEW " + view.name());
      }
    }
  }

  /** The model never truncates. A row that is erased in between must stay away. */
  static void truncateAndUndrop(Life life) throws SQLException, RefusedException {
    Relation table = life.table();
    Model.Moment before = life.remember();
    life.ours(
        "TRUNCATE " + table.name() + life.choose.of("", " RESTART IDENTITY") + " CASCADE",
        Life.DONE);
    // A child that the erasure can't detach would return without its parent.
    if (table.hasKey()
        && life.operator.areAllServing()
        && life.present().foreignKeys().stream().noneMatch(ForeignKey::setsNull)) {
      Removals.eraseIn(life, table);
    }
    life.command(
            "table undrop %s --cascade --as-of %s"
                .formatted(life.qualified(table.name()), before.time()))
        .requireDone();
    if (life.present().find("m").isPresent()) {
      life.require("REFRESH MATERIALIZED VIEW m");
    }
  }

  /**
   * Drops a column, writes the table, and undrops the column. The model moves the values to a new
   * last column, which it hides under another name.
   */
  static void undropColumn(Life life) throws SQLException, RefusedException {
    Relation table = life.table();
    Relation.Column column = life.pick(table.fields());
    String alter = "ALTER TABLE " + table.name();
    life.remember();
    life.model.sql.run(
        alter + " ADD " + new Relation.Column("hidden", column.type(), column.options()),
        "UPDATE %s SET hidden = %s".formatted(table.name(), column.name()));
    life.require(alter + " DROP " + column.name());
    if (table.hasKey() && life.operator.areAllServing()) {
      Removals.eraseIn(life, table);
    }
    life.both(
        "UPDATE %s SET id = id WHERE id <= %s"
            .formatted(table.name(), life.choose.below(ColumnType.IDS)));
    life.both(
        "INSERT INTO %s (id) VALUES (%s)"
            .formatted(table.name(), life.choose.below(ColumnType.IDS)));
    if (life.choose.oneIn(3)) {
      life.require(alter + " ADD rewritten float DEFAULT random()");
      life.require(alter + " DROP rewritten");
    }
    life.command(
            "table undrop %s --column %s".formatted(life.qualified(table.name()), column.name()))
        .requireDone();
    life.model.sql.run(alter + " RENAME hidden TO " + column.name());
  }

  /**
   * Brings back a table without views and foreign keys, which an earlier step dropped or rewrote.
   */
  static void undrop(Life life) throws SQLException, RefusedException {
    Model.Kept kept = life.pick(life.model.kept);
    Relation table = kept.table();
    for (Relation successor : life.present().tables()) {
      if (successor.lineage().equals(table.lineage())) {
        life.require("DROP TABLE " + successor.name() + " CASCADE");
      }
    }
    free(life, List.of(table.name()));
    life.model.kept.remove(kept);
    int id = requireNonNull(kept.moment().tableIds().get(table.name()));
    if (!life.model.hasErasedSince(kept.moment(), table)) {
      life.undrop(id);
      life.model.recreate(List.of(table), lineage -> lineage);
      dropInherited(life, table);
    } else {
      assertThatThrownBy(() -> life.undrop(id)).hasMessageContaining("--waive-erasures");
    }
  }

  /**
   * An undrop also brings the views and foreign keys that were dropped with a later form of its
   * table.
   */
  private static void dropInherited(Life life, Relation table) throws SQLException {
    if (!life.model.referenced.contains(table.lineage())) {
      return;
    }
    if (life.present().find("m").isEmpty()) {
      life.ours("DROP MATERIALIZED VIEW IF EXISTS m", Life.DONE);
    }
    if (life.present().find("v").isEmpty()) {
      life.ours("DROP VIEW IF EXISTS v", Life.DONE);
    }
    for (Relation child : Snapshot.read(life.sql()).tables()) {
      for (String rule : child.rules().keySet()) {
        if (rule.contains("REFERENCES " + table.name())) {
          life.ours(child.drop(rule), Life.DONE);
        }
      }
    }
  }

  /** Renames or drops the relations that have these names. */
  private static void free(Life life, List<String> names) throws SQLException {
    for (String name : names) {
      life.compare();
      Snapshot present = life.present();
      Optional<String> spare =
          Migrations.TABLES.stream()
              .filter(other -> present.find(other).isEmpty() && !names.contains(other))
              .findFirst();
      if (present.find(name).isPresent()) {
        Relation holder = present.get(name);
        boolean canRename =
            holder.isTable() && present.readers(holder).isEmpty() && spare.isPresent();
        life.require(
            canRename && life.choose.oneIn(2)
                ? "ALTER TABLE " + name + " RENAME TO " + spare.get()
                : "DROP " + holder.kind() + " " + name + " CASCADE");
      }
    }
    Migrations.dropUnusedType(life);
  }

  private static Cluster.Result runRestore(Life life, Model.Moment moment, String tables) {
    // The backup may lack what has happened since the moment, except erasures.
    boolean isCurrent = life.choose.oneIn(3) || life.model.hasErasedSince(moment);
    life.backup().reach(isCurrent ? Cluster.now() : moment.time());
    return life.command(
        "restore --at " + moment.time() + tables + " --from " + life.backup().place);
  }
}
