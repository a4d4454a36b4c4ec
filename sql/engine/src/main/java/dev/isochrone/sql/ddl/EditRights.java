package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks each change of a <b>draft</b>, the pending changes of the schema, against the role of its
 * session, whichever statement has made it.
 *
 * <p>Two kinds of rights can permit a change. <b>Privileges</b> are those of SQL, including
 * ownership, and the engine checks them. <b>Grants</b> are those of the cluster, from {@code
 * isochrone grant}, and the store checks them for the <b>caller</b>, the user who has logged in.
 * When the engine has permitted a change, it <b>vouches</b> for the table: it tells the store to
 * let this connection use the table without a grant.
 *
 * <p>A change that no privilege permits is called unowned, and needs grants. Some objects are
 * <b>reserved</b>: no grant suffices for them, and only their owners may change them. An object has
 * a <b>real owner</b> if it has the flag {@code OWNED}. Without that flag, its owner is only a
 * name, and has no rights from it.
 */
record EditRights(Edit edit, Actor actor, Schema before) {
  /**
   * Throws unless the session's role may make all changes of the draft. The check ends in one of
   * two ways:
   *
   * <ul>
   *   <li>Usually the engine requires grants for the unowned changes itself, and then vouches for
   *       all objects of the draft.
   *   <li>A plain caller with unowned changes is left to the store, and nothing is vouched for. A
   *       plain caller is the user who has logged in, if {@code CREATE ROLE} has not made that
   *       user.
   * </ul>
   */
  static void check(Edit edit) {
    Draft draft = edit.draft();
    if (draft.isEmpty()) {
      return;
    }
    Actor actor = edit.authority().current();
    List<SqlObject> former =
        draft.affected().stream()
            .flatMap(spec -> draft.basis().object(spec.name()).stream())
            .toList();
    List<SqlObject> all =
        Stream.concat(former.stream(), draft.results().stream())
            .filter(object -> !Temporary.has(object.spec()))
            .toList();
    // An "authorized" edit belongs to a statement that checks its permissions itself.
    List<SqlObject> unowned =
        (actor.isSuperuser() || edit.isAuthorized())
            ? List.of()
            : new EditRights(edit, actor, draft.basis()).findUnowned(former);
    // The store checks a plain caller's grants. That is not possible if an object of the draft has
    // a real owner, or if this connection has already vouched for one, because the store then skips
    // its check.
    if (!unowned.isEmpty()
        && actor.isPlainCaller()
        && all.stream()
            .noneMatch(object ->
                object.protection().has(Flag.OWNED)
                    || edit.store().access().isVouchedFor(subject(edit.schema(), object).spec()))) {
      return;
    }
    unowned.forEach(object -> requireGrant(edit, object));
    all.forEach(object -> actor.vouchFor(object, /* isWritten= */ true));
  }

  /**
   * Checks the right to alter a table, for a statement that works on its rows and may not change
   * its definition at all. The owner may do so, and a reserved object refuses every other role.
   * Otherwise grants decide. The engine checks them here if the store would not: the store checks
   * only the caller's grants, and only for a table that is not vouched for.
   */
  static void requireAlterable(Edit edit, SqlObject object) {
    Actor actor = edit.authority().current();
    if (actor.owns(Guarded.of(object))) {
      actor.vouchFor(object, /* isWritten= */ true);
    } else if (isReserved(actor, edit.schema(), object)) {
      actor.requireOwner(Guarded.of(object));
    } else if (!actor.isCaller() || edit.store().access().isVouchedFor(object.spec())) {
      requireGrant(edit, object);
    }
  }

  /**
   * Requires grants to change the schema, and to read and write. DDL can read and write rows, and
   * the store does not check that once the table is vouched for.
   */
  private static void requireGrant(Edit edit, SqlObject object) {
    Actor actor = edit.authority().current();
    SqlObject subject = subject(edit.schema(), object);
    if (!Stream.of(Action.SCHEMA, Action.READ, Action.WRITE)
        .allMatch(action -> actor.isGranted(subject, action))) {
      throw actor.refuse(
          Guarded.of(subject),
          Action.SCHEMA,
          edit.draft().isNew(subject.spec()) ? "permission denied to create" : "must be owner of");
    }
  }

  /**
   * Whether only its owner may change an object. A caller with a mere grant could otherwise get
   * around row security, change a role, or have its own code run with the owner's rights. So an
   * object is reserved if it has row security, if it is a role, or if it runs with the rights of an
   * owner whose rights the actor does not have already.
   */
  private static boolean isReserved(Actor actor, Schema schema, SqlObject object) {
    // A view runs with the rights of the views and policies that read it, so it is reserved if any
    // of them is.
    return Iterables.any(
        Traverser.<SqlObject>forGraph(each ->
                each.definition().body() instanceof ObjectDefinition.Query
                    ? Lists.transform(
                        schema.dependencies().on(each.oid()),
                        edge -> subject(schema, edge.dependent()))
                    : List.of())
            .breadthFirst(object),
        each ->
            each.protection().has(Flag.ROW_SECURITY)
                || each.definition().body() instanceof RoleDefinition
                || (lends(schema, each) && !actor.countsAs(each.protection().owner())));
  }

  /**
   * Whether an object can run with its owner's rights: a function, or a view that has a real owner
   * or privileges of its own.
   */
  private static boolean lends(Schema schema, SqlObject object) {
    return object.definition().body() instanceof FunctionDefinition
        || (schema.dependencies().queryOf(object).isPresent()
            && (object.protection().has(Flag.OWNED) || object.protection().acl().isPresent()));
  }

