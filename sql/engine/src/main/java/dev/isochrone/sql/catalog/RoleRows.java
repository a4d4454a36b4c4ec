package dev.isochrone.sql.catalog;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Makes the rows of the system catalogs about roles, privileges and policies, such as {@code
 * pg_roles} and {@code pg_policy}. {@code Visible} has what the session can see.
 */
final class RoleRows {
  private RoleRows() {}

  static void roles(Visible visible, Rows rows) {
    Roles roles = visible.context().authority().roles();
    for (String name : roles.names()) {
      RoleDefinition role = roles.definition(name);
      // A role that CREATE ROLE has not made is a caller that only the cluster knows. If it counts
      // as a superuser, it shows with the attributes that this implies.
      boolean isImpliedSuperuser = !role.isDeclared() && roles.isSuperuser(name);
      rows.add()
          .set("oid", Roles.oidOf(name))
          .set("rolname", name)
          .set("rolsuper", roles.isSuperuser(name))
          .set("rolinherit", role.has(RoleAttribute.INHERIT))
          .set("rolcreaterole", isImpliedSuperuser || role.has(RoleAttribute.CREATEROLE))
          .set("rolcreatedb", isImpliedSuperuser || role.has(RoleAttribute.CREATEDB))
          .set("rolbypassrls", isImpliedSuperuser || role.has(RoleAttribute.BYPASSRLS))
          .set("rolcanlogin", canLogIn(roles, name))
          .set("rolconnlimit", connectionLimitIn(role.settings()))
          .set("rolconfig", settingsOf(role));
    }
  }

  /**
   * Whether a role shows as able to log in. Built-in roles and the roles of the cluster's access
   * policy don't, unless the session has logged in under that name.
   */
  private static boolean canLogIn(Roles roles, String name) {
    return roles.definition(name).has(RoleAttribute.LOGIN)
        && (name.equals(roles.login())
            || !(Roles.isBuiltIn(name) || roles.access().policy().roles().contains(name)));
  }

  private static Optional<List<String>> settingsOf(RoleDefinition role) {
    return print(role.settings());
  }

  /**
   * Prints stored settings as {@code name=value}; empty if there are none. The limit of connections
   * is left out, because it has a column of its own.
   */
  static Optional<List<String>> print(Map<String, String> settings) {
    return Optional.of(
            settings.entrySet().stream()
                .filter(each -> !each.getKey().equals(Limit.CONNECTIONS.setting()))
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList())
        .filter(all -> !all.isEmpty());
  }

  static long connectionLimitIn(Map<String, String> settings) {
    long count = Limit.CONNECTIONS.in(settings);
    return count == Long.MAX_VALUE ? -1 : count;
  }

  static void users(Visible visible, Rows rows) {
    Roles roles = visible.context().authority().roles();
    for (String name : Sets.filter(roles.names(), each -> canLogIn(roles, each))) {
      Actor actor = new Actor(roles, name);
      rows.add()
          .set("usename", name)
          .set("usesysid", Roles.oidOf(name))
          .set("usesuper", actor.isSuperuser())
          .set("usecreatedb", actor.is(RoleAttribute.CREATEDB))
          .set("usebypassrls", actor.is(RoleAttribute.BYPASSRLS))
          .set("useconfig", settingsOf(roles.definition(name)));
    }
  }

  static void settings(Visible visible, Rows rows) {
    for (SqlObject role : visible.schema().roles()) {
      settingsOf((RoleDefinition) role.definition().body())
          .ifPresent(all ->
              rows.add()
                  .set("setdatabase", 0)
                  .set("setrole", Roles.oidOf(role.name()))
                  .set("setconfig", all));
    }
  }

  static void members(Visible visible, Rows rows) {
    for (SqlObject member : visible.schema().roles()) {
      RoleDefinition own = (RoleDefinition) member.definition().body();
      // A superuser's membership in the administrators' role is left out. SUPERUSER implies it, and
      // so a dump also suits PostgreSQL.
      Maps.filterKeys(
              own.memberships(),
              role -> !(role.equals(ClusterRoles.ADMIN) && own.has(RoleAttribute.SUPERUSER)))
          .forEach((role, isAdmin) ->
              rows.add()
                  .set("roleid", Roles.oidOf(role))
                  .set("member", Roles.oidOf(member.name()))
                  .set("grantor", Roles.oidOf(Protection.NONE.owner()))
                  .set("admin_option", isAdmin));
    }
  }

