package dev.isochrone.sql.catalog;

import com.google.common.collect.Iterables;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The function {@code isochrone_rights}: what a role may do in the cluster and in this database,
 * and why.
 */
final class RightsReport {
  private static final String CLUSTER = "cluster";

  private final Visible visible;
  private final Authority authority;
  private final Actor actor;
  private final List<List<Object>> rows = new ArrayList<>();

  private RightsReport(Visible visible, String role) {
    this.visible = visible;
    this.authority = visible.context().authority();
    this.actor = authority.actor(authority.roles().require(role));
  }

  static void define(Overloads functions) {
    functions.generator(
        "isochrone_rights(name) (object text, rights text, reason text)",
        call -> new RightsReport(Visible.of(call), call.text(0)).list());
  }

  private Iterator<List<Object>> list() {
    if (!authority.may(Action.ADMIN) && !authority.actsAs(actor.name())) {
      throw authority.refuse(
          "only an administrator or a member may see the rights of role \"" + actor.name() + "\"");
    }
    addRole();
    if (!actor.isSuperuser()) {
      Schema schema = visible.schema();
      addObject(Guarded.of(schema, schema.database()), "");
      schema.namespaces().forEach(each -> addObject(Guarded.of(schema, each), ""));
      visible.relations(Relation.class).stream()
          .filter(relation -> !(relation instanceof Index))
          .forEach(relation -> addObject(Guarded.of(schema, relation), relation.schema()));
      schema
          .functions()
          .forEach(each -> addObject(Guarded.of(each.object()), each.object().schema()));
    }
    return rows.iterator();
  }

  private void addRole() {
    Roles roles = authority.roles();
    AccessPolicy policy = roles.access().policy();
    if (!policy.isEnabled()) {
      add(CLUSTER, "all, under any name", "access control is off");
    }
    if (actor.isSuperuser()) {
      add("all objects", "all", "superuser");
    }
    roles
        .definition(actor.name())
        .attributes()
        .forEach(each -> add(CLUSTER, each.name(), "attribute of the role"));
    for (String role : roles.memberships(actor.name())) {
      if (!role.equals(actor.name())) {
        add("role " + role, actor.countsAs(role) ? "its rights, SET ROLE" : "SET ROLE", "member");
      }
      ClusterRoles.grantOf(role).ifPresent(grant -> add(CLUSTER, grant, "member of " + role));
      policy.grants().stream()
          .filter(grant -> grant.holder().toString().equals(role))
          .forEach(grant -> add(CLUSTER, grant.rights(), "isochrone grant to " + role));
    }
  }

  private void addObject(Guarded object, String schema) {
    String name = schema.isEmpty() ? object.describe() : object.describe() + " in " + schema;
    if (actor.owns(object)) {
      add(name, "ALTER, DROP, GRANT", "owned by " + object.owner());
    }
    addAcl(name, object.acl(), "");
    for (SqlColumn column :
        object.holder().map(own -> own.definition().columns()).orElse(List.of())) {
      addAcl(name, object.protection().column(column.number()), " (" + column.name() + ")");
    }
    object
        .holder()
        .flatMap(visible.schema()::asTable)
        .filter(table -> actor.isRestricted(table) && actor.hasAnyRight(object))
        .ifPresent(table -> add(name, "only some rows", "row security, by " + policiesOf(table)));
  }

  private String policiesOf(Table table) {
    return table.parts(Part.Policy.class).stream()
        .filter(policy -> policy.roles().stream().anyMatch(actor::countsAs))
        .map(Part.Policy::name)
        .reduce((first, next) -> first + ", " + next)
        .orElse("no policy");
  }

  private void addAcl(String object, Acl acl, String column) {
    for (Acl.Item item : Iterables.filter(acl.items(), each -> actor.countsAs(each.grantee()))) {
      add(
          object,
          item.privileges().stream()
              .map(each ->
                  each + column + (item.grantable().contains(each) ? " WITH GRANT OPTION" : ""))
              .collect(Collectors.joining(", ")),
          "granted to %s by %s".formatted(item.grantee(), item.grantor()));
    }
  }

  private void add(String object, String rights, String reason) {
    rows.add(List.of(object, rights, reason));
  }
}
