package dev.isochrone.sql.access;

import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.StoreAccess;
import dev.isochrone.sql.store.StoreAccess.Coverage;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.syntax.Securable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides what one role may do. Not thread-safe. Rights come from two sources:
 *
 * <ul>
 *   <li><b>Privileges</b> are those of SQL's {@code GRANT}. They are stored with their objects, and
 *       only the engine checks them. {@code holds} asks for a privilege.
 *   <li><b>Grants</b> are those of {@code isochrone grant}. They allow actions, such as {@code
 *       read}, in all interfaces, and the store checks them for the <b>caller</b>, the connection's
 *       authenticated user. {@code isGranted} asks for a grant on an object, and {@code may} for
 *       one on the whole cluster.
 * </ul>
 *
 * <p>{@code permits} accepts either source, and the {@code require} methods throw if both are
 * lacking. If a role may use a table but the caller's grants would not show that, the engine
 * <b>vouches</b> for the table: it tells the store to accept this connection's reads and writes of
 * it.
 *
 * <p>An object that was created with only a grant has a <b>nominal owner</b>. That role is listed
 * as the owner, but has none of an owner's rights.
 */
public final class Actor {
  private final Roles roles;
  private final StoreAccess access;
  private final String name;
  private final boolean isSuperuser;

  /** This role, and all roles whose rights it inherits. */
  private final Set<String> inherited;

  /** The grants of those roles, in the same order. For the caller, its own come first. */
  private final List<Rights> rights;

  /** The OIDs of the written tables for whose parents and children this has vouched already. */
  private final Set<Integer> written = new HashSet<>();

  public Actor(Roles roles, String name) {
    this.roles = roles;
    this.access = roles.access();
    this.name = name;
    this.isSuperuser = roles.isSuperuser(name);
    this.inherited = roles.inherited(name);
    this.rights = inherited.stream().flatMap(role -> roles.rightsOf(role).stream()).toList();
  }

  public String name() {
    return name;
  }

  public boolean isSuperuser() {
    return isSuperuser;
  }

  /** Whether this role is the caller, whose grants the store checks. */
  public boolean isCaller() {
    return name.equals(roles.login()) && access.caller().isPresent();
  }

  /**
   * Whether this role is the caller, and was not made by {@code CREATE ROLE}. The grants of such a
   * role work as they do outside SQL.
   */
  public boolean isPlainCaller() {
    return isCaller() && !roles.definition(name).isDeclared();
  }

  public boolean is(RoleAttribute attribute) {
    return isSuperuser || roles.definition(name).has(attribute);
  }

  /**
   * Whether this role may perform an action on the cluster. It may if its own grants allow that, or
   * a cluster role that it inherits. While access control is off, there is no caller, and every
   * superuser may.
   *
   * <p>Being a superuser is not enough while access control is on, because superusers of earlier
   * releases had no such actions. A new superuser is a member of {@link ClusterRoles#ADMIN}.
   */
  public boolean may(Action action) {
    return (isSuperuser && access.caller().isEmpty())
        || Stream.concat(roles.rightsOf(name).stream(), Stream.of(ClusterRoles.rightsOf(inherited)))
            .anyMatch(own -> own.permits(action, Target.CLUSTER));
  }

  /** Whether privileges and policies for a role apply to this one. */
  public boolean countsAs(String role) {
    return role.equals(Acl.PUBLIC) || inherited.contains(role);
  }

  /** Whether this role has the rights of an object's owner. A nominal owner does not. */
  public boolean owns(Guarded object) {
    return isSuperuser
        || (object.protection().has(Flag.OWNED) && inherited.contains(object.owner()));
  }

  public void requireOwner(Guarded object) {
    if (!owns(object)) {
      throw refuse(object, Action.SCHEMA, "must be owner of");
    }
  }

  /** Whether it has a privilege of SQL. */
  public boolean holds(Guarded object, Privilege privilege) {
    return isSuperuser
        || isIn(object.acl(), privilege)
        || switch (privilege) {
          case SELECT -> countsAs(Roles.READ_ALL);
          case INSERT, UPDATE, DELETE -> countsAs(Roles.WRITE_ALL);
          case USAGE ->
              object.kind() == Securable.SCHEMA
                  && (countsAs(Roles.READ_ALL) || countsAs(Roles.WRITE_ALL));
          default -> false;
        };
  }

  public boolean isIn(Acl acl, Privilege privilege) {
    return acl.items().stream()
        .anyMatch(item -> item.privileges().contains(privilege) && countsAs(item.grantee()));
  }

  /** Whether it has a privilege on a column, or on its whole table. */
  public boolean permits(Guarded table, int column, Privilege privilege) {
    return isIn(table.protection().column(column), privilege) || permits(table, privilege);
  }

  public boolean holdsOnAnyColumn(Guarded table, Privilege privilege) {
    return table.protection().columns().values().stream().anyMatch(acl -> isIn(acl, privilege));
  }

