package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Mention;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Defines stored generated columns. {@code RowChecks} computes them. */
final class GeneratedColumns {
  private GeneratedColumns() {}

  static SqlColumn define(Edit edit, Table table, SqlColumn column, Expr expr) {
    FormatChecks.require(edit.store(), FormatFeature.SQL_OBJECTS, "generated columns");
    RowExpression bound =
        StoredTexts.bind(
            edit, table, table.fields(), expr, column.type(), "column generation expressions");
    if (!IndexShapes.isImmutable(bound)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("generation expression is not immutable");
    }
    return column
        .withDefault(Optional.of(bound.text(/* isPretty= */ false)))
        .withIdentity(SqlColumn.Identity.STORED);
  }

  /** The generated columns that read a column. */
  static List<SqlColumn> using(TableDefinition table, SqlColumn column) {
    return table.columns().stream()
        .filter(SqlColumn::isGenerated)
        .filter(each ->
            Mention.in(each.defaultText().orElseThrow()).stream()
                .anyMatch(used ->
                    used.kind() == Mention.Kind.COLUMN && used.name().name().equals(column.name())))
        .toList();
  }

  /** Refuses a definition in which a generated column could differ from its expression. */
  static void check(TableSpec spec, TableDefinition table) {
    Optional<Locality> locality = table.locality();
    for (SqlColumn column : Iterables.filter(table.columns(), SqlColumn::isGenerated)) {
      if (!using(table, column).isEmpty()) {
        throw SqlState.INVALID_OBJECT_DEFINITION.error(
            "cannot use generated column \"%s\" in column generation expression", column.name());
      } else if (spec.placement().isMerging()) {
        throw SqlException.notSupported(
                "a generated column in a table that merges its columns one by one")
            .withDetail(
                "Two writes could merge into a row whose generated value no region has computed.");
      } else if (locality.filter(own -> own.parentColumn() == column.number()).isPresent()
          || spec.placement().rule().columns().stream()
              .anyMatch(home -> home.name().equals(column.field()))) {
        throw SqlException.notSupported("a generated column that decides the home of rows");
      } else if (locality
          .flatMap(own -> table.column(own.column()))
          .filter(home -> using(table, home).contains(column))
          .isPresent()) {
        throw SqlException.notSupported(
            "a generated column that reads the home column of a locality");
      } else if (table.parts().stream()
          .anyMatch(part ->
              part instanceof Part.ForeignKey key
                  && key.columns().contains(column.number())
                  && setsValues(key))) {
        throw SqlState.SYNTAX_ERROR.error(
            "invalid action for foreign key constraint containing generated column");
      }
    }
  }

  private static boolean setsValues(Part.ForeignKey key) {
    Set<Constraint.Action> setting =
        Set.of(Constraint.Action.SET_NULL, Constraint.Action.SET_DEFAULT);
    return key.onUpdate() == Constraint.Action.CASCADE
        || setting.contains(key.onUpdate())
        || setting.contains(key.onDelete());
  }

  static void dropExpression(Edit edit, Table table, Alteration.DropExpression drop) {
    SqlColumn column = Columns.get(table, drop.column());
    if (column.isGenerated()) {
      edit.change(
          table,
          each ->
              each.with(
                  column.withIdentity(SqlColumn.Identity.NONE).withDefault(Optional.empty())));
    } else {
      edit.skipIf(
          drop.ifExists(),
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
              "%s is not a stored generated column", Columns.label(table, column)));
    }
  }
}
