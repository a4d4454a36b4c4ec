package dev.isochrone.sql.catalog;

import dev.isochrone.sql.bind.DomainChecks;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Fills the rows of {@code pg_catalog} and {@code information_schema} that describe the types of
 * {@code CREATE DOMAIN} and their checks. These domains are unrelated to residency domains.
 */
final class DomainRows {
  /** A check of a domain. */
  record Check(SqlObject domain, Part.Check part) {
    int oid() {
      return domain.oid() + part.number();
    }

    String text() {
      return DomainChecks.respell(part.text(), "VALUE");
    }
  }

  private DomainRows() {}

  /** Completes a row of {@code pg_type}. */
  static void describe(Rows.Row row, Domain domain) {
    Type base = domain.base();
    row.set("typtype", 'd')
        .set("typispreferred", false)
        .set("typelem", 0)
        .set("typarray", base.arrayOid() == 0 ? 0 : domain.oid() + 1)
        .set("typinput", TypeRows.INPUT_FUNCTIONS.getOrDefault("domain_in", 0))
        .set("typbasetype", base.catalogOid())
        .set("typtypmod", TypeRows.modifier(base))
        .set("typndims", base.element().isPresent() ? 1 : 0)
        .set("typnotnull", domain.isNotNull())
        .set("typdefault", domain.defaultText())
        .set("typdefaultbin", domain.defaultText());
  }

  static List<Check> checks(Schema schema) {
    return schema.userTypes().stream().flatMap(type -> checksOf(type.object())).toList();
  }

  private static Stream<Check> checksOf(SqlObject object) {
    return object.definition().body() instanceof TypeDefinition type
        ? type.checks().stream().map(part -> new Check(object, part))
        : Stream.empty();
  }

  /** Adds the checks to {@code pg_constraint}. */
  static void constraints(Visible visible, Rows rows) {
    for (Check check : checks(visible.schema())) {
      rows.add()
          .set("oid", check.oid())
          .set("conname", check.part().name())
          .set("connamespace", visible.namespace(check.domain().schema()))
          .set("contype", 'c')
          .set("contypid", check.domain().oid())
          .set("convalidated", check.part().isValid())
          .set("conbin", check.text());
    }
  }

  /** The result of {@code pg_get_constraintdef}. */
  static Optional<String> definition(Library library, Visible visible, int oid, boolean isPretty) {
    return visible.schema().objectWithOid(oid).stream()
        .flatMap(DomainRows::checksOf)
        .filter(check -> check.oid() == oid)
        .findAny()
        .map(check -> {
          Domain domain = visible.type(check.domain().oid()).flatMap(Type::domain).orElseThrow();
          String text =
              DomainChecks.bind(library, visible.context(), domain, check.part().text())
                  .text(isPretty);
          return "CHECK (%s)%s"
              .formatted(
                  new ObjectNames(visible).respell(DomainChecks.respell(text, "VALUE")),
                  check.part().isValid() ? "" : " NOT VALID");
        });
  }

  /** Fills {@code information_schema.domains}. */
  static void domains(Visible visible, Rows rows) {
    for (Schema.UserType each : visible.schema().userTypes()) {
      each.type()
          .domain()
          .ifPresent(domain ->
              StandardRows.setType(
                  visible,
                  rows.add()
                      .set("domain_schema", each.object().schema())
                      .set("domain_name", domain.name())
                      .set("domain_default", domain.defaultText())
                      .set("dtd_identifier", 1),
                  "udt",
                  domain.base()));
    }
  }

  /** Fills {@code information_schema.domain_constraints}. */
  static void standardConstraints(Visible visible, Rows rows) {
    for (Check check : checks(visible.schema())) {
      add(rows, check)
          .set("domain_schema", check.domain().schema())
          .set("domain_name", check.domain().name())
          .set("is_deferrable", false)
          .set("initially_deferred", false);
    }
  }

  /** Adds the checks to {@code information_schema.check_constraints}. */
  static void clauses(Visible visible, Rows rows) {
    checks(visible.schema())
        .forEach(check -> add(rows, check).set("check_clause", "(" + check.text() + ")"));
  }

  private static Rows.Row add(Rows rows, Check check) {
    return rows.add()
        .set("constraint_schema", check.domain().schema())
        .set("constraint_name", check.part().name());
  }
}
