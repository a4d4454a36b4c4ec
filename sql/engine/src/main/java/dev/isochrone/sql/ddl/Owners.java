package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.syntax.AccessStatement.Disown;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleSpec;
import dev.isochrone.sql.syntax.Securable;
import java.util.List;
import java.util.Optional;

/**
 * Gives objects their owners, and runs {@code OWNER TO}, {@code REASSIGN OWNED} and {@code DROP
 * OWNED}.
 *
 * <p>An object's {@link Protection}, its owner and privileges, is stored in the definition of its
 * <b>holder</b>. That is the object itself, but a schema or database may have no stored object
 * until one is needed.
 *
 * <p>A user can have the right to create an object in two ways: by a privilege of SQL, or by a
 * grant of the cluster's access policy, which is made outside SQL. In the first case the user
 * becomes a real owner, with the flag {@code OWNED}. In the second case the owner is
 * <b>nominal</b>: the catalog names it, but it gains no rights.
 */
final class Owners {
  private Owners() {}

  /**
   * The owner and privileges of a new object. These objects get none: the hidden tables of indexes
   * and materialized views, roles, and all objects below the format level {@code SQL_OBJECTS} or
   * from a session without a user.
   */
  static Protection ofNew(Edit edit, TableSpec spec, ObjectDefinition.Body body) {
    Schema before = edit.draft().basis();
    Securable kind = Guarded.kindOf(body);
    Optional<Guarded> schema = Guarded.schemaOf(before, spec.name());
    // An object that only stands for an existing schema or the default database, or records a drop,
    // does not make its creator an owner.
    boolean isHolder =
        (kind == Securable.SCHEMA && schema.isPresent())
            || (body instanceof ObjectDefinition.DatabaseState state
                && (state.isDropped()
                    || spec.name().namespace().equals(TableName.DEFAULT_NAMESPACE)));
    if (isHolder
        || body instanceof ObjectDefinition.Entries
        || body instanceof ObjectDefinition.Materialized
        || body instanceof RoleDefinition
        || !edit.store().isOn(FormatFeature.SQL_OBJECTS)
        || edit.authority().user().isEmpty()) {
      return Protection.NONE;
    }
    Actor actor = edit.authority().current();
    Optional<Protection> ofTable =
        body instanceof SequenceDefinition sequence
            ? sequence
                .owner()
                .flatMap(column -> edit.schema().object(column.table()))
                .map(SqlObject::protection)
            : Optional.empty();
    String owner = ofTable.map(Protection::owner).orElse(actor.name());
    // The sequence of a column follows its table. Otherwise the creator is a real owner of a
    // temporary object; as a superuser only if CREATE ROLE has made that superuser; and as any
    // other role if a privilege of SQL allows the creation.
    boolean isOwned =
        ofTable
            .map(table -> table.has(Flag.OWNED))
            .orElseGet(() ->
                Temporary.has(spec)
                    || (actor.isSuperuser()
                        ? edit.authority().roles().definition(owner).isDeclared()
                        : new EditRights(edit, actor, before).canCreate(spec.name(), body)));
    // Apply ALTER DEFAULT PRIVILEGES: those of the database replace the initial privileges, and
    // those of the schema add to them.
    Acl initial = Acl.initial(kind, owner);
    Acl acl =
        Guarded.of(before, before.database())
            .protection()
            .defaultOf(owner, kind)
            .orElse(initial)
            .plus(
                schema
                    .flatMap(own -> own.protection().defaultOf(owner, kind))
                    .orElse(Acl.EMPTY)
                    .items());
    Protection plain = Protection.of(owner).with(Flag.OWNED, isOwned);
    // A nominal owner must gain no rights, so a stored list of privileges leaves it out.
    return acl.equals(initial) ? plain : plain.with(isOwned ? acl : acl.without(owner));
  }

  /** Stores a protection, unless it is the same. */
  static void put(Edit edit, Guarded object, Protection protection) {
    if (protection.equals(object.protection())) {
      return;
    }
    AccessStatements.requireLevel(edit.store());
    SqlObject holder = holderOf(edit, object);
    edit.put(holder.spec(), holder.definition().with(protection));
  }

  /**
   * Returns the stored object that holds an object's protection. For a schema or database that has
   * none, it creates one.
   */
  static SqlObject holderOf(Edit edit, Guarded object) {
    return object
        .holder()
        .orElseGet(() ->
            edit.createWithoutRows(
                object.stored(),
                object.name(),
                object.kind() == Securable.SCHEMA
                    ? new ObjectDefinition.Namespace()
                    : Database.DEFAULT.state()));
  }