  /** Refuses those objects that only their owners may change or undrop. */
  static void checkReserved(Actor actor, Schema schema, Collection<SqlObject> objects) {
    objects.stream()
        .filter(object -> isReserved(actor, schema, object))
        .forEach(object -> actor.requireOwner(Guarded.of(object)));
  }

  /**
   * Returns the object whose rights decide. For an index or the sequence of a column, that is its
   * table.
   */
  private static SqlObject subject(Schema schema, SqlObject object) {
    return object.definition().owner().flatMap(schema::object).orElse(object);
  }

  /**
   * Returns the objects whose changes no privilege permits. Throws if one of them is reserved.
   *
   * @param former the changed and dropped objects, as they were before
   */
  private List<SqlObject> findUnowned(List<SqlObject> former) {
    List<SqlObject> unowned = new ArrayList<>();
    for (SqlObject old : former) {
      if (!Temporary.has(old.spec()) && !canChange(old)) {
        unowned.add(subject(before, old));
      }
    }
    for (SqlObject result : edit.draft().results()) {
      // An object that keeps its schema and its table was checked above. Any other counts as new in
      // its place.
      if (before
          .objectWithOid(result.oid())
          .filter(old ->
              old.schema().equals(result.schema())
                  && old.definition().owner().equals(result.definition().owner()))
          .isPresent()) {
        continue;
      }
      if (Temporary.has(result.spec())) {
        actor.require(Guarded.of(before, before.database()), Privilege.TEMPORARY);
      } else if (!canAdd(result)) {
        unowned.add(subject(edit.schema(), result));
      }
    }
    checkReserved(actor, before, unowned);
    return unowned;
  }

  /**
   * Whether a privilege permits the change or drop of an existing object. The owner may do
   * anything. The owner of its schema, or of a database that is being dropped, may drop it, and
   * {@code CREATEDB} permits removing the record of a dropped database. Other roles may only add
   * triggers to a table, with {@code TRIGGER}, or refer to it, with {@code REFERENCES}.
   */
  private boolean canChange(SqlObject old) {
    Guarded subject = Guarded.of(subject(before, old));
    SqlObject next = edit.schema().objectWithOid(old.oid()).orElse(null);
    if (actor.owns(subject)) {
      return true;
    } else if (next == null) {
      Database database = before.databaseOf(old.spec().name());
      if (!database.exists()) {
        return actor.is(RoleAttribute.CREATEDB);
      }
      return actor.owns(
          edit.schema().databaseOf(old.spec().name()).exists()
              ? Guarded.around(before, old)
              : Guarded.of(before, database));
    }
    // The object is changed, not dropped. Another role than the owner may change only a table, and
    // must keep its columns, all its parts (indexes, constraints, triggers), and everything outside
    // of the table's own definition.
    if (!(old.definition().body() instanceof TableDefinition was
            && next.definition().body() instanceof TableDefinition now)
        || !old.definition().with(now).equals(next.definition())
        || !now.columns().equals(was.columns())
        || !now.parts().containsAll(was.parts())) {
      return false;
    }
    // If the parts are the same, the table is the parent of a new foreign key, which only raises
    // its revision.
    return now.parts().equals(was.parts())
        ? (now.revision() > was.revision() && actor.holds(subject, Privilege.REFERENCES))
        : (now.parts().stream()
                .allMatch(part -> part instanceof Part.Trigger || was.parts().contains(part))
            && actor.holds(subject, Privilege.TRIGGER));
  }

  /**
   * Whether a privilege permits adding an object. {@code definition().owner()} is not a role, but
   * the table to which an index or the sequence of a column belongs. Such an object needs the
   * ownership of that table.
   */
  private boolean canAdd(SqlObject object) {
    return object.definition().owner().isPresent()
        ? actor.owns(Guarded.of(subject(edit.schema(), object)))
        : canCreate(object.spec().name(), object.definition().body());
  }

  /**
   * Whether a privilege permits a new object. What it takes depends on the object:
   *
   * <ul>
   *   <li>The record of a database needs {@code CREATEDB}. If it records a drop, or describes the
   *       default database, it needs the ownership of that database instead.
   *   <li>An object in another database than the session's is the copy of a template's object, and
   *       needs the ownership of that database.
   *   <li>An object in an existing schema needs {@code CREATE} on the schema. The record of that
   *       schema itself needs the schema's ownership.
   *   <li>If the schema does not exist yet, the object needs {@code CREATE} on the database.
   * </ul>
   */
  boolean canCreate(TableName name, ObjectDefinition.Body body) {
    Database database = before.databaseOf(name);
    Guarded parent = Guarded.of(before, database);
    if (body instanceof ObjectDefinition.DatabaseState state) {
      return (state.isDropped() || name.namespace().equals(TableName.DEFAULT_NAMESPACE))
          ? actor.owns(parent)
          : actor.is(RoleAttribute.CREATEDB);
    } else if (database.oid() != before.database().oid()) {
      return actor.owns(parent); // It is the copy of a template.
    }
    return Guarded.schemaOf(before, name)
        .map(schema ->
            body instanceof ObjectDefinition.Namespace
                ? actor.owns(schema)
                : actor.holds(schema, Privilege.CREATE))
        .orElseGet(() -> actor.holds(parent, Privilege.CREATE));
  }
}
