package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.access.Action;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.syntax.AccessStatement.AclChange;
import dev.isochrone.sql.syntax.AccessStatement.ChangeAcls;
import dev.isochrone.sql.syntax.AccessStatement.ChangeDefaults;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Securable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs {@code GRANT}, {@code REVOKE} and {@code ALTER DEFAULT PRIVILEGES}. */
record Grants(Edit edit, AclChange change) {
  void run(ChangeAcls statement) {
    edit.authorize();
    statement.names().forEach(name -> apply(find(name)));
    statement
        .functions()
        .forEach(signature -> apply(Guarded.of(UserFunctions.get(edit, signature).object())));

    for (String schema : statement.inSchemas()) {
      edit.schema().objectsIn(edit.namespace(schema)).stream()
          .filter(
              object ->
                  !(object.definition().body() instanceof FunctionDefinition function)
                      || !statement
                          .word()
                          .equals(function.isProcedure() ? "function" : "procedure"))
          .map(Guarded::of)
          .filter(object -> object.kind() == change.kind())
          .forEach(this::apply);
    }
  }

  private Guarded find(QualifiedName name) {
    Schema schema = edit.schema();
    return switch (change.kind()) {
      case SCHEMA -> Guarded.of(schema, edit.namespace(name.toString()));
      case DATABASE -> Guarded.ofDatabase(schema, name.toString());
      case TYPE -> Guarded.of(UserTypes.get(edit, name).object());
      case SEQUENCE -> Guarded.of(schema, edit.relation(Kind.SEQUENCE, name));
      default -> {
        Relation relation = edit.resolver().relation(name);
        yield Guarded.of(schema, relation instanceof Index ? edit.table(name) : relation);
      }
    };
  }

  private void apply(Guarded object) {
    Actor actor = edit.authority().current();
    if (!actor.owns(object)
        && object.kind().privileges().stream().noneMatch(each -> actor.holds(object, each))) {
      throw actor.refuse(object, Action.ADMIN, "permission denied for");
    }
    Acl acl = object.acl();
    for (Privilege privilege : privileges(object.kind())) {
      Optional<String> grantor = actor.grantorOf(object, privilege);
      if (grantor.isPresent()) {
        acl = changed(acl, grantor.get(), privilege);
      } else {
        edit.notices()
            .add(
                SqlState.WARNING.error(
                    "%s on %s is unchanged, because it needs the grant option",
                    privilege, object.describe()));
      }
    }
    Acl rooted = acl.rootedAt(object.owner());
    if (!rooted.equals(acl) && !change.isCascade()) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error("dependent privileges exist")
          .withHint("Use CASCADE to revoke them too.");
    } else if (!rooted.equals(object.acl())) {
      Owners.put(edit, object, object.protection().with(rooted));
    }
  }

  private List<Privilege> privileges(Securable kind) {
    for (Privilege privilege : change.privileges()) {
      if (!kind.privileges().contains(privilege)) {
        throw SqlState.INVALID_GRANT_OPERATION.error(
            "invalid privilege type %s for %s", privilege, kind.word());
      }
    }
    return change.privileges().isEmpty() ? kind.privileges() : change.privileges();
  }

  private Acl changed(Acl before, String grantor, Privilege privilege) {
    Acl acl = before;
    Set<Privilege> one = Set.of(privilege);
    for (String grantee : edit.authority().resolveGrantees(change.grantees())) {
      if (grantee.equals(Acl.PUBLIC) && change.isGrant() && change.isOption()) {
        throw SqlState.INVALID_GRANT_OPERATION.error("grant options can only be granted to roles");
      } else if (grantee.equals(Acl.PUBLIC)
          && !change.isGrant()
          && change.kind() == Securable.TYPE) {
        throw SqlException.notSupported("revoking the use of a type from PUBLIC");
      }
      acl =
          change.isGrant()
              ? acl.plus(
                  List.of(new Acl.Item(grantee, grantor, one, change.isOption() ? one : Set.of())))
              : acl.minus(new Acl.Item(grantee, grantor, change.isOption() ? Set.of() : one, one));
    }
    return acl;
  }

  /**
   * The defaults of a database replace the initial privileges, and those of a schema add to them.
   */
  void run(ChangeDefaults statement) {
    Authority authority = edit.authority();
    edit.authorize();
    for (String creator :
        statement.creators().isEmpty()
            ? List.of(authority.user())
            : Lists.transform(statement.creators(), authority::resolve)) {
      Owners.requireMember(edit, creator);
      if (!authority.current().isSuperuser()
          && !authority.roles().definition(creator).isDeclared()) {
        throw authority.refuse(
            "only a superuser may set default privileges for a caller from outside SQL");
      } else if (statement.schemas().isEmpty()) {
        setDefault(
            Guarded.of(edit.schema(), edit.schema().database()),
            creator,
            Acl.initial(change.kind(), creator));
      } else if (change.kind() == Securable.SCHEMA) {
        throw SqlState.INVALID_GRANT_OPERATION.error(
            "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
      }
      statement
          .schemas()
          .forEach(
              name ->
                  setDefault(Guarded.of(edit.schema(), edit.namespace(name)), creator, Acl.EMPTY));
    }
  }

  private void setDefault(Guarded place, String creator, Acl initial) {
    Acl acl = place.protection().defaultOf(creator, change.kind()).orElse(initial);
    List<Protection.Default> all = new ArrayList<>(place.protection().defaults());
    all.remove(new Protection.Default(creator, change.kind(), acl));
    for (Privilege privilege : privileges(change.kind())) {
      acl = changed(acl, creator, privilege);
    }
    if (!Set.copyOf(acl.items()).equals(Set.copyOf(initial.items()))) {
      all.add(new Protection.Default(creator, change.kind(), acl));
    }
    Owners.put(edit, place, place.protection().withDefaults(all));
  }
}
