package dev.isochrone.sql.ddl;

import dev.isochrone.sql.bind.DomainChecks;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;

/**
 * {@code CREATE DOMAIN} and {@code ALTER DOMAIN}. A domain's definition has the <b>shape</b> of a
 * table with the single column {@code value}. That column has the base type, the default and {@code
 * NOT NULL}, and the domain's checks are the table's.
 */
final class Domains {
  private Domains() {}

  static void create(Edit edit, Definition.CreateDomain create) {
    Type base = edit.resolver().type(create.value().type());
    // PostgreSQL's categories of pseudo-types and of the type unknown.
    if (base.category() == 'P' || base.category() == 'X') {
      throw SqlState.DATATYPE_MISMATCH.error("\"%s\" is not a valid base type for a domain", base);
    }
    SqlColumn value =
        withDefault(edit, SqlColumn.of(Domain.VALUE, base, 1, ""), create.value().defaultValue());
    TableDefinition shape =
        TableDefinition.EMPTY.with(
            value.withDefault(value.effectiveDefault()).withNotNull(create.value().isNotNull()));
    for (Constraint.Check check : create.checks()) {
      shape = shape.with(newCheck(edit, create.name().name(), shape, check, /* isValid= */ true));
    }
    UserTypes.create(edit, create.name(), new TypeDefinition(/* isDomain= */ true, shape));
  }

  private static SqlColumn withDefault(
      Edit edit, SqlColumn value, Optional<Definition.Source> source) {
    return value.withDefault(
        source.flatMap(given -> StoredTexts.ofDefault(edit, "", value, given.expr())));
  }

  private static Part.Check newCheck(
      Edit edit, String domain, TableDefinition shape, Constraint.Check check, boolean isValid) {
    String name =
        check
            .name()
            .orElseGet(() ->
                DefaultNames.choose(
                    domain, List.of(), "check", each -> find(shape, each).isPresent()));
    checkFree(domain, shape, name);
    List<Type.Field> value = List.of(new Type.Field(Domain.VALUE, shape.columns().get(0).type()));
    RowExpression condition =
        StoredTexts.bind(
            edit, "", value, check.condition().expr(), Types.BOOL, "check constraints");
    DomainChecks.refuseTables(edit.schema(), condition);
    return new Part.Check(
        shape.freePartNumber(), name, List.of(), isValid, condition.text(/* isPretty= */ false));
  }

  /** The change and the check of the existing rows commit together. */
  static void alter(Editor editor, Definition.AlterDomain alter) {
    editor.run(edit -> {
      SqlObject domain = UserTypes.get(edit, Definition.Kind.DOMAIN, alter.name()).object();
      edit.put(domain.spec(), altered(edit, domain, alter.action()));
      UserTypes.reviseTables(edit, domain);
    });
    SqlObject domain = UserTypes.get(editor.view(), alter.name()).object();
    if (alter.action() instanceof Alteration.SetNotNull set && set.isNotNull()) {
      validate(editor, domain, "(ROW(value) IS NOT NULL)", SqlState.NOT_NULL_VIOLATION);
    } else if (alter.action() instanceof Alteration.AddConstraint add && add.isValid()) {
      List<Part.Check> checks = bodyOf(domain).checks();
      validate(editor, domain, checks.get(checks.size() - 1).text(), SqlState.CHECK_VIOLATION);
    } else if (alter.action() instanceof Alteration.ValidateConstraint named) {
      validate(editor, domain, check(domain, named.name()).text(), SqlState.CHECK_VIOLATION);
    }
  }

