package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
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
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.AccessStatement.AclChange;
import dev.isochrone.sql.syntax.AccessStatement.ChangeAcls;
import dev.isochrone.sql.syntax.AccessStatement.ChangeDefaults;
import dev.isochrone.sql.syntax.AccessStatement.Granted;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Securable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs {@code GRANT}, {@code REVOKE} and {@code ALTER DEFAULT PRIVILEGES}. A {@code Guarded} is
 * anything that has an owner and privileges, such as a table or a schema. Its {@code Protection}
 * has the access lists ({@code Acl}) of the object and of its columns.
 *
 * @param change the privileges, the grantees, and whether they are granted or revoked
 */
record Grants(Edit edit, AclChange change) {
  void run(ChangeAcls statement) {
    edit.authorize();
    statement.names().forEach(name -> apply(find(name)));
    statement
        .functions()
        .forEach(signature -> apply(Guarded.of(UserFunctions.get(edit, signature).object())));

    for (String schema : statement.inSchemas()) {
      // ALL FUNCTIONS leaves out procedures, and ALL PROCEDURES leaves out functions.
      edit.schema().objectsIn(edit.namespace(schema)).stream()
          .filter(object ->
              !(object.definition().body() instanceof FunctionDefinition function)
                  || !statement.word().equals(function.isProcedure() ? "function" : "procedure"))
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

  /** Applies the statement to the access lists of one object and of its columns. */
  private void apply(Guarded object) {
    Actor actor = edit.authority().current();
    // A role that neither owns the object, nor has or may grant any privilege on it or on a column,
    // gets an error. Any other role only gets a warning for what it may not grant.
    if (!actor.owns(object)
        && object.kind().privileges().stream()
            .noneMatch(each ->
                actor.holds(object, each)
                    || actor.holdsOnAnyColumn(object, each)
                    || actor.grantorOf(object, Acl.EMPTY, each).isPresent())) {
      throw actor.refuse(object, Action.ADMIN, "permission denied for");
    }
    Acl acl = object.acl();
    Map<Integer, Acl> columns = new HashMap<>(object.protection().columns());
    for (Granted each : privileges(object.kind())) {
      if (each.columns().isEmpty()) {
        acl = changed(object, acl, Acl.EMPTY, each.privilege());
      }
      for (int number : columnsOf(object, each)) {
        Acl own = columns.getOrDefault(number, Acl.EMPTY);
        columns.put(number, changed(object, own, own, each.privilege()));
      }
    }
    // A revocation may have taken a grant option on which further grants rest. A column's grants
    // may also rest on the grant options of its table, so the table's list is settled first.
    Acl rooted = requireRooted(acl, acl.rootedAt(object.owner()));
    Protection next =
        rooted.equals(object.acl()) ? object.protection() : object.protection().with(rooted);
    for (Map.Entry<Integer, Acl> column : columns.entrySet()) {
      next =
          next.withColumn(
              column.getKey(),
              requireRooted(column.getValue(), column.getValue().rootedAt(object.owner(), rooted)));
    }
    Owners.put(edit, object, next);
  }

  /**
   * Returns the numbers of the columns whose lists change. A revocation on a table also concerns
   * all its columns.
   */
  private Collection<Integer> columnsOf(Guarded object, Granted granted) {
    if (granted.columns().isEmpty()) {
      return change.isGrant() ? List.of() : object.protection().columns().keySet();
    } else if (!Privilege.OF_COLUMNS.contains(granted.privilege())
        || object.kind() != Securable.TABLE) {
      throw SqlState.INVALID_GRANT_OPERATION.error(
          "invalid privilege type %s for column", granted.privilege());
    }
    FormatChecks.require(edit.store(), FormatFeature.WIDER_RIGHTS, "a privilege on columns");
    Table table =
        object
            .holder()
            .flatMap(edit.schema()::asTable)
            .orElseThrow(() -> SqlException.notSupported("privileges on the columns of a view"));
    return Lists.transform(granted.columns(), name -> Columns.get(table, name).number());
  }

  /**
   * Returns {@code rooted}, the list without the privileges that no chain of grant options from the
   * owner supports any more. Throws if any are lost without {@code CASCADE}.
   */
  private Acl requireRooted(Acl acl, Acl rooted) {
    if (!rooted.equals(acl) && !change.isCascade()) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error("dependent privileges exist")
          .withHint("Use CASCADE to revoke them too.");
    }
    return rooted;
  }

  /**
   * Changes one privilege in the list of an object, or of one of its columns. If the role lacks the
   * grant option, it only warns.
   *
   * @param ofColumn the list of that column, whose grant options count too; empty for the object
   */
  private Acl changed(Guarded object, Acl acl, Acl ofColumn, Privilege privilege) {
    Optional<String> grantor = edit.authority().current().grantorOf(object, ofColumn, privilege);
    if (grantor.isEmpty()) {
      edit.notices()
          .add(
              SqlState.WARNING.error(
                  "%s on %s is unchanged, because it needs the grant option",
                  privilege, object.describe()));
    }
    return grantor.map(role -> changed(acl, role, privilege)).orElse(acl);
  }

  /**
   * Returns the privileges that the statement names. If it names none, it means {@code ALL}. {@code
   * MAINTAIN} on a table is accepted and left out, with a warning if it is granted.
   */
  private List<Granted> privileges(Securable kind) {
    List<Granted> named = new ArrayList<>(change.privileges());
    if (kind == Securable.TABLE
        && named.removeIf(new Granted(Privilege.MAINTAIN, List.of())::equals)
        && change.isGrant()) {
      edit.notices()
          .add(
              SqlState.WARNING.error(
                  "the privilege MAINTAIN has no effect; run REINDEX and REFRESH as the owner"));
    }
    for (Granted each : named) {
      if (!kind.privileges().contains(each.privilege())) {
        throw SqlState.INVALID_GRANT_OPERATION.error(
            "invalid privilege type %s for %s", each.privilege(), kind.word());
      }
    }
    return change.privileges().isEmpty()
        ? Lists.transform(kind.privileges(), each -> new Granted(each, List.of()))
        : named;
  }

  /**
   * Applies the statement for one privilege to a list, for all grantees and in the name of this
   * grantor. With {@code isOption}, a grant includes the grant option, and a revocation takes only
   * that option.
   */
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
   * Runs {@code ALTER DEFAULT PRIVILEGES}. The defaults of a database replace the initial
   * privileges, and those of a schema add to them.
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
          .forEach(name ->
              setDefault(Guarded.of(edit.schema(), edit.namespace(name)), creator, Acl.EMPTY));
    }
  }

  /**
   * Changes the privileges that a creator's future objects get in a database or schema ({@code
   * place}). A list that equals {@code initial} is not stored.
   */
  private void setDefault(Guarded place, String creator, Acl initial) {
    Acl acl = place.protection().defaultOf(creator, change.kind()).orElse(initial);
    List<Protection.Default> all = new ArrayList<>(place.protection().defaults());
    all.remove(new Protection.Default(creator, change.kind(), acl));
    for (Granted each : privileges(change.kind())) {
      if (!each.columns().isEmpty()) {
        throw SqlState.INVALID_GRANT_OPERATION.error(
            "default privileges cannot be set for columns");
      }
      acl = changed(acl, creator, each.privilege());
    }
    if (!Set.copyOf(acl.items()).equals(Set.copyOf(initial.items()))) {
      all.add(new Protection.Default(creator, change.kind(), acl));
    }
    Owners.put(edit, place, place.protection().withDefaults(all));
  }
}
