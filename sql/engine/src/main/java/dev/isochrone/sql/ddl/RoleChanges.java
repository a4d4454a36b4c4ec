package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.StoreAccess;
import dev.isochrone.sql.syntax.AccessStatement.ConfigureRole;
import dev.isochrone.sql.syntax.AccessStatement.DefineRole;
import dev.isochrone.sql.syntax.AccessStatement.DropRoles;
import dev.isochrone.sql.syntax.AccessStatement.Membership;
import dev.isochrone.sql.syntax.AccessStatement.OfRoles;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.syntax.RoleSpec;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates, alters and drops roles, and changes their memberships.
 *
 * <p>A role is <b>declared</b> if {@code CREATE ROLE} has made it. Other roles are callers that the
 * cluster knows from outside SQL, with grants of their own. Passwords are kept with the users of
 * the cluster, so they change only after the transaction has committed.
 *
 * <p>The memberships of a role are a map from each role of which it is a member to whether it has
 * the admin option there.
 *
 * @param edit the changes of the schema that this statement makes
 * @param checkAlone refuses the statement with this description in a transaction block
 * @param configure applies a {@code SET} or {@code RESET} to stored settings
 */
record RoleChanges(
    Edit edit,
    Consumer<String> checkAlone,
    BiFunction<Map<String, String>, Control, Map<String, String>> configure) {
  private static final Pattern HASHED = Pattern.compile("md5[0-9a-f]{32}|SCRAM-SHA-256\\$.*");

  void run(OfRoles statement) {
    edit.authorize();
    switch (statement) {
      case DefineRole define -> define(define);
      case ConfigureRole configure ->
          configure(
              resolve(configure.role()),
              settings -> this.configure.apply(settings, configure.setting()));
      case DropRoles drop ->
          drop.roles().forEach(role -> drop(edit.authority().nameIn(role), drop.ifExists()));
      default -> change((Membership) statement);
    }
  }

  /** Returns the roles with the changes so far. */
  private Roles roles() {
    return new Roles(edit.schema(), edit.store().access(), edit.authority().roles().login());
  }

  private String resolve(RoleSpec role) {
    return roles().require(edit.authority().nameIn(role));
  }

  /** Throws unless the action is permitted, or the current role is a superuser. */
  private void require(boolean isPermitted, String what) {
    if (!isPermitted && !edit.authority().current().isSuperuser()) {
      throw edit.authority().refuse("permission denied to " + what);
    }
  }

  /**
   * Whether {@code CREATEROLE} lets the current role manage this one. The right to manage a role
   * includes the right to become its member. That must not lead to a superuser, or to the grants of
   * a caller from outside SQL. So this role, and each role of which it is a direct or indirect
   * member, must be declared and no superuser. The built-in {@code pg_database_owner} counts as
   * declared here. A role that does not exist yet passes.
   */
  private boolean canManage(String role) {
    Roles roles = roles();
    return edit.authority().current().is(RoleAttribute.CREATEROLE)
        && (!roles.exists(role)
            || roles.memberships(role).stream()
                .allMatch(each ->
                    !roles.isSuperuser(each)
                        && (roles.definition(each).isDeclared()
                            || each.equals(Roles.DATABASE_OWNER))));
  }

  /**
   * Runs {@code CREATE ROLE} or {@code ALTER ROLE}. {@code SUPERUSER} goes together with membership
   * in the role of the cluster's administrators.
   */
  private void define(DefineRole statement) {
    String name =
        statement.isNew() ? edit.authority().nameIn(statement.role()) : resolve(statement.role());
    // Each role may set its own password. Anything else needs CREATEROLE, and only a superuser may
    // turn on SUPERUSER or BYPASSRLS.
    require(
        setsOnlyOwnPassword(statement, name)
            || (canManage(name)
                && Stream.of(RoleAttribute.SUPERUSER, RoleAttribute.BYPASSRLS)
                    .noneMatch(each -> statement.attributes().getOrDefault(each, false))),
        statement.isNew() ? "create role" : "alter role");
    if (statement.isNew() && roles().isTaken(name)) {
      throw SqlState.DUPLICATE_OBJECT.error("role \"%s\" already exists", name);
    }
    RoleDefinition old = roles().definition(name);
    Set<RoleAttribute> attributes =
        new HashSet<>(statement.isNew() ? Set.of(RoleAttribute.INHERIT) : old.attributes());
    attributes.removeAll(statement.attributes().keySet());
    attributes.addAll(Maps.filterValues(statement.attributes(), isOn -> isOn).keySet());
    // Whether the statement says NOSUPERUSER.
    boolean isDemoted = !statement.attributes().getOrDefault(RoleAttribute.SUPERUSER, true);
    boolean hasWiderRights = edit.store().isOn(FormatFeature.WIDER_RIGHTS);
    // NOSUPERUSER makes the role a declared one. Without access control, a role that is not
    // declared is a superuser whatever its attributes say.
    put(
        name,
        new RoleDefinition(
            statement.isNew() || isDemoted || old.isDeclared(),
            attributes,
            old.memberships(),
            old.settings(),
            statement.isNew() && hasWiderRights ? edit.store().now() : old.createdAt()));
    // A role that is still a superuser after NOSUPERUSER is one by the cluster's grants, which SQL
    // does not revoke. Otherwise the membership in the administrators' role follows the attribute.
    // But only an administrator passes it on: set by any other superuser, the attribute gives no
    // action of the cluster.
    if (isDemoted && roles().isSuperuser(name)) {
      throw SqlException.notSupported("NOSUPERUSER for an administrator of the cluster")
          .withHint("Use 'isochrone revoke admin'.");
    } else if (isDemoted && old.has(RoleAttribute.SUPERUSER)) {
      changeMemberships(name, all -> all.remove(ClusterRoles.ADMIN));
    } else if (statement.attributes().getOrDefault(RoleAttribute.SUPERUSER, false)
        && hasWiderRights
        && edit.authority().may(Action.ADMIN)) {
      changeMemberships(name, all -> all.putIfAbsent(ClusterRoles.ADMIN, false));
    }
    statement
        .connectionLimit()
        .ifPresent(count ->
            configure(name, settings -> Limit.CONNECTIONS.set(settings, Long.toString(count))));
    statement.memberships().forEach(this::change);
    statement.password().ifPresent(password -> setPassword(name, password));
  }

  private boolean setsOnlyOwnPassword(DefineRole statement, String name) {
    return !statement.isNew()
        && name.equals(edit.authority().user())
        && statement.attributes().isEmpty()
        && statement.connectionLimit().isEmpty();
  }

  private void put(String name, RoleDefinition role) {
    if (name.startsWith("pg_") || name.equals(Acl.PUBLIC) || name.equals(Authority.NO_ROLE)) {
      throw SqlState.RESERVED_NAME.error("role name \"%s\" is reserved", name);
    }
    Function<String, TableName> stored = table -> new TableName(TableName.DEFAULT_NAMESPACE, table);
    edit.schema()
        .role(name)
        .ifPresentOrElse(
            object -> edit.put(object, role),
            () ->
                edit.createWithoutRows(
                    stored.apply(
                        StoredNames.table(
                            StoredNames.ROLE_PREFIX + name,
                            each -> edit.draft().isUsed(stored.apply(each)))),
                    name,
                    role));
  }

  /**
   * Sets a password once the transaction has committed. An empty password stands for {@code
   * PASSWORD NULL}.
   */
  private void setPassword(String name, String password) {
    StoreAccess access = edit.store().access();
    Context context = edit.context();
    if (HASHED.matcher(password).matches()) {
      throw SqlException.notSupported("a password that is hashed already");
    }
    // The password may only be set if this statement survives until the commit. So the role gets a
    // new id, which is harmless because nothing refers to a role by its id. If the committed schema
    // has that id, this statement was not rolled back.
    long id = context.random() | 1;
    SqlObject role = edit.schema().role(name).orElseThrow();
    edit.put(role.spec(), role.definition().withId(id));
    // PASSWORD NULL for a role that has no user in the cluster: there is no password to take away.
    if (password.isEmpty() && !access.policy().users().containsKey(name)) {
      return;
    }
    try {
      // A user keeps its grants only while it has a password, so NULL gives it an unknown one.
      String next =
          password.isEmpty() ? new UUID(context.random(), context.random()).toString() : password;
      edit.authority()
          .afterCommit(schema -> schema.object(id).isPresent(), access.preparePassword(name, next));
    } catch (SqlException e) {
      // The failure is only a warning if access control is off (there is no caller), and the role
      // has no user yet, whose old password would stay in force.
      if (access.caller().isPresent() || access.policy().users().containsKey(name)) {
        throw e;
      }
      edit.notices()
          .add(
              SqlState.WARNING
                  .error("the password is not stored: %s", e.getMessage())
                  .withHint("No login needs one while access control is off."));
    }
  }

  /**
   * Changes the stored settings of a role. Each role may change its own, except for its limits.
   * Only a superuser may change the limits of the current role or of the login, so {@code SET ROLE}
   * is no way around them.
   */
  private void configure(String name, UnaryOperator<Map<String, String>> change) {
    boolean isOwn = name.equals(edit.authority().user());
    require(isOwn || canManage(name), "alter role");
    RoleDefinition old = roles().definition(name);
    Map<String, String> settings = change.apply(old.settings());
    if (!Limit.changed(old.settings(), settings).isEmpty()) {
      require(!isOwn && !name.equals(roles().login()), "change its own limits");
      FormatChecks.require(edit.store(), FormatFeature.WIDER_RIGHTS, "a limit of a role");
    }
    put(name, old.withSettings(settings));
  }

  /**
   * Grants or revokes memberships. The current role must be able to manage each granted role, or
   * have the admin option on it. That option does not count for a role that is a superuser. A grant
   * that would make a cycle is refused.
   *
   * <p>{@code isOption} means {@code WITH ADMIN OPTION} in a grant. In a revocation it means {@code
   * ADMIN OPTION FOR}, which keeps the membership.
   */
  private void change(Membership statement) {
    for (String role : Lists.transform(statement.roles(), this::resolve)) {
      require(
          canManage(role)
              || (!roles().isSuperuser(role)
                  && roles().hasAdminOption(edit.authority().user(), role)),
          "change the members of role \"" + role + "\"");
      // The role is a predefined one that gives actions on the cluster, such as pg_monitor, or is a
      // member of such a role.
      if (roles().memberships(role).stream().anyMatch(ClusterRoles::has)) {
        requireActionsOf(role);
      }
      for (String member : Lists.transform(statement.members(), this::resolve)) {
        if (statement.isGrant() && roles().memberships(role).contains(member)) {
          throw SqlState.INVALID_GRANT_OPERATION.error(
              "role \"%s\" is a member of role \"%s\"", role, member);
        }
        changeMemberships(
            member,
            all -> {
              if (statement.isGrant()) {
                all.merge(role, statement.isOption(), Boolean::logicalOr);
              } else if (statement.isOption()) {
                all.replace(role, false);
              } else {
                all.remove(role);
              }
            });
      }
    }
  }

  /**
   * Checks the right to change the members of a role that gives actions on the cluster. Being a
   * superuser is not enough: one from an earlier release must not get actions that it has lacked.
   */
  private void requireActionsOf(String role) {
    FormatChecks.require(
        edit.store(), FormatFeature.WIDER_RIGHTS, "a change of the members of " + role);
    if (!edit.authority().may(Action.ADMIN) && !edit.authority().actsAs(role)) {
      throw edit.authority()
          .refuse(
              "only an administrator of the cluster may change the members of role \""
                  + role
                  + "\"");
    }
  }

  private void changeMemberships(String member, Consumer<Map<String, Boolean>> change) {
    RoleDefinition old = roles().definition(member);
    Map<String, Boolean> memberships = new LinkedHashMap<>(old.memberships());
    change.accept(memberships);
    if (!memberships.equals(old.memberships())) {
      put(member, old.withMemberships(memberships));
    }
  }

  private void drop(String name, boolean ifExists) {
    Authority authority = edit.authority();
    require(canManage(name), "drop role");
    if (!roles().exists(name)) {
      edit.skipIf(ifExists, SqlState.UNDEFINED_OBJECT.error("role \"%s\" does not exist", name));
      return;
    } else if (List.of(authority.user(), authority.sessionUser(), roles().login()).contains(name)) {
      throw SqlState.OBJECT_IN_USE.error("current user cannot be dropped");
    }
    List<String> users =
        edit.schema().objectsNaming(name).stream()
            .filter(object -> !Temporary.has(object.spec()))
            .limit(10)
            .map(object -> Guarded.of(object).describe())
            .toList();
    if (Roles.isBuiltIn(name) || !users.isEmpty()) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error("role \"%s\" cannot be dropped because some objects depend on it", name)
          .withDetail(String.join("\n", users))
          .withHint("Use REASSIGN OWNED and DROP OWNED.");
    }
    dropCaller(name);
    edit.schema().role(name).ifPresent(role -> edit.draft().drop(role.spec()));
    edit.schema()
        .roles()
        .forEach(member -> changeMemberships(member.name(), all -> all.remove(name)));
  }

  /**
   * Drops the cluster's user or role of this name once the transaction has committed. If SQL had a
   * definition of the role, its absence from the committed schema shows that this statement was not
   * rolled back. Without one nothing would show that, so the statement must not be in a block.
   */
  private void dropCaller(String name) {
    StoreAccess access = edit.store().access();
    if (access.policy().users().containsKey(name) || access.policy().roles().contains(name)) {
      Optional<Integer> oid =
          edit.context().workspace().definitions().basis().role(name).map(SqlObject::oid);
      if (oid.isEmpty()) {
        checkAlone.accept("DROP ROLE of a user from outside SQL");
      } // No definition would show a rollback.
      edit.authority()
          .afterCommit(
              schema -> oid.flatMap(schema::objectWithOid).isEmpty(), access.prepareDrop(name));
    } else if (access.policy().grants().stream()
        .anyMatch(grant -> grant.holder().toString().equals(name))) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error("role \"%s\" has grants of the cluster", name)
          .withHint("Use 'isochrone revoke'.");
    }
  }
}