  /** Whether it owns an object, or has any privilege on it or on a column. */
  public boolean hasAnyRight(Guarded object) {
    return owns(object)
        || object.kind().privileges().stream()
            .anyMatch(each -> permits(object, each) || holdsOnAnyColumn(object, each));
  }

  /**
   * The role in whose name this one may grant a privilege; empty if it may not. Grant options in
   * {@code further} count besides those of the object.
   */
  public Optional<String> grantorOf(Guarded object, Acl further, Privilege privilege) {
    return owns(object) || passesOnGrant(object, privilege)
        ? Optional.of(object.owner())
        : object.acl().plus(further.items()).items().stream()
            .filter(item -> item.grantable().contains(privilege))
            .map(Acl.Item::grantee)
            .filter(inherited::contains)
            .findFirst();
  }

  /**
   * Whether this role, as a table's or sequence's nominal owner, may give others a privilege. Its
   * own grants must allow both that use and changes of the schema, without conditions on homes or
   * callers. Views, and tables with row security, are excluded.
   */
  private boolean passesOnGrant(Guarded object, Privilege privilege) {
    return inherited.contains(object.owner())
        && (object.kind() == Securable.TABLE || object.kind() == Securable.SEQUENCE)
        && !object.protection().has(Flag.ROW_SECURITY)
        && roles.schema().dependencies().queryOf(object.holder().orElseThrow()).isEmpty()
        && Stream.of(Action.SCHEMA, actionOf(object, privilege))
            .allMatch(
                action -> isGrantedFrom(Optional.empty(), object.holder().orElseThrow(), action));
  }

  /**
   * Whether its own grants would cover all rows if it called from this region. Inherited grants
   * don't count. It is false while access control is off.
   *
   * @param region empty for a caller whose region is unknown
   */
  public boolean isGrantedFrom(Optional<Region> region, SqlObject object, Action action) {
    return access.policy().isEnabled()
        && Roles.principal(name)
            .map(Identity::of)
            .map(plain ->
                access.policy().rightsOf(new Identity(plain.principal(), plain.groups(), region)))
            .filter(own -> access.coverage(own, action, object.spec()) == Coverage.ALL)
            .isPresent();
  }

  private boolean isGrantedInAllHomes(SqlObject object, Action action) {
    return rights.stream()
        .anyMatch(own -> access.coverage(own, action, object.spec()) == Coverage.ALL);
  }

  /**
   * Whether it has a privilege, or a grant to the same effect. For {@code CREATE}, that is a grant
   * of the action {@code SCHEMA} under the object's name. For the use of a schema, any grant
   * suffices that lets the role see tables there. For a table or sequence, it is the action that
   * matches the privilege. No grant stands for a privilege on other objects, such as functions.
   */
  public boolean permits(Guarded object, Privilege privilege) {
    if (holds(object, privilege)) {
      return true;
    } else if (object.kind() == Securable.SCHEMA || privilege == Privilege.CREATE) {
      Target any = Target.ofUnknown(object.stored());
      return rights.stream()
          .anyMatch(own ->
              privilege == Privilege.CREATE ? own.permits(Action.SCHEMA, any) : own.maySee(any));
    }
    return (object.kind() == Securable.TABLE || object.kind() == Securable.SEQUENCE)
        && isGranted(object.holder().orElseThrow(), actionOf(object, privilege));
  }

  private static Action actionOf(Guarded object, Privilege privilege) {
    return switch (privilege) {
      case SELECT, EXECUTE, CONNECT -> Action.READ;
      case INSERT, USAGE -> Action.WRITE;
      case UPDATE -> object.kind() == Securable.SEQUENCE ? Action.SCHEMA : Action.WRITE;
      case DELETE, TRUNCATE -> Action.DELETE;
      case REFERENCES, TRIGGER, CREATE, TEMPORARY, MAINTAIN -> Action.SCHEMA;
    };
  }

  /**
   * Whether grants allow an action on an object. Grants for only some homes count just for the
   * caller, because the store checks those row by row.
   */
  public boolean isGranted(SqlObject object, Action action) {
    // A materialized view over a table with row security has copies of hidden rows, so no grant
    // reaches it.
    boolean copiesHiddenRows =
        object.protection().has(Flag.ROW_SECURITY)
            && roles.schema().dependencies().queryOf(object).isPresent();
    return !copiesHiddenRows
        && (isGrantedToCaller(object, action) || isGrantedInAllHomes(object, action));
  }

  /**
   * Whether this role is the caller, and its own grants, which come first in {@code rights}, allow
   * the action in at least some homes.
   */
  private boolean isGrantedToCaller(SqlObject object, Action action) {
    return isCaller() && access.coverage(rights.get(0), action, object.spec()) != Coverage.NONE;
  }

  /** Refuses a role that lacks a privilege on a schema, database or function. */
  public void require(Guarded object, Privilege privilege) {
    if (!permits(object, privilege)) {
      throw refuse(object, actionOf(object, privilege), "permission denied for");
    }
  }

