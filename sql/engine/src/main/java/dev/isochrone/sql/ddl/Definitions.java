package dev.isochrone.sql.ddl;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.function.Predicate;

/**
 * The entry point for DDL, except that of databases, roles and privileges. It chooses how a
 * statement locks its tables, and passes the statement to the class for its kind.
 */
public final class Definitions {
  private Definitions() {}

  /**
   * Whether a statement belongs to the session's transaction. Otherwise it takes effect at once.
   * That is so for all statements while the format level has no staged commits. It is also so for
   * {@code CREATE INDEX CONCURRENTLY} and {@code REINDEX CONCURRENTLY}, unless they name a
   * temporary relation, which no other session shares.
   */
  public static boolean isTransactional(Library library, Context context, Definition statement) {
    Predicate<QualifiedName> isShared =
        name ->
            new Resolver(library, context)
                .find(name)
                .filter(found -> Temporary.has(found.spec()))
                .isEmpty();
    return context.store().isOn(FormatFeature.STAGED_COMMITS)
        && !(statement instanceof Definition.CreateIndex index
            && index.isConcurrent()
            && isShared.test(index.table()))
        && !(statement instanceof Definition.Reindex reindex
            && reindex.isConcurrent()
            && isShared.test(reindex.name()));
  }

  /**
   * Chooses how a statement takes effect and locks. Most statements let readers go on, because
   * their edits are private to the transaction until it commits. The modes are:
   *
   * <ul>
   *   <li>{@code AT_ONCE}: each edit commits by itself, and the tables stay open.
   *   <li>{@code BESIDE_WRITERS}: readers and writers go on.
   *   <li>{@code WITHOUT_WRITERS}: writers are locked out until the transaction ends.
   *   <li>{@code GENTLY}: the same, but new writers pass while the statement waits for earlier
   *       ones.
   *   <li>{@code WITHOUT_READERS}: readers are locked out too.
   * </ul>
   */
  private static Editor.Mode modeOf(Library library, Context context, Definition statement) {
    if (!isTransactional(library, context, statement)) {
      return Editor.Mode.AT_ONCE;
    } else if (statement instanceof Definition.Alter alter) {
      return Alterations.modeOf(alter);
    } else if (statement instanceof Definition.Drop drop) {
      return drop.isConcurrent() ? Editor.Mode.GENTLY : Editor.Mode.WITHOUT_READERS;
    } else if (statement instanceof Definition.Comment
        || statement instanceof Definition.CommentOnTrigger) {
      return Editor.Mode.BESIDE_WRITERS;
    }
    return (statement instanceof Definition.Reindex
            || (statement instanceof Definition.CreateTable create
                && create.partitioning().isPresent()))
        ? Editor.Mode.WITHOUT_READERS
        : Editor.Mode.WITHOUT_WRITERS;
  }

  /**
   * Returns the command tag.
   *
   * @param onFilled runs when a statement has filled a relation. It may commit the rows; if that
   *     fails, the statement takes its definition back
   */
  public static String run(
      Library library, Context context, Definition statement, Runnable onFilled) {
    Editor editor = new Editor(library, context, modeOf(library, context, statement));
    return PartitionedTables.run(editor, statement, () -> run(editor, statement, onFilled));
  }

  private static String run(Editor editor, Definition statement, Runnable onFilled) {
    if (statement instanceof Definition.CreateTable create) {
      NewTables.create(editor, create);
      return "CREATE TABLE";
    } else if (statement instanceof Definition.CreateTableAs create) {
      return NewTables.createAs(editor, create, onFilled);
    } else if (statement instanceof Definition.Alter alter) {
      Alterations.run(editor, alter);
      return "ALTER " + alter.kind();
    } else if (statement instanceof Definition.CreateIndex create) {
      editor.run(edit -> Indexes.create(edit, create));
      return "CREATE INDEX";
    } else if (statement instanceof Definition.OfFunction function) {
      return UserFunctions.run(editor, function);
    } else if (statement instanceof Definition.OfTrigger trigger) {
      return TriggerDefinitions.run(editor, trigger);
    } else if (statement instanceof Definition.Reindex reindex) {
      Reindexing.run(editor, reindex);
      return "REINDEX";
    } else if (statement instanceof Definition.CreateView create) {
      editor.run(edit -> Views.create(edit, create));
      return "CREATE VIEW";
    } else if (statement instanceof Definition.CreateMaterializedView create) {
      return MaterializedViews.create(editor, create, onFilled);
    } else if (statement instanceof Definition.Refresh refresh) {
      MaterializedViews.refresh(editor, refresh.name(), onFilled);
      return "REFRESH MATERIALIZED VIEW";
    } else if (statement instanceof Definition.CreateSequence create) {
      SequenceSettings.create(editor, create);
      return "CREATE SEQUENCE";
    } else if (statement instanceof Definition.AlterSequence alter) {
      SequenceSettings.alter(editor, alter);
      return "ALTER SEQUENCE";
    } else if (statement instanceof Definition.OfType ofType) {
      return UserTypes.run(editor, ofType);
    } else if (statement instanceof Definition.CreateSchema create) {
      editor.run(edit -> createSchema(edit, create));
      return "CREATE SCHEMA";
    } else if (statement instanceof Definition.CreateExtension create) {
      editor.run(edit -> AddOns.create(edit, create));
      return "CREATE EXTENSION";
    } else if (statement instanceof Definition.CreateCollation create) {
      editor.run(edit -> AddOns.create(edit, create));
      return "CREATE COLLATION";
    } else if (statement instanceof Definition.Drop drop) {
      editor.run(edit -> Removal.drop(edit, drop));
      return "DROP " + drop.kind();
    } else if (statement instanceof Definition.Truncate truncate) {
      Truncation.run(editor, truncate);
      return "TRUNCATE TABLE";
    }
    // A dump appends a sequence's placement to its comment. That part is applied, and removed.
    Definition.Comment comment =
        SequenceHomes.takePlacement(editor, (Definition.Comment) statement);
    editor.run(edit -> comment(edit, comment));
    return "COMMENT";
  }

