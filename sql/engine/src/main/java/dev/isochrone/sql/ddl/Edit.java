package dev.isochrone.sql.ddl;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * One attempt of a DDL statement to change definitions. It wraps a {@link Draft}, which has the
 * changes that are not stored yet. It finds objects by their names, and collects notices and the
 * work that existing rows need. That work is a <b>validation</b>, which checks or indexes the rows
 * for a new constraint or index, or a rewrite. The {@link Editor} stores the draft afterwards, and
 * does that work.
 *
 * <p>Every object of SQL, even a view or a function, is stored as a table ({@code TableSpec}) with
 * an {@code ObjectDefinition}. That table's <b>stored name</b> can differ from the name in SQL.
 *
 * <p>The objects of {@link #schema} are immutable, and each change replaces them. So a {@code
 * Table} from before a change is outdated, and {@code current} returns its new form.
 */
final class Edit {
  private final Editor editor;
  private final Draft draft;
  private boolean isAuthorized;
  private final List<SqlException> notices = new ArrayList<>();
  private Optional<Validation> validation = Optional.empty();
  private Optional<Rewrite> rewrite = Optional.empty();

  Edit(Editor editor, Draft draft) {
    this.editor = editor;
    this.draft = draft;
  }

  Editor editor() {
    return editor;
  }

  Draft draft() {
    return draft;
  }

  Schema schema() {
    return draft.schema();
  }

  Library library() {
    return editor.library();
  }

  Authority authority() {
    return editor.context().authority();
  }

  /**
   * Says that the statement checks its own permissions, so that {@link EditRights} need not check
   * who owns the changed objects.
   */
  void authorize() {
    isAuthorized = true;
  }

  boolean isAuthorized() {
    return isAuthorized;
  }

  Store store() {
    return editor.context().store();
  }

  /** The session, seeing the changes so far. */
  Context context() {
    return new StoredContext(editor.context(), schema(), editor.context().searchPath());
  }

  Resolver resolver() {
    return new Resolver(library(), context());
  }

  Table table(QualifiedName name) {
    return (Table) relation(Kind.TABLE, name);
  }