  /**
   * Runs {@code OWNER TO}. The sequences of a table's columns follow the table. Until the cluster
   * has a role of SQL, an impossible change only warns, because earlier releases accepted any name.
   *
   * <p>Naming the present owner does nothing if that owner is a superuser, or if the caller lacks
   * the owner's rights. Otherwise it goes on, and so turns a nominal owner into a real one.
   */
  static void set(Edit edit, Guarded object, RoleSpec role) {
    Authority authority = edit.authority();
    Roles roles = authority.roles();
    Actor actor = authority.current();
    String owner = authority.nameIn(role);
    if (owner.equals(object.owner()) && (roles.isSuperuser(owner) || !actor.owns(object))) {
      return;
    } else if (edit.schema().roles().isEmpty()
        && !(roles.exists(owner)
            && actor.owns(object)
            && edit.store().isOn(FormatFeature.SQL_OBJECTS))) {
      edit.notices()
          .add(
              SqlState.WARNING
                  .error("%s keeps its owner", object.describe())
                  .withHint(
                      "OWNER TO needs the owner's rights, a role that exists, and a finalized upgrade."));
      return;
    }
    roles.require(owner);
    actor.requireOwner(object);
    requireMember(edit, owner);
    // As in PostgreSQL, the new owner must be allowed to create objects in the schema.
    if (!actor.isSuperuser()
        && object.kind() != Securable.SCHEMA
        && object.kind() != Securable.DATABASE) {
      authority
          .actor(owner)
          .require(Guarded.around(edit.schema(), object.holder().orElseThrow()), Privilege.CREATE);
    }
    if (!owner.equals(object.owner())
        && object.holder().flatMap(own -> own.definition().owner()).isPresent()) {
      throw SqlException.notSupported("another owner for the sequence of a column")
          .withHint("Change the owner of its table.");
    }
    put(edit, object, object.givenTo(owner));
    for (Sequence sequence :
        object
            .holder()
            .flatMap(edit.schema()::asTable)
            .map(edit.schema()::sequencesOf)
            .orElse(List.of())) {
      Guarded owned = Guarded.of(sequence.object());
      put(edit, owned, owned.givenTo(owner));
    }
  }

  static void requireMember(Edit edit, String role) {
    if (!edit.authority().roles().isMember(edit.authority().current().name(), role)) {
      throw edit.authority().refuse("must be member of role \"" + role + "\"");
    }
  }

  /** Runs {@code REASSIGN OWNED} if the statement has a successor, and else {@code DROP OWNED}. */
  static void disown(Edit edit, Disown statement) {
    for (String role : Lists.transform(statement.roles(), edit.authority()::resolve)) {
      requireMember(edit, role);
      if (Roles.isBuiltIn(role)) {
        throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
            "the objects of role %s are required by the database system", role);
      }
      // An object that belongs to a table, such as the sequence of a column, follows that table.
      // definition().owner() is such a table, and no role.
      List<SqlObject> owned =
          reachable(edit, role).stream()
              .filter(object ->
                  object.protection().owner().equals(role) && object.definition().owner().isEmpty())
              .toList();
      if (statement.successor().isPresent()) {
        owned.forEach(object -> set(edit, Guarded.of(object), statement.successor().get()));
      } else {
        new Removal(edit, statement.isCascade())
            .dropAll(owned.stream().filter(object -> !isDatabase(object)).toList());
        reachable(edit, role).forEach(object -> forget(edit, object, role));
      }
    }
  }

  /**
   * Returns the objects that name a role, among those of the session's database and the databases
   * themselves.
   */
  private static List<SqlObject> reachable(Edit edit, String role) {
    Schema schema = edit.schema();
    return schema.objectsNaming(role).stream()
        .filter(object ->
            !Temporary.has(object.spec())
                && (isDatabase(object)
                    || schema.databaseOf(object.spec().name()).oid() == schema.database().oid()))
        .toList();
  }

  private static boolean isDatabase(SqlObject object) {
    return object.definition().body() instanceof ObjectDefinition.DatabaseState;
  }

  /** Removes a role from an object's privileges and policies. */
  private static void forget(Edit edit, SqlObject object, String role) {
    put(edit, Guarded.of(object), object.protection().without(role));
    for (Part.Policy policy : object.definition().policies()) {
      edit.change(
          edit.schema().asTable(object).orElseThrow(), table -> policy.without(role, table));
    }
  }
}