  /**
   * Refuses a role that has none of these privileges on a relation, nor a grant to the same effect.
   *
   * <p>Otherwise it vouches for the relation, because the store sees neither privileges nor the
   * grants of other roles. It does not vouch if the access rests only on the caller's own grant.
   * That grant may be for only some homes, so the store must go on checking each row.
   */
  public void require(SqlObject relation, Privilege... anyOf) {
    if (isSuperuser && access.caller().isEmpty()) {
      return;
    }
    Guarded object = Guarded.of(relation);
    for (Privilege privilege : anyOf) {
      if (permits(object, privilege)) {
        if (holds(object, privilege) || !isGrantedToCaller(relation, actionOf(object, privilege))) {
          vouchFor(relation, privilege != Privilege.SELECT);
        }
        return;
      }
    }
    Action action = actionOf(object, anyOf[0]);
    // This throws with a more exact reason if the caller's own grants lack the action.
    if (isPlainCaller()) {
      access.explainRefusal(action, relation.spec());
    }
    throw refuse(object, action, "permission denied for");
  }

  /**
   * Like {@code require}, but privileges on single columns suffice, too. The role then needs the
   * privilege on each of these columns, and on at least one column if the list is empty.
   */
  public void requireOnColumns(SqlObject table, Privilege privilege, Collection<Integer> columns) {
    if (table.protection().columns().isEmpty()) {
      require(table, privilege);
      return;
    }
    Guarded object = Guarded.of(table);
    if (holdsOnAnyColumn(object, privilege)
        && columns.stream()
            .allMatch(column -> isIn(table.protection().column(column), privilege))) {
      vouchFor(table, privilege != Privilege.SELECT);
    } else {
      require(table, privilege);
    }
  }

  /**
   * Makes the store accept this connection's use of an object. For a written table, that includes
   * all its descendants by foreign keys, and their parents: as in PostgreSQL, foreign keys check
   * and cascade without privileges on the other tables.
   */
  public void vouchFor(SqlObject object, boolean isWritten) {
    access.vouchFor(object.spec());
    if (access
        .caller()
        .isPresent()) { // Nor do the partitions of a table need privileges of their own.
      roles
          .schema()
          .asTable(object)
          .ifPresent(
              table -> table.partitions().forEach(each -> vouchFor(each.object(), isWritten)));
    }
    if (isWritten && access.caller().isPresent() && written.add(object.oid())) {
      Schema schema = roles.schema();
      for (Table table :
          Traverser.<Table>forGraph(
                  each -> Lists.transform(schema.referencesTo(each), Reference::child))
              .breadthFirst(schema.asTable(object).stream().toList())) {
        access.vouchFor(table.spec());
        schema.referencesFrom(table).forEach(key -> access.vouchFor(key.parent().spec()));
      }
    }
  }

  /**
   * Refuses the name of an object in a schema on which the role lacks {@code USAGE}. A role whose
   * grants let it see the object needs no {@code USAGE}.
   */
  public void requireUsage(Schema schema, SqlObject object) {
    if (!isSuperuser
        && !Temporary.has(object.spec())
        && rights.stream().noneMatch(own -> own.maySee(Target.of(object.spec(), Set::of)))) {
      require(Guarded.around(schema, object), Privilege.USAGE);
    }
  }

  /**
   * Whether the row security policies of a table apply to this role. They don't to a role with
   * {@code BYPASSRLS}, nor to the owner unless the table forces them. A materialized view has no
   * policies: there the flag only says that it has copies of hidden rows.
   */
  public boolean isRestricted(Table table) {
    Protection protection = table.object().protection();
    return protection.has(Flag.ROW_SECURITY)
        && table.materialization().isEmpty()
        && !is(RoleAttribute.BYPASSRLS)
        && (protection.has(Flag.FORCED) || !owns(Guarded.of(table.object())));
  }

  /** Whether statistics and errors may tell it about any row of a table. */
  public boolean seesAllRows(Table table) {
    return isSuperuser
        || (!isRestricted(table) && permits(Guarded.of(table.object()), Privilege.SELECT));
  }

  /**
   * Requires a privilege, and that no row security applies. It is for work on rows to which no
   * policy can be applied.
   */
  public void requireAllRows(Table table, Privilege privilege) {
    require(table.object(), privilege);
    if (isRestricted(table)) {
      throw refuse(
          Guarded.of(table.object()), Action.READ, "row-level security forbids this use of");
    }
  }

  /** Audits a refusal, and returns its error. */
  public SqlException refuse(Guarded object, Action action, String words) {
    access.recordRefusal(
        name,
        action,
        object.holder().map(holder -> holder.spec().visibleName()).orElse(object.stored()));
    return SqlState.INSUFFICIENT_PRIVILEGE.error("%s %s", words, object.describe());
  }
}
