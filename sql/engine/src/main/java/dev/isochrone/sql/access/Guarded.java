package dev.isochrone.sql.access;

import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Securable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Something that has an owner and privileges: a table, view, sequence, function, type, schema or
 * database. Its <b>protection</b> has the owner, the granted privileges and some flags.
 *
 * <p>An owner is <b>nominal</b> if the protection lacks the flag {@code OWNED}, as for an object
 * that was created with only a grant of the cluster ({@code isochrone grant}). A nominal owner is
 * listed in the catalog, but has none of an owner's rights.
 *
 * @param holder the object whose definition stores the owner and privileges. The default database
 *     and implicit schemas get one with their first change
 * @param stored the name of the table as which the holder is or will be stored; every object of SQL
 *     is stored as a table
 */
public record Guarded(
    Securable kind,
    String name,
    Protection protection,
    TableName stored,
    Optional<SqlObject> holder) {
  public static Guarded of(SqlObject object) {
    return new Guarded(
        kindOf(object.definition().body()),
        object.name(),
        object.protection(),
        object.spec().name(),
        Optional.of(object));
  }

  /** An index counts as its table. */
  public static Guarded of(Schema schema, Relation relation) {
    return of(schema.object(relation.spec().name()).orElseThrow());
  }

  /**
   * A schema, here called a namespace. Until a protection is stored for it, {@code public} has its
   * initial one: it belongs to the database's owner, and all roles may use it. Any other schema
   * then has {@code Protection.NONE}.
   */
  public static Guarded of(Schema schema, Schema.Namespace namespace) {
    Protection initial =
        namespace.name().equals(Schema.PUBLIC)
            ? Protection.of(Roles.DATABASE_OWNER)
                .with(Flag.OWNED, true)
                .with(
                    Acl.initial(Securable.SCHEMA, Roles.DATABASE_OWNER)
                        .plus(
                            List.of(
                                Acl.Item.of(
                                    Acl.PUBLIC, Roles.DATABASE_OWNER, List.of(Privilege.USAGE)))))
            : Protection.NONE;
    TableName stored = new TableName(namespace.stored(), StoredNames.SCHEMA_TABLE);
    Optional<SqlObject> holder =
        namespace.object().or(() -> find(schema, stored, Securable.SCHEMA));
    return new Guarded(
        Securable.SCHEMA,
        namespace.name(),
        holder
            .map(SqlObject::protection)
            .filter(own -> !own.equals(Protection.NONE))
            .orElse(initial),
        stored,
        holder);
  }

  public static Guarded of(Schema schema, Database database) {
    TableName stored = new TableName(TableName.DEFAULT_NAMESPACE, StoredNames.DATABASE_TABLE);
    return database
        .object()
        .or(() -> find(schema, stored, Securable.DATABASE))
        .map(Guarded::of)
        .orElseGet(() ->
            new Guarded(
                Securable.DATABASE, database.name(), Protection.NONE, stored, Optional.empty()));
  }

  public static Guarded ofDatabase(Schema schema, String name) {
    return of(
        schema,
        Database.BUILT_IN.contains(name)
            ? Database.DEFAULT
            : schema
                .database(name)
                .filter(Database::exists)
                .orElseThrow(() -> Database.undefined(name)));
  }

  /** The schema that has an object. */
  public static Guarded around(Schema schema, SqlObject object) {
    return of(schema, schema.around(object.spec().name()).namespace(object.schema()).orElseThrow());
  }

  /** The schema that would have a stored table. */
  public static Optional<Guarded> schemaOf(Schema schema, TableName table) {
    return schema.around(table).namespaces().stream()
        .filter(each -> each.stored().equals(table.namespace()))
        .findAny()
        .map(found -> of(schema, found));
  }

  private static Optional<SqlObject> find(Schema schema, TableName stored, Securable kind) {
    return schema.object(stored).filter(found -> kindOf(found.definition().body()) == kind);
  }

  public static Securable kindOf(ObjectDefinition.Body body) {
    return switch (body) {
      case TableDefinition _, ObjectDefinition.Query _ -> Securable.TABLE;
      case SequenceDefinition _ -> Securable.SEQUENCE;
      case FunctionDefinition _ -> Securable.FUNCTION;
      case ObjectDefinition.Namespace _ -> Securable.SCHEMA;
      default ->
          body instanceof ObjectDefinition.DatabaseState ? Securable.DATABASE : Securable.TYPE;
    };
  }

  public String owner() {
    return protection.owner();
  }

  /** The privileges that count. A nominal owner has only those that it was granted. */
  public Acl acl() {
    return protection
        .acl()
        .orElseGet(() ->
            protection.has(Flag.OWNED)
                ? Acl.initial(kind, owner())
                : Acl.initial(kind, owner()).without(owner()));
  }

  /**
   * The privileges as the catalog shows them. There a nominal owner has all privileges, like any
   * other owner.
   */
  public Optional<Acl> shownAcl() {
    return protection.acl().map(acl -> protection.has(Flag.OWNED) ? acl : withOwner(acl));
  }

  /**
   * Adds an item with all privileges of the owner, at the place that it has in an initial list:
   * first, or second after the item for {@code PUBLIC} if objects of this kind begin with one.
   */
  private Acl withOwner(Acl acl) {
    List<Acl.Item> items = new ArrayList<>(acl.items());
    boolean isPublicFirst =
        !kind.publicPrivileges().isEmpty()
            && !items.isEmpty()
            && items.get(0).grantee().equals(Acl.PUBLIC);
    items.add(isPublicFirst ? 1 : 0, Acl.Item.of(owner(), owner(), kind.privileges()));
    return new Acl(items);
  }

  /**
   * The protection after a change of the owner. It begins with the privileges as the catalog shows
   * them, so the new owner gets all privileges that a nominal owner only seemed to have. The new
   * owner is not nominal.
   */
  public Protection givenTo(String role) {
    return shownAcl().map(protection::with).orElse(protection).givenTo(role).with(Flag.OWNED, true);
  }

  /** Such as {@code view orders}. */
  public String describe() {
    boolean isView =
        holder
            .filter(object -> object.definition().body() instanceof ObjectDefinition.Query)
            .isPresent();
    return (isView ? "view" : kind.word()) + " " + name;
  }
}