  static void defaults(Visible visible, Rows rows) {
    Schema schema = visible.schema();
    // The default privileges of the whole database are listed under the schema 0.
    Map<Integer, Guarded> places = new TreeMap<>(Map.of(0, Guarded.of(schema, schema.database())));
    schema.namespaces().forEach(each -> places.put(each.oid(), Guarded.of(schema, each)));
    places.forEach((oid, place) ->
        place
            .protection()
            .defaults()
            .forEach(each ->
                rows.add()
                    .set("oid", SqlObject.FIRST_OID + rows.all().size())
                    .set("defaclrole", Roles.oidOf(each.role()))
                    .set("defaclnamespace", oid)
                    .set("defaclobjtype", each.kind().letter())
                    .set("defaclacl", AccessFunctions.print(each.acl()))));
  }

  static void policies(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (Part.Policy policy : table.parts(Part.Policy.class)) {
        rows.add()
            .set("oid", table.oid(policy))
            .set("polname", policy.name())
            .set("polrelid", table.oid())
            .set("polcmd", policy.letter())
            .set("polpermissive", policy.isPermissive())
            .set("polroles", Lists.transform(policy.roles(), Roles::oidOf))
            .set("polqual", policy.using())
            .set("polwithcheck", policy.check());
      }
    }
  }

  static void policyDefinitions(Visible visible, Rows rows) {
    ObjectNames names = new ObjectNames(visible);
    for (Table table : visible.relations(Table.class)) {
      for (Part.Policy policy : table.parts(Part.Policy.class)) {
        rows.add()
            .set("schemaname", table.schema())
            .set("tablename", table.name())
            .set("policyname", policy.name())
            .set("permissive", policy.isPermissive() ? "PERMISSIVE" : "RESTRICTIVE")
            .set("roles", policy.roles().stream().sorted().toList())
            .set("cmd", policy.command().map(Privilege::name).orElse("ALL"))
            .set("qual", policy.using().map(names::respell))
            .set("with_check", policy.check().map(names::respell));
      }
    }
  }

  /** Lists the privileges on tables and views that the session's role has granted or holds. */
  static void tablePrivileges(Visible visible, Rows rows) {
    for (Relation relation : tablesAndViews(visible)) {
      addPrivileges(
          visible,
          relation,
          aclOf(Guarded.of(visible.schema(), relation)),
          rows,
          (row, privilege) -> row.set("with_hierarchy", privilege == Privilege.SELECT));
    }
  }

  /** Lists those privileges for each column, including the ones that it has through its table. */
  static void columnPrivileges(Visible visible, Rows rows) {
    for (Relation relation : tablesAndViews(visible)) {
      Guarded table = Guarded.of(visible.schema(), relation);
      for (SqlColumn column : RelationEntry.of(relation).columns()) {
        Acl acl =
            aclOf(table)
                .only(Privilege.OF_COLUMNS)
                .plus(table.protection().column(column.number()).items());
        addPrivileges(
            visible,
            relation,
            acl,
            rows,
            (row, privilege) -> row.set("column_name", column.name()));
      }
    }
  }

  private static List<Relation> tablesAndViews(Visible visible) {
    return visible.entries().stream()
        .filter(RelationEntry::isTableOrView)
        .flatMap(entry -> entry.relation().stream())
        .toList();
  }

  private static Acl aclOf(Guarded table) {
    return table.shownAcl().orElse(Acl.initial(table.kind(), table.owner()));
  }

  private static void addPrivileges(
      Visible visible,
      Relation relation,
      Acl acl,
      Rows rows,
      BiConsumer<Rows.Row, Privilege> complete) {
    Actor actor = visible.context().authority().current();
    String owner = Guarded.of(visible.schema(), relation).owner();
    for (Acl.Item item :
        Iterables.filter(
            acl.items(),
            each ->
                actor.isSuperuser()
                    || actor.countsAs(each.grantee())
                    || actor.countsAs(each.grantor()))) {
      for (Privilege privilege : item.privileges()) {
        Rows.Row row =
            rows.add()
                .set("grantor", item.grantor())
                .set("grantee", item.grantee().equals(Acl.PUBLIC) ? "PUBLIC" : item.grantee())
                .set("table_schema", relation.schema())
                .set("table_name", relation.name())
                .set("privilege_type", privilege)
                .set(
                    "is_grantable",
                    item.grantable().contains(privilege) || item.grantee().equals(owner));
        complete.accept(row, privilege);
      }
    }
  }
}