  private static ObjectDefinition altered(Edit edit, SqlObject domain, Alteration action) {
    ObjectDefinition old = domain.definition();
    TableDefinition shape = bodyOf(domain).shape();
    SqlColumn value = bodyOf(domain).value();
    return switch (action) {
      case Alteration.SetDefault set ->
          old.withShape(shape.with(withDefault(edit, value, set.value())));
      case Alteration.SetNotNull set ->
          old.withShape(shape.with(value.withNotNull(set.isNotNull())));
      case Alteration.AddConstraint add when add.constraint() instanceof Constraint.Check check ->
          old.withShape(shape.with(newCheck(edit, domain.name(), shape, check, add.isValid())));
      case Alteration.ValidateConstraint named ->
          old.withShape(
              shape.with(check(domain, named.name()).with(named.name(), /* isValid= */ true)));
      case Alteration.RenameConstraint rename -> {
        Part check = check(domain, rename.name());
        checkFree(domain.name(), shape, rename.newName());
        yield old.withShape(shape.with(check.with(rename.newName(), check.isValid())));
      }
      case Alteration.DropConstraint drop -> {
        if (find(shape, drop.name()).isEmpty()) {
          edit.skipIf(drop.ifExists(), undefined(domain, drop.name()));
          yield old;
        }
        yield without(domain, check(domain, drop.name()));
      }
      default ->
          throw SqlState.SYNTAX_ERROR.error(
              "a domain can only change its default, NOT NULL and checks");
    };
  }

  /**
   * The domain's definition without this check and its comment. A definition stores the comment of
   * a check under the check's negated number.
   */
  static ObjectDefinition without(SqlObject domain, Part check) {
    return domain
        .definition()
        .withComment(-check.number(), Optional.empty())
        .withShape(bodyOf(domain).shape().without(check));
  }

  /**
   * Throws {@code failure} if a value in any column of this domain violates the condition. It
   * refuses a column that has the domain within another type, such as an array.
   */
  private static void validate(
      Editor editor, SqlObject domain, String condition, SqlState failure) {
    for (Table table : UserTypes.tablesOf(editor.view().schema(), domain)) {
      for (SqlColumn column : table.columns()) {
        if (isOf(column.type(), domain)) {
          validate(
              editor,
              table,
              column,
              DomainChecks.respell(condition, Names.quote(column.name())),
              failure);
        } else if (column.type().contains(part -> isOf(part, domain))) {
          throw SqlState.FEATURE_NOT_SUPPORTED.error(
              "cannot alter type \"%s\" because column \"%s.%s\" uses it",
              domain.name(), table.name(), column.name());
        }
      }
    }
  }

  /** Adds a check to the table and removes it again, which tests the rows in all regions. */
  private static void validate(
      Editor editor, Table table, SqlColumn column, String condition, SqlState failure) {
    String name =
        DefaultNames.ofConstraint(editor.view().schema(), table, List.of(column.name()), "check");
    Part check =
        new Part.Check(
            table.definition().freePartNumber(),
            name,
            List.of(column.number()),
            /* isValid= */ true,
            condition);
    try {
      editor.run(edit -> edit.add(table, check));
    } catch (SqlException e) {
      throw e.state() == SqlState.CHECK_VIOLATION
          ? failure.error(
              "column \"%s\" of table \"%s\" contains values that violate the new constraint",
              column.name(), table.name())
          : e;
    }
    editor.run(edit -> edit.change(table, each -> each.without(check)));
  }

  /** Whether the type is this domain, or a domain that is based on it, directly or not. */
  private static boolean isOf(Type type, SqlObject domain) {
    return type.domain()
        .filter(own -> own.oid() == domain.oid() || isOf(own.base(), domain))
        .isPresent();
  }

  static boolean refusesNull(Edit edit, Type type) {
    try {
      new DomainChecks(edit.library(), edit.context(), type).checkNull(edit.context());
      return false;
    } catch (SqlException violation) {
      return true;
    }
  }

  static Part.Check check(SqlObject domain, String name) {
    return (Part.Check)
        find(bodyOf(domain).shape(), name).orElseThrow(() -> undefined(domain, name));
  }

  private static Optional<Part> find(TableDefinition shape, String name) {
    return shape.parts().stream().filter(part -> part.name().equals(name)).findAny();
  }

  private static void checkFree(String domain, TableDefinition shape, String name) {
    if (find(shape, name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "constraint \"%s\" for domain \"%s\" already exists", name, domain);
    }
  }

  private static SqlException undefined(SqlObject domain, String name) {
    return SqlState.UNDEFINED_OBJECT.error(
        "constraint \"%s\" of domain \"%s\" does not exist", name, domain.name());
  }

  private static TypeDefinition bodyOf(SqlObject domain) {
    return (TypeDefinition) domain.definition().body();
  }
}
