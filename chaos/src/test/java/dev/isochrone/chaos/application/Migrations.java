package dev.isochrone.chaos.application;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Joiner;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** The steps that change definitions. They have few names, so that each is used again and again. */
final class Migrations {
  static final List<String> TABLES = List.of("p", "q", "r", "s");
  private static final List<String> COLUMNS = List.of("a", "b", "c", "d");
  private static final String NOT_SUPPORTED = "0A000";

  private Migrations() {}

  static void createTable(Life life) throws SQLException {
    String name = freeTableName(life);
    String key =
        life.choose.of("", " PRIMARY KEY", " PRIMARY KEY", " PRIMARY KEY" + Relation.IDENTITY);
    List<Relation.Column> fields =
        List.of(
            new Relation.Column("a", ColumnType.INT4, ""),
            newColumn(life, "b"),
            newColumn(life, "c"));
    String create =
        "CREATE TABLE %s (id int%s, %s)".formatted(name, key, Joiner.on(", ").join(fields));
    String policy = "(policy = '%s')".formatted(life.choose.of("lww", "vector", "merge"));
    boolean hasPolicy = life.isMultiMaster() && life.choose.oneIn(2);
    life.model.sql.run(create);
    life.ours(hasPolicy ? create + " WITH " + policy : create, Life.DONE);
    life.model.setLineage(name, life.model.descend(""));
    StringJoiner rows = new StringJoiner(", ");
    for (int id = life.choose.below(2); id < ColumnType.IDS - 1; id++) {
      rows.add(
          fields.stream()
              .map(field -> Row.literal(field.type().valueOrNull(life.choose)))
              .collect(joining(", ", "(" + id + ", ", ")")));
    }
    life.require("INSERT INTO " + name + " VALUES " + rows);
    if (life.isMultiMaster() && !hasPolicy) {
      life.ours("ALTER TABLE " + name + " SET " + policy, Life.DONE);
    } else if (life.isResident()) {
      life.ours("ALTER TABLE %s SET (residency = '%s')".formatted(name, Operator.BOTH), Life.DONE);
    }
  }

  static void renameTable(Life life) throws RefusedException {
    Relation table = life.table(each -> life.present().readers(each).isEmpty());
    String rename = "ALTER TABLE %s RENAME TO %s".formatted(table.name(), freeTableName(life));
    life.remember();
    life.both(rename);
  }

  static void swapTables(Life life) throws SQLException, RefusedException {
    Relation one = life.table(each -> life.present().readers(each).isEmpty());
    Relation other =
        life.table(each -> life.present().readers(each).isEmpty() && !each.equals(one));
    life.remember();
    swap(life, "ALTER TABLE ", one.name(), " RENAME TO ", other.name());
  }

  static void drop(Life life) throws SQLException, RefusedException {
    Relation relation = life.pick(life.present().relations());
    replace(
        life,
        relation,
        "DROP " + relation.kind() + " " + relation.name() + life.choose.of("", " CASCADE"));
    dropUnusedType(life);
  }

  /** The model always has the type. The cluster must get it back with the tables that need it. */
  static void dropUnusedType(Life life) throws SQLException {
    life.compare();
    if (life.present().tables().stream()
        .flatMap(table -> table.columns().stream())
        .noneMatch(column -> column.type() == ColumnType.MOOD)) {
      life.ours("DROP TYPE IF EXISTS mood", Life.DONE);
    }
  }

  static void addColumn(Life life) {
    Relation table = life.table();
    life.both(alter(table) + "ADD " + newColumn(life, freeColumnName(life, table)));
  }

  static void renameColumn(Life life) {
    Relation table = life.table();
    life.both(
        alter(table)
            + "RENAME "
            + life.pick(table.fields()).name()
            + " TO "
            + freeColumnName(life, table));
  }

  static void swapColumns(Life life) throws SQLException {
    Relation table = life.table();
    Relation.Column one = life.pick(table.fields());
    Relation.Column other = life.pick(table.fields(), each -> !each.equals(one));
    swap(life, alter(table) + "RENAME ", one.name(), " TO ", other.name());
  }

  static void dropColumn(Life life) throws RefusedException {
    Relation table = life.table();
    Relation.Column column = life.pick(table.fields());
    life.remember();
    life.both(alter(table) + "DROP " + column.name());
  }

  static void setDefault(Life life) {
    Relation table = life.table();
    Relation.Column column = life.pick(table.fields());
    life.both(
        alter(table)
            + "ALTER "
            + column.name()
            + (life.choose.oneIn(3) ? " DROP DEFAULT" : " SET" + newDefault(life, column.type())));
  }

  /** Rewrites a table. */
  static void changeType(Life life) throws RefusedException {
    Relation table = life.table();
    Relation.Column column = life.pick(table.fields(), each -> each.type().isInteger());
    String change =
        alter(table)
            + "ALTER %s TYPE %s USING 5 - %1$s"
                .formatted(column.name(), life.choose.of("int4", "int8"));
    if (hasForeignKey(table, column)) {
      life.ours(change, NOT_SUPPORTED);
    } else {
      replace(life, table, change);
    }
  }

  /** Rewrites a table under other keys. */
  static void addKey(Life life) throws RefusedException {
    Relation table = life.table(each -> !each.hasKey());
    replace(life, table, table.add(Relation.KEY));
  }

