package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the domains of a type, also those of its elements and fields. A domain here is SQL's
 * {@code CREATE DOMAIN}: a base type with checks. It changes no value.
 */
public final class DomainChecks implements Cast {
  private record Check(String name, RowExpression condition) {}

  private final Type type;
  private final boolean isNotNull;

  /** The checks of the domain and of the domains below it. Those of base types come first. */
  private final List<Check> checks = new ArrayList<>();

  /** For the elements, or for each field; empty if they have no domains. */
  private final List<DomainChecks> parts;

  public DomainChecks(Library library, Context context, Type type) {
    this.type = type;
    List<Domain> domains =
        Stream.iterate(
                type.domain(), Optional::isPresent, each -> each.orElseThrow().base().domain())
            .map(Optional::orElseThrow)
            .toList();
    this.isNotNull = domains.stream().anyMatch(Domain::isNotNull);
    for (Domain domain : Lists.reverse(domains)) {
      domain
          .checks()
          .forEach(
              (name, text) -> checks.add(new Check(name, bind(library, context, domain, text))));
    }
    checks.forEach(check -> refuseTables(context.schema(), check.condition()));
    List<Type> inner =
        type.element().map(List::of).orElse(Lists.transform(type.fields(), Type.Field::type));
    this.parts =
        inner.stream().anyMatch(Type::hasDomains)
            ? inner.stream().map(each -> new DomainChecks(library, context, each)).toList()
            : List.of();
  }

  /** Turns the stored text of a domain's check into an expression over one input, {@code VALUE}. */
  public static RowExpression bind(Library library, Context context, Domain domain, String check) {
    return Expressions.over(
        library,
        new StoredContext(context, context.schema(), List.of(Schema.PUBLIC)) {
          @Override
          public boolean hasAuthority() {
            return false; // Its names were checked for its author.
          }
        },
        "",
        List.of(new Type.Field(Domain.VALUE, domain.base())),
        Parser.expression(check),
        Types.BOOL,
        "check constraints");
  }

  /**
   * Refuses a check that calls a function which uses tables. Statements plan their snapshots, locks
   * and regions without knowing of these checks.
   */
  public static void refuseTables(Schema schema, RowExpression check) {
    if (Scalars.parts(check.scalar())
        .anyMatch(part ->
            part instanceof UserCall call && Programs.usesTables(schema, call.function()))) {
      throw SqlException.notSupported("a function that uses tables in the check of a domain")
          .withHint("Use a foreign key or a trigger.");
    }
  }

  /** The printed text of a check, with the given text in place of each mention of {@code VALUE}. */
  public static String respell(String check, String value) {
    return Mention.replace(
        check,
        mention ->
            Optional.of(value)
                .filter(any ->
                    mention.kind() == Mention.Kind.COLUMN
                        && mention.name().name().equals(Domain.VALUE)));
  }

  @Override
  public Object apply(Object value, Environment environment) {
    check(value, (Context) environment);
    return value;
  }

  @Override
  public void checkNull(Environment environment) {
    check(null, (Context) environment);
  }

  public void check(@Nullable Object value, Context context) {
    if (value == null && isNotNull) {
      throw SqlState.NOT_NULL_VIOLATION.error("domain %s does not allow null values", type);
    } else if (value instanceof SqlArray array && !parts.isEmpty()) {
      array.elements().forEach(element -> parts.get(0).check(element, context));
    } else if (value instanceof List<?> fields) {
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).check(fields.get(i), context);
      }
    }
    for (Check check : checks) {
      context.checkCancelled();
      if (Boolean.FALSE.equals(
          check.condition().evaluate(new @Nullable Object[] {value}, context))) {
        throw SqlState.CHECK_VIOLATION
            .error("value for domain %s violates check constraint \"%s\"", type, check.name())
            .with(SqlException.Field.CONSTRAINT, check.name());
      }
    }
  }
}
