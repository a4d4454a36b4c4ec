package dev.isochrone.sql.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The rows of {@code information_schema} about constraints. */
final class StandardConstraintRows {
  private StandardConstraintRows() {}

  static void constraints(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (Index key : standardKeys(table)) {
        boolean isPrimary = key.kind() == Index.Kind.PRIMARY;
        addDeferral(rows, table, key.definition())
            .set("constraint_type", isPrimary ? "PRIMARY KEY" : "UNIQUE")
            .set("nulls_distinct", isPrimary ? Optional.empty() : !key.shape().areNullsEqual());
      }
      for (Reference reference : visible.schema().referencesFrom(table)) {
        addDeferral(rows, table, reference.key()).set("constraint_type", "FOREIGN KEY");
      }
      for (Part.Check check : table.parts(Part.Check.class)) {
        add(rows, table, check.name(), table).set("constraint_type", "CHECK");
      }

      for (SqlColumn column : table.visibleColumns()) {
        if (column.isNotNull()) {
          add(rows, table, notNullName(visible, table, column), table)
              .set("constraint_type", "CHECK");
        }
      }
    }
  }

  private static String notNullName(Visible visible, Table table, SqlColumn column) {
    return "%s_%s_%s_not_null"
        .formatted(visible.namespace(table.schema()), table.oid(), column.number());
  }

  static void checks(Visible visible, Rows rows) {
    DomainRows.clauses(visible, rows);
    for (Table table : visible.relations(Table.class)) {
      BiConsumer<String, String> add =
          (name, clause) ->
              rows.add()
                  .set("constraint_schema", table.schema())
                  .set("constraint_name", name)
                  .set("check_clause", clause);
      table
          .parts(Part.Check.class)
          .forEach(check -> add.accept(check.name(), "(" + check.text() + ")"));
      table.visibleColumns().stream()
          .filter(SqlColumn::isNotNull)
          .forEach(column ->
              add.accept(notNullName(visible, table, column), column.name() + " IS NOT NULL"));
    }
  }

  private static Rows.Row addDeferral(Rows rows, Table table, Part part) {
    return add(rows, table, part.name(), table)
        .set("is_deferrable", part.deferral().isDeferrable())
        .set("initially_deferred", part.deferral().isInitiallyDeferred());
  }

  static void keyColumns(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (Index key : standardKeys(table)) {
        for (int i = 0; i < key.columns().size(); i++) {
          addKeyColumn(rows, table, key.definition(), i);
        }
      }
      for (Reference reference : visible.schema().referencesFrom(table)) {
        List<Integer> unique = reference.parentIndex().columns();
        for (int i = 0; i < unique.size(); i++) {
          addKeyColumn(rows, table, reference.key(), i)
              .set(
                  "position_in_unique_constraint",
                  unique.indexOf(reference.parentColumns().get(i)) + 1);
        }
      }
    }
  }

  @CanIgnoreReturnValue
  private static Rows.Row addKeyColumn(Rows rows, Table table, Part part, int index) {
    return add(rows, table, part.name(), table)
        .set("column_name", DefinitionTexts.columnName(table, part.columns().get(index)))
        .set("ordinal_position", index + 1);
  }

  /** For a foreign key, these are the columns of the parent. */
  static void usedColumns(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      List<Part> parts = new ArrayList<>(table.parts(Part.Check.class));
      standardKeys(table).forEach(key -> parts.add(key.definition()));
      parts.forEach(part -> addUsed(rows, table, part, table, part.columns()));
      for (Reference reference : visible.schema().referencesFrom(table)) {
        addUsed(rows, table, reference.key(), reference.parent(), reference.key().parentColumns());
      }
    }
  }

  private static void addUsed(
      Rows rows, Table owner, Part part, Table used, List<Integer> numbers) {
    for (int number : numbers) {
      add(rows, owner, part.name(), used)
          .set("column_name", DefinitionTexts.columnName(used, number));
    }
  }

  static void references(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (Reference reference : visible.schema().referencesFrom(table)) {
        Part.ForeignKey key = reference.key();
        Optional<Index> unique = Optional.of(reference.parentIndex()).filter(Index::isConstraint);
        rows.add()
            .set("constraint_schema", table.schema())
            .set("constraint_name", key.name())
            .set("unique_constraint_schema", unique.map(Index::schema))
            .set("unique_constraint_name", unique.map(Index::name))
            .set("match_option", key.isMatchFull() ? "FULL" : "NONE")
            .set("update_rule", DefinitionTexts.action(key.onUpdate()))
            .set("delete_rule", DefinitionTexts.action(key.onDelete()));
      }
    }
  }

  private static Rows.Row add(Rows rows, Table owner, String constraint, Table about) {
    return rows.add()
        .set("constraint_schema", owner.schema())
        .set("constraint_name", constraint)
        .set("table_schema", about.schema())
        .set("table_name", about.name());
  }

  private static List<Index> standardKeys(Table table) {
    return table.allIndexes().stream().filter(Index::isStandardKey).toList();
  }
}
