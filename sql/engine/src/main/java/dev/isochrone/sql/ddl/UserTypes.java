package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What enums, composite types and domains share. */
final class UserTypes {
  /** The most fields of a type at all depths. Each level of nesting could multiply them. */
  private static final int FIELDS_MAX = 10_000;

  private UserTypes() {}

  /** Returns the command tag. */
  static String run(Editor editor, Definition.OfType statement) {
    if (statement instanceof Definition.CreateEnum create) {
      editor.run(edit -> EnumTypes.create(edit, create));
      return "CREATE TYPE";
    } else if (statement instanceof Definition.CreateComposite create) {
      editor.run(edit -> createComposite(edit, create));
      return "CREATE TYPE";
    } else if (statement instanceof Definition.CreateDomain create) {
      editor.run(edit -> Domains.create(edit, create));
      return "CREATE DOMAIN";
    } else if (statement instanceof Definition.AlterDomain alter) {
      Domains.alter(editor, alter);
      return "ALTER DOMAIN";
    } else if (statement instanceof Definition.SetAttributeTypes set) {
      editor.run(edit -> AttributeTypes.set(edit, set));
      return "ALTER TYPE";
    }
    editor.run(edit -> EnumTypes.addLabel(edit, (Definition.AddLabel) statement));
    return "ALTER TYPE";
  }

  static Optional<Schema.UserType> find(Edit edit, QualifiedName name) {
    return name.schema().map(List::of).orElse(edit.context().searchPath()).stream()
        .flatMap(schema -> edit.schema().type(schema, name.name()).stream())
        .map(type ->
            new Schema.UserType(edit.schema().objectWithOid(type.catalogOid()).orElseThrow(), type))
        .filter(found -> found.object().definition().isType())
        .findFirst();
  }

  static Schema.UserType get(Edit edit, QualifiedName name) {
    return find(edit, name).orElseThrow(() -> undefined(name));
  }

  /** A statement about a type takes a domain, but one about a domain takes no other type. */
  static Schema.UserType get(Edit edit, Definition.Kind kind, QualifiedName name) {
    Schema.UserType found = get(edit, name);
    if (kind == Definition.Kind.DOMAIN && found.type().domain().isEmpty()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not a domain", name);
    }
    return found;
  }

  static SqlException undefined(QualifiedName name) {
    return SqlState.UNDEFINED_OBJECT.error("type \"%s\" does not exist", name);
  }

  /** Whether PostgreSQL lists a type in {@code pg_class}. */
  static boolean isRelation(Type type) {
    return type.isComposite() && type.domain().isEmpty();
  }

  static void checkFree(Edit edit, String schema, String name) {
    if (edit.schema().type(schema, name).isPresent()
        || edit.schema().relation(schema, name).filter(Table.class::isInstance).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error("type \"%s\" already exists", name);
    }
  }

  static void create(Edit edit, QualifiedName name, ObjectDefinition.Body body) {
    String schema = edit.namespaceFor(name).name();
    checkFree(edit, schema, name.name());
    if (body instanceof TypeDefinition type && !type.isDomain()) {
      edit.checkFreeAmongRelations(schema, name.name());
    }
    edit.createWithoutRows(
        edit.storedName(schema, StoredNames.TYPE_PREFIX + name.name()), name.name(), body);
  }

  private static void createComposite(Edit edit, Definition.CreateComposite create) {
    TableDefinition shape = TableDefinition.EMPTY;
    for (Definition.Attribute attribute : create.attributes()) {
      shape =
          shape.with(
              Columns.next(
                  shape, attribute.name(), edit.resolver().type(attribute.type()), field -> false));
    }
    create(edit, create.name(), new TypeDefinition(/* isDomain= */ false, shape));
  }

  /**
   * Refuses the types that the columns of a definition can't have. It walks nested types level by
   * level, and limits their depth and number of fields.
   */
  static void checkColumns(Edit edit, ObjectDefinition user) {
    List<Type> level = Lists.transform(user.columns(), SqlColumn::type);
    for (int depth = 0, count = 0; !level.isEmpty(); depth++) {
      List<Type> next = new ArrayList<>();
      for (Type type : level) {
        edit.schema()
            .objectWithOid(type.catalogOid())
            .ifPresent(owner -> {
              checkUse(user, owner);
              owner.definition().columns().forEach(column -> next.add(column.type()));
            });
        if (depth >= TypeDefinition.DEPTH_MAX || count + next.size() > FIELDS_MAX) {
          throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
              "nested types can have at most %s levels and %s fields",
              TypeDefinition.DEPTH_MAX, FIELDS_MAX);
        }
      }
      count += next.size();
      level = next;
    }
  }

  /**
   * Refuses a type that contains itself, and a table's column with the row type of a relation.
   * Composite values store their fields by position, so their type must never change, but a
   * relation's columns can.
   *
   * @param user the definition whose columns are checked. Only a table stores values, so other
   *     objects may use the row type of a relation
   * @param type the object that defines a type within those columns, at any depth. It is an enum,
   *     composite type or domain ({@code isType}), an extension ({@code isAddOn}), or else a
   *     relation
   */
  private static void checkUse(ObjectDefinition user, SqlObject type) {
    if (type.id() == user.id()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "composite type %s cannot be made a member of itself", type.name());
    } else if (user.body() instanceof TableDefinition
        && !type.definition().isType()
        && !type.isAddOn()) {
      throw SqlException.notSupported("storing the row type of " + type.name() + " in a column")
          .withHint("Use a type from CREATE TYPE, or jsonb.");
    }
  }

  /** The tables with columns of a type, also within other types. */
  static List<Table> tablesOf(Schema schema, SqlObject type) {
    Traverser<SqlObject> users =
        Traverser.forGraph(used ->
            schema.dependencies().on(used.oid()).stream()
                .filter(edge -> edge.kind() == Dependency.Kind.COLUMN)
                .map(Dependency::dependent)
                .toList());
    return Streams.stream(users.breadthFirst(type))
        .flatMap(user -> schema.asTable(user).stream())
        .toList();
  }

  /**
   * Gives each table that uses a type a new revision of its definition. That stops the writers that
   * know an older form of the type.
   */
  static void reviseTables(Edit edit, SqlObject type) {
    tablesOf(edit.schema(), type).forEach(table -> edit.change(table, TableDefinition::revised));
  }

  /**
   * The number under which a type's definition stores a comment: 0 for the type itself, an
   * attribute's number, or the negated number of a domain's check.
   */
  static int subjectOf(SqlObject type, Definition.Comment comment) {
    if (comment.column().isEmpty()) {
      return comment.constraint().map(name -> -Domains.check(type, name).number()).orElse(0);
    }
    return attribute(type, comment.column().get()).number();
  }

  static SqlColumn attribute(SqlObject type, String name) {
    return type.definition().columns().stream()
        .filter(column -> column.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            SqlState.UNDEFINED_COLUMN.error(
                "column \"%s\" of relation \"%s\" does not exist", name, type.name()));
  }
}
