package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.ViewRename;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Renames objects, and moves them to other schemas. The stored texts that name them, such as views
 * and defaults, are amended.
 *
 * <p>Every object of SQL, even a view or a type, is stored as a table of the directory. That
 * table's <b>stored name</b> is derived from the name in SQL, and can differ from it. A rename
 * changes both. Indexes and constraints are instead <b>parts</b> of their table's definition.
 */
final class Renames {
  private Renames() {}

  static void object(Edit edit, Kind kind, QualifiedName name, String newName) {
    if (kind == Kind.SCHEMA) {
      schema(edit, edit.namespace(name.name()), newName);
    } else if (kind.isType()) {
      Schema.UserType type = UserTypes.get(edit, kind, name);
      if (UserTypes.isRelation(type.type())) {
        edit.checkFreeAmongRelations(type.object().schema(), newName);
      }
      UserTypes.checkFree(edit, type.object().schema(), newName);
      rename(edit, type.object(), newName, StoredNames.TYPE_PREFIX + newName);
    } else {
      // ALTER TABLE and ALTER INDEX rename any relation.
      Relation relation =
          kind == Kind.TABLE || kind == Kind.INDEX
              ? edit.resolver().relation(name)
              : edit.relation(kind, name);
      checkFree(edit, relation, relation.schema(), newName);
      if (relation instanceof Index index) {
        part(edit, index.table(), index.definition(), newName);
        return;
      }
      rename(edit, edit.schema().object(relation.spec().name()).orElseThrow(), newName, newName);
    }
  }

  private static void checkFree(Edit edit, Relation relation, String schema, String name) {
    if (relation instanceof Index) {
      edit.checkFreeAmongRelations(schema, name);
    } else {
      edit.checkFree(schema, name);
    }
  }

  /**
   * Renames an object and its stored table.
   *
   * @param wanted the name for the stored table, which is varied if it is in use
   */
  static void rename(Edit edit, SqlObject object, String newName, String wanted) {
    move(edit, object, edit.storedName(object.schema(), wanted), newName);
    follow(edit, List.of(object), UnaryOperator.identity());
  }

  /** Indexes and owned sequences move with their table. */
  static void setSchema(Edit edit, Kind kind, QualifiedName name, String schema) {
    SqlObject object =
        kind.isType()
            ? UserTypes.get(edit, kind, name).object()
            : edit.schema()
                .object(
                    (kind == Kind.TABLE
                            ? edit.resolver().relation(name)
                            : edit.relation(kind, name))
                        .spec()
                        .name())
                .orElseThrow();
    // An object with an owner is an owned sequence. If the name is that of an index, the lookup has
    // found the index's table, so the two names differ. The last two parts refuse a move out of the
    // temporary schema, and into it.
    if (object.definition().owner().isPresent()
        || !object.name().equals(name.name())
        || Temporary.has(object.spec())
        || name.in(schema).isTemporary()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot move an index, an owned sequence or a temporary object into another schema");
    } else if (edit.namespaceFor(name.in(schema)).name().equals(object.schema())) {
      return;
    }
    List<SqlObject> moved = new ArrayList<>(List.of(object));
    moved.addAll(edit.schema().dependencies().ownedBy(object));
    moved.stream()
        .flatMap(each -> edit.schema().relationsAround(each.oid()))
        .forEach(relation -> checkFree(edit, relation, schema, relation.name()));
    if (edit.schema().type(object.oid()).filter(UserTypes::isRelation).isPresent()) {
      edit.checkFreeAmongRelations(schema, object.name());
    }
    UserTypes.checkFree(edit, schema, object.name());
    moved.forEach(
        each -> move(edit, each, edit.storedName(schema, each.spec().name().table()), each.name()));
    follow(edit, moved, UnaryOperator.identity());
  }

  /** All members move to another stored namespace, so that every interface sees the new name. */
  private static void schema(Edit edit, Schema.Namespace old, String newName) {
    Definitions.checkSchemaName(newName);
    List<SqlObject> members = List.copyOf(edit.schema().objectsIn(old));
    if (edit.schema().hasSchema(newName)) {
      throw SqlState.DUPLICATE_SCHEMA.error("schema \"%s\" already exists", newName);
    } else if (old.name().equals(Schema.PUBLIC)
        || old.object().isEmpty()
        || !members.stream().allMatch(Renames::canMove)) {
      throw SqlException.notSupported(
              "renaming a schema that CREATE SCHEMA did not make, or that has collations or extensions")
          .withHint("Move its objects with SET SCHEMA.");
    }
    String stored = StoredNames.namespace(newName, edit.schema());
    members.forEach(each ->
        move(
            edit,
            each,
            new TableName(stored, each.spec().name().table()),
            each.oid() == old.oid() ? newName : each.name()));
    follow(edit, members, each -> each.equals(old.name()) ? newName : each);
  }

  private static boolean canMove(SqlObject member) {
    ObjectDefinition.Body body = member.definition().body();
    return !Temporary.has(member.spec()) && !(body instanceof AddOn);
  }

  /** Gives an object another stored name, and the name {@code name} in SQL. */
  private static void move(Edit edit, SqlObject object, TableName stored, String name) {
    TableSpec old = object.spec();
    // A definition may have no id of its own. It has none if it was only derived from a table that
    // was created outside SQL. If it was copied from another table, it still has that table's id
    // and stored name. edit.put gives both kinds a new id, and recognizes a copy by its stored
    // name. So store the definition once before the next line replaces that name.
    edit.put(old, object.definition());
    edit.put(
        old.as(old.id(), stored, old.load()),
        edit.schema().object(old.name()).orElseThrow().definition().named(stored, name));
  }

  /**
   * Amends the texts that name the moved objects.
   *
   * @param schemas gives the new name of each schema in a view's search path
   */
  private static void follow(Edit edit, List<SqlObject> moved, UnaryOperator<String> schemas) {
    StoredTexts.rename(edit, moved);
    RenamedViews.followObjects(edit, moved, schemas);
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
            .orElseThrow(() ->
                SqlState.UNDEFINED_COLUMN.error("column \"%s\" does not exist", rename.column()));
    if (columns.stream().anyMatch(each -> each.name().equals(rename.newName()))) {
      throw Columns.exists(relation, rename.newName());
    }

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
    RenamedViews.followColumn(
        edit, new ViewRename.Column(relation.oid(), column, rename.newName()));
  }

  static void constraint(Edit edit, Table table, Alteration.RenameConstraint rename) {
    Part part =
        table
            .constraint(rename.name())
            .orElseThrow(() -> Constraints.undefined(table, rename.name()));
    if (part instanceof Part.Indexed) {
      edit.checkFreeAmongRelations(table.schema(), rename.newName());
    }
    part(edit, table, part, rename.newName());
  }

  private static void part(Edit edit, Table table, Part part, String newName) {
    Constraints.checkFree(table, newName);
    edit.change(table, each -> each.with(part.with(newName, part.isValid())));
  }
}