  Relation relation(Kind kind, QualifiedName name) {
    Relation relation = resolver().relation(name);
    if (kindOf(relation) != kind) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not %s %s", relation.name(), kind == Kind.INDEX ? "an" : "a", word(kind));
    }
    return relation;
  }

  static Kind kindOf(Relation relation) {
    if (relation instanceof Table table) {
      return table.materialization().isPresent() ? Kind.MATERIALIZED_VIEW : Kind.TABLE;
    }
    return relation instanceof View
        ? Kind.VIEW
        : relation instanceof Index ? Kind.INDEX : Kind.SEQUENCE;
  }

  static String word(Kind kind) {
    return kind.toString().toLowerCase(Locale.ROOT);
  }

  /** A table with the changes so far. */
  Table current(Table table) {
    return (Table)
        schema()
            .relation(table.oid())
            .orElseThrow(() ->
                SqlState.UNDEFINED_TABLE.error("table \"%s\" was dropped meanwhile", table.name()));
  }

  Schema.Namespace namespace(String name) {
    return schema()
        .namespace(name)
        .orElseThrow(
            () -> SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name));
  }

  /** The schema in which an object of this name is created. */
  @CanIgnoreReturnValue
  Schema.Namespace namespaceFor(QualifiedName name) {
    if (name.schema().equals(Optional.of("pg_catalog"))) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error("permission denied to create \"%s\"", name);
    }
    String chosen =
        name.schema()
            .or(() ->
                editor.context().explicitSearchPath().stream()
                    .filter(
                        each -> schema().hasSchema(each) || each.equals(QualifiedName.TEMPORARY))
                    .findFirst())
            .orElseThrow(() ->
                SqlState.INVALID_SCHEMA_NAME.error("no schema has been selected to create in"));
    return chosen.equals(QualifiedName.TEMPORARY)
        ? TemporaryObjects.namespace(this)
        : namespace(chosen);
  }

  /** Whether a new relation can have this name. If not, it throws, unless {@code maySkip}. */
  boolean isFree(String schema, String name, boolean maySkip) {
    if (!isFreeAmongRelations(schema, name, maySkip)) {
      return false;
    } else if (schema().type(schema, name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error("type \"%s\" already exists", name);
    }
    return true;
  }

  void checkFree(String schema, String name) {
    Preconditions.checkState(isFree(schema, name, /* maySkip= */ false));
  }

  /**
   * Like {@code isFree}, but ignores types other than composite ones, which count as relations.
   * That suffices for an index, which has no row type.
   */
  boolean isFreeAmongRelations(String schema, String name, boolean maySkip) {
    if (schema().relation(schema, name).isPresent()
        || schema().type(schema, name).filter(UserTypes::isRelation).isPresent()) {
      skipIf(maySkip, SqlState.DUPLICATE_TABLE.error("relation \"%s\" already exists", name));
      return false;
    }
    return true;
  }

  void checkFreeAmongRelations(String schema, String name) {
    Preconditions.checkState(isFreeAmongRelations(schema, name, /* maySkip= */ false));
  }

  /** An unused name for a stored table. */
  TableName storedName(String schema, String wanted) {
    String namespace = namespace(schema).stored();
    return new TableName(
        namespace,
        StoredNames.table(
            wanted,
            name ->
                name.equals(StoredNames.SCHEMA_TABLE)
                    || name.equals(StoredNames.DATABASE_TABLE)
                    || draft.isUsed(new TableName(namespace, name))));
  }

  @CanIgnoreReturnValue
  SqlObject create(TableSpec spec, String name, ObjectDefinition.Body body) {
    put(
        spec,
        new ObjectDefinition(0, spec.name(), name, new TreeMap<>(), body)
            .with(Owners.ofNew(this, spec, body)));
    return schema().object(spec.name()).orElseThrow();
  }

  /** Creates an object that has only a definition. Its stored table is homed in this region. */
  @CanIgnoreReturnValue
  SqlObject createWithoutRows(TableName stored, String name, ObjectDefinition.Body body) {
    TableSpec.Placement here = Layouts.pinned(store().region());
    return create(
        Layouts.ofSingleRow(draft.newTableId(stored), stored, here, TableAttributes.DEFAULT),
        name,
        body);
  }

  /**
   * Checks a definition, and puts it into the draft.
   *
   * <p>Two kinds of definition get a new id here. One without an id is new, or was only derived
   * from a table that was created outside SQL. A <b>copy</b> was written for a table with another
   * stored name, and still has the id of that original.
   */
  void put(TableSpec spec, ObjectDefinition definition) {
    // Refuses a change of a table that a restore is still filling.
    if (spec.attributes()
        .isBeingRestored()) { // The restore would take this definition for its own.
      schema().table(spec.name()).ifPresent(Table::checkRestored);
    }
    boolean isCopy = !definition.storedName().equals(spec.name());
    // The lowest bit is set because 0 means no id.
    long id = definition.id() == 0 || isCopy ? editor.context().random() | 1 : definition.id();
    String name = isCopy ? spec.name().table() : definition.name();
    ObjectDefinition.Body body = definition.body();
    UserTypes.checkColumns(this, definition);
    if (definition.hasNewTypes() && !store().isOn(FormatFeature.SQL_OBJECTS)) {
      throw FormatChecks.notSupported(store().hasControllers(), "storing this type");
    }
    if (body instanceof TableDefinition table) {
      if (spec.isMultiMaster()) {
        MultiMasterTables.check(this, spec, table);
      } else {
        checkTransactional(spec);
      }
      GeneratedColumns.check(spec, table);
      body = isCopy ? withoutLinks(table) : table;
    }
    // A table keeps the default collation under which it was first defined. So a definition without
    // an id, which is stored for the first time, records the present default of its database.
    ObjectDefinition collated =
        (definition.id() == 0
                && definition.hasDefaultCollation()
                && store().isOn(FormatFeature.SQL_OBJECTS))
            ? definition.withCollation(draft.basis().around(spec.name()).collation())
            : definition;
    draft.put(spec, collated.withId(id).named(spec.name(), name).with(body));
  }

  /**
   * Removes from a copied definition the parts that belong to the original: foreign keys, triggers,
   * the link to a partitioned table, and indexes other than the stored key.
   */
  private static TableDefinition withoutLinks(TableDefinition copied) {
    TableDefinition own = copied;
    for (Part part : copied.parts()) {
      if (part instanceof Part.ForeignKey
          || part instanceof Part.PartitionOf
          || part instanceof Part.Trigger
          || (part instanceof Part.Indexed index && !index.isKey())) {
        own = own.without(part);
      }
    }
    return own;
  }

  static void checkTransactional(TableSpec table) {
    if (table.isMultiMaster()) {
      throw SqlException.notSupported("changing the policy or placement of a multi-master table")
          .withDetail("No region is sure to have all its rows.")
          .withHint("Stop its writers, and copy the rows into a new table.");
    }
    if (!table.attributes().isTransactional()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("SQL can't change the definition of %s, which is not transactional", table.name())
          .withHint("Run \"isochrone table alter " + table.name() + " --transactional\".");
    }
  }

  /**
   * Makes sure that a table has an id by which other definitions can refer to it. A table that was
   * created outside SQL has none until its definition is stored, and a copy has the id of its
   * original. In both cases the id does not lead back to this table, and storing its definition
   * unchanged gives it one.
   */
  Table adopt(Table table) {
    return schema()
        .table(table.id())
        .filter(found -> found.oid() == table.oid())
        .orElseGet(() -> change(table, same -> same));
  }

  void put(SqlObject object, ObjectDefinition.Body body) {
    put(object.spec(), object.definition().with(body));
  }

  /** Changes the definition of a table, and returns the table as it is then. */
  @CanIgnoreReturnValue
  Table change(Table table, UnaryOperator<TableDefinition> change) {
    Table current = current(table);
    put(current.object(), change.apply(current.definition()));
    return current(table);
  }

  /**
   * Adds an index or constraint to a table. In a new table it is valid at once. In an existing
   * table it begins as not valid, and if it is meant to be valid, a validation of the rows is
   * planned.
   */
  void add(Table table, Part part) {

    boolean isNew = draft.isNew(table.spec());
    Table changed = change(table, each -> each.with(part.with(part.name(), /* isValid= */ isNew)));
    if (!isNew && part.isValid()) {
      validation = Optional.of(new Validation(changed, part, Optional.empty()));
    }
  }

  /** Plans a validation, which runs after the draft is stored. */
  void then(Validation work) {
    validation = Optional.of(work);
  }

  /** Plans a rewrite. Several rewrites of one edit become one pass over the rows. */
  void then(Rewrite work) {
    rewrite = Optional.of(rewrite.map(earlier -> earlier.with(work)).orElse(work));
  }

  Optional<Validation> validation() {
    return validation;
  }

  Optional<Rewrite> rewrite() {
    return rewrite;
  }

  boolean hasWork() {
    return validation.isPresent() || rewrite.isPresent();
  }

  /** Throws the error, or for {@code IF [NOT] EXISTS} turns it into a notice. */
  void skipIf(boolean maySkip, SqlException error) {
    if (!maySkip) {
      throw error;
    }
    boolean isDuplicate = String.valueOf(error.getMessage()).contains("already exists");
    notices.add(
        (isDuplicate ? error.state() : SqlState.SUCCESSFUL_COMPLETION)
            .error("%s, skipping", error.getMessage()));
  }

  void notice(String text) {
    notices.add(SqlState.SUCCESSFUL_COMPLETION.error("%s", text));
  }

  List<SqlException> notices() {
    return notices;
  }
}
