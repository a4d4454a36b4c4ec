package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;

/** Renames objects. Defaults and checks follow; a view whose text has the old name prevents it. */
final class Renames {
  private Renames() {}

  static void object(Edit edit, Kind kind, QualifiedName name, String newName) {
    if (kind == Kind.SCHEMA) {
      throw SqlException.notSupported("renaming a schema");
    } else if (kind.isType()) {
      Schema.UserType type = UserTypes.get(edit, kind, name);
      UserTypes.checkFree(edit, type.object().schema(), newName);
      rename(edit, type.object(), newName, StoredNames.TYPE_PREFIX + newName);
    } else {
      // ALTER TABLE and ALTER INDEX rename any relation.
      Relation relation =
          kind == Kind.TABLE || kind == Kind.INDEX
              ? edit.resolver().relation(name)
              : edit.relation(kind, name);
      edit.checkFree(relation.schema(), newName);
      if (relation instanceof Index index) {
        part(edit, index.table(), index.definition(), newName);
        return;
      }
      rename(edit, edit.schema().object(relation.spec().name()).orElseThrow(), newName, newName);
    }
  }

  private static void rename(Edit edit, SqlObject object, String newName, String wanted) {
    checkUnused(edit.schema().dependencies().viewsOn(object.oid()), "\"" + object.name() + "\"");
    TableSpec old = object.spec();
    TableSpec spec = old.as(old.id(), edit.storedName(object.schema(), wanted), old.load());

    edit.put(old, object.definition());
    edit.put(
        spec,
        edit.schema().object(old.name()).orElseThrow().definition().named(spec.name(), newName));
    StoredTexts.rename(edit, object, newName);
  }

  static void column(Edit edit, Relation relation, Alteration.RenameColumn rename) {
    List<SqlColumn> columns =
        relation instanceof View view
            ? view.columns()
            : relation instanceof Table table ? table.columns() : List.of();
    SqlColumn column =
        columns.stream()
            .filter(each -> each.name().equals(rename.column()))
            .findFirst()
            .orElseThrow(
                () ->
                    SqlState.UNDEFINED_COLUMN.error(
                        "column \"%s\" does not exist", rename.column()));
    if (columns.stream().anyMatch(each -> each.name().equals(rename.newName()))) {
      throw Columns.exists(relation, rename.newName());
    }
    String what = "column \"" + column.name() + "\"";
    checkUnused(Views.using(edit, relation, column), what);
    SqlColumn renamed = column.withName(rename.newName());
    if (relation instanceof View view) {
      ObjectDefinition.Query query = view.definition();
      List<SqlColumn> changed =
          columns.stream().map(each -> each.equals(column) ? renamed : each).toList();
      edit.put(
          view.object(),
          new ObjectDefinition.Query(query.text(), query.searchPath(), changed, query.uses()));
    } else if (relation instanceof Table table) {
      StoredTexts.renameColumn(
          edit, edit.change(table, each -> each.with(renamed)), column, rename.newName());
    }
    // The new name may also make a name in a view ambiguous.
    checkUnused(StoredTexts.findBroken(edit, relation.oid()).stream().toList(), what);
  }

  static void constraint(Edit edit, Table table, Alteration.RenameConstraint rename) {
    Part part =
        table
            .constraint(rename.name())
            .orElseThrow(() -> Constraints.undefined(table, rename.name()));
    if (part instanceof Part.Indexed) {
      edit.checkFree(table.schema(), rename.newName());
    }
    part(edit, table, part, rename.newName());
  }

  private static void part(Edit edit, Table table, Part part, String newName) {
    Constraints.checkFree(table, newName);
    edit.change(table, each -> each.with(part.with(newName, part.isValid())));
  }

  private static void checkUnused(List<View> views, String what) {
    if (!views.isEmpty()) {
      throw SqlException.notSupported(
              "renaming " + what + " while view " + views.get(0).name() + " uses the name")
          .withHint("Drop that, and create it again afterwards.");
    }
  }
}