  static void checkSchemaName(String name) {
    if (name.startsWith("pg_") || name.equals("information_schema")) {
      throw SqlState.RESERVED_NAME.error("unacceptable schema name \"%s\"", name);
    }
  }

  private static void createSchema(Edit edit, Definition.CreateSchema create) {
    String name =
        create.name().orElseGet(() -> edit.authority().resolve(create.owner().orElseThrow()));
    checkSchemaName(name);
    // The schema `public` always exists, and DROP SCHEMA only empties it. So that a script can drop
    // it and create it again, creating it succeeds without effect while it has no relations. With
    // IF NOT EXISTS, the next branch gives the usual notice instead.
    if (!create.ifNotExists()
        && name.equals(Schema.PUBLIC)
        && edit.schema().relations().stream().noneMatch(each -> each.schema().equals(name))) {
      return; // DROP SCHEMA only empties it.
    } else if (edit.schema().hasSchema(name)) {
      edit.skipIf(
          create.ifNotExists(),
          SqlState.DUPLICATE_SCHEMA.error("schema \"%s\" already exists", name));
      return;
    }
    String stored = StoredNames.namespace(name, edit.schema());
    SqlObject object =
        edit.createWithoutRows(
            new TableName(stored, StoredNames.SCHEMA_TABLE),
            name,
            new ObjectDefinition.Namespace());
    create.owner().ifPresent(owner -> Owners.set(edit, Guarded.of(object), owner));
  }

  /**
   * Runs {@code COMMENT ON}. A comment is stored in its object's definition under a subject: 0 for
   * the object, a column's number, or the negated number of an index or constraint. The branches
   * are, in this order:
   *
   * <ul>
   *   <li>An extension or a collation, which is an add-on.
   *   <li>A schema. It may exist only because it has tables, and then gets an object for the
   *       comment.
   *   <li>A {@code TYPE} whose name means no user-defined type, but a table or view. That is the
   *       relation's row type, which has a subject of its own.
   *   <li>A user-defined type, or a {@code COLUMN} whose owner is no relation but such a type.
   *   <li>A relation, or one of its columns or constraints.
   * </ul>
   */
  private static void comment(Edit edit, Definition.Comment comment) {
    SqlObject object;
    int subject = 0;
    if (AddOns.has(comment.kind())) {
      AddOns.comment(edit, comment);
      return;
    } else if (comment.kind() == Kind.SCHEMA) {
      Schema.Namespace namespace = edit.namespace(comment.name().name());
      TableName name = new TableName(namespace.stored(), StoredNames.SCHEMA_TABLE);
      object =
          namespace
              .object()
              .or(() -> edit.schema().object(name))
              .orElseGet(() ->
                  edit.createWithoutRows(name, namespace.name(), new ObjectDefinition.Namespace()));
    } else if (comment.kind() == Kind.TYPE
        && UserTypes.find(edit, comment.name()).isEmpty()
        && edit.resolver()
            .find(comment.name())
            .filter(found -> found instanceof Table || found instanceof View)
            .isPresent()) {
      object =
          edit.schema().objectWithOid(edit.resolver().relation(comment.name()).oid()).orElseThrow();
      subject = ObjectDefinition.ROW_TYPE_SUBJECT;
    } else if (comment.kind().isType()
        || (comment.column().isPresent()
            && edit.resolver().find(comment.name()).isEmpty()
            && UserTypes.find(edit, comment.name()).isPresent())) {
      object = UserTypes.get(edit, comment.kind(), comment.name()).object();
      subject = UserTypes.subjectOf(object, comment);
    } else {
      Relation relation =
          comment.column().isPresent()
              ? edit.resolver().relation(comment.name())
              : edit.relation(comment.kind(), comment.name());
      object = edit.schema().object(relation.spec().name()).orElseThrow();
      subject = subjectOf(relation, comment);
    }
    edit.put(object.spec(), object.definition().withComment(subject, comment.text()));
  }

  private static int subjectOf(Relation relation, Definition.Comment comment) {
    if (comment.column().isPresent()) {
      List<SqlColumn> columns =
          relation instanceof View view
              ? view.columns()
              : relation instanceof Table table ? table.columns() : List.of();
      String name = comment.column().get();
      return columns.stream()
          .filter(column -> column.name().equals(name))
          .findFirst()
          .orElseThrow(() -> Columns.undefined(relation, name))
          .number();
    } else if (comment.constraint().isPresent() && relation instanceof Table table) {
      String name = comment.constraint().get();
      return -table.constraint(name).orElseThrow(() -> Constraints.undefined(table, name)).number();
    }
    if (relation instanceof Index index && index.isConstraint()) {
      throw SqlException.notSupported("a comment on the index of a constraint")
          .withHint("Use COMMENT ON CONSTRAINT.");
    }
    return relation instanceof Index index ? -index.definition().number() : 0;
  }
}