  static void addRule(Life life) {
    Relation table = life.table();
    String column = life.pick(table.fields()).name();
    List<String> rules =
        List.of(
            Relation.INDEX + "(" + column + ")",
            "UNIQUE (" + column + ")",
            "CHECK (((id <> 5) OR (" + column + " IS NULL)))");
    life.both(table.add(life.pick(rules, rule -> !table.rules().containsKey(rule))));
  }

  /** Each rule is spelled as the catalog prints it. */
  static void addIndex(Life life) {
    Relation table = life.table();
    Supplier<String> column = () -> life.pick(table.fields()).name();
    String keys =
        life.choose.of(
            "(%s)",
            "(%s DESC)",
            "(%s DESC NULLS LAST, id)",
            "(%s NULLS FIRST, id DESC)",
            "(((id %% 3)), %s)",
            "(COALESCE(%s, %1$s))");
    String rule =
        (life.choose.oneIn(3) ? Relation.UNIQUE_INDEX : Relation.INDEX)
            + keys.formatted(column.get())
            + life.choose.of("", " INCLUDE (" + column.get() + ")")
            + life.choose.of(
                "", "", " WHERE (id > 1)", " WHERE (" + column.get() + " IS NOT NULL)");
    if (!life.isMultiMaster() && life.choose.oneIn(4)) {
      rule = Relation.GIN + "((ARRAY[%s]), (ARRAY[id]))".formatted(column.get());
    }
    if (life.isMultiMaster() && rule.startsWith(Relation.UNIQUE_INDEX)) {
      life.ours(table.add(rule), NOT_SUPPORTED);
    } else if (!table.rules().containsKey(rule)) {
      life.both(table.add(rule));
    }
  }

  static void reindex(Life life) {
    life.both("REINDEX TABLE " + life.table().name());
  }

  static void addForeignKey(Life life) {
    Relation child = life.table();
    Relation.Column column =
        life.pick(child.fields(), each -> each.type().isInteger() && !hasForeignKey(child, each));
    Relation parent = life.table(Relation::hasKey);
    if (!life.choose.oneIn(4)) {
      life.both(
          "UPDATE %s SET %s = NULL WHERE %2$s NOT IN (SELECT id FROM %s)"
              .formatted(child.name(), column.name(), parent.name()));
    }
    life.both(
        child.add(
            "FOREIGN KEY (%s) REFERENCES %s ON DELETE %s%s"
                .formatted(
                    column.name(),
                    parent.name(),
                    life.choose.of("NO ACTION", "CASCADE", "SET NULL"),
                    life.choose.of("", " DEFERRABLE", " INITIALLY DEFERRED"))));
  }

  static void dropRule(Life life) throws SQLException, RefusedException {
    Relation table = life.table();
    String rule = life.pick(table.rules().keySet(), each -> !each.equals(Relation.KEY));
    life.remember();

    life.model.sql.run(table.drop(rule));
    life.ours(Snapshot.read(life.sql()).get(table.name()).drop(rule), Life.DONE);
  }

  static void replaceView(Life life) {
    life.both("CREATE OR REPLACE VIEW v AS SELECT id FROM " + life.table().name());
  }

  static void materialize(Life life) {
    if (life.present().find("m").isPresent()) {
      life.both("REFRESH MATERIALIZED VIEW m");
    } else {
      String create =
          "CREATE MATERIALIZED VIEW m %s AS SELECT id FROM "
              + life.present().find("v").orElseGet(life::table).name();
      String residency = life.isResident() ? "WITH (residency = '" + Operator.BOTH + "')" : "";
      life.ours(create.formatted(residency), life.model.sql.state(create.formatted("")));
    }
  }

  /** Runs a statement that drops or rewrites a relation. */
  private static void replace(Life life, Relation relation, String statement)
      throws RefusedException {
    Model.Moment before = life.remember();
    if (life.both(statement)) {
      life.model.keep(before, relation);
    }
  }

  private static void swap(Life life, String rename, String one, String to, String other)
      throws SQLException {
    life.require(rename + one + to + "swapped");
    life.require(rename + other + to + one);
    life.require(rename + "swapped" + to + other);
  }

  private static boolean hasForeignKey(Relation table, Relation.Column column) {
    return table.foreignKeys().stream().anyMatch(key -> key.column().equals(column.name()));
  }

  private static Relation.Column newColumn(Life life, String name) {
    ColumnType type = life.pick(List.of(ColumnType.values()));
    if (type == ColumnType.MOOD) {
      life.ours(ColumnType.CREATE_MOOD, Life.DONE, "42710");
    }
    return new Relation.Column(name, type, life.choose.oneIn(2) ? newDefault(life, type) : "");
  }

  private static String newDefault(Life life, ColumnType type) {
    Object value = type.value(life.choose);
    return " DEFAULT " + (type.isInteger() ? value : Row.literal(Optional.of(value)));
  }

  private static String freeTableName(Life life) {
    return life.pick(TABLES, name -> life.present().find(name).isEmpty());
  }

  private static String freeColumnName(Life life, Relation table) {
    return life.pick(
        COLUMNS, name -> table.columns().stream().noneMatch(column -> column.name().equals(name)));
  }

  private static String alter(Relation table) {
    return "ALTER TABLE " + table.name() + " ";
  }
}
