package dev.isochrone.sql.write;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.bind.DomainChecks;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The constraints of a table that concern each row alone: {@code NOT NULL}, {@code CHECK}, and
 * those of domain types. Each check first computes the generated columns in the given row.
 */
public final class RowChecks {
  /**
   * A check with its condition ready to evaluate, and the positions of the columns that it reads.
   */
  private record Bound(Part.Check check, List<Integer> positions, RowExpression condition) {}

  private final Table table;
  private final List<Bound> checks;

  /** By the positions of their columns. */
  private final Map<Integer, RowExpression> generated = new TreeMap<>();

  /** By the positions of the columns. */
  private final Map<Integer, DomainChecks> domains = new TreeMap<>();

  private RowChecks(Library library, Context context, Table table) {
    this.table = table;
    for (SqlColumn column : Iterables.filter(table.columns(), SqlColumn::isGenerated)) {
      generated.put(
          table.position(column.number()), Defaults.bind(library, context, table, column));
    }

    for (int i = 0; i < table.columns().size(); i++) {
      Type type = table.columns().get(i).type();
      if (type.hasDomains()) {
        domains.put(i, new DomainChecks(library, context, type));
      }
    }

    // PostgreSQL tests checks in the order of their names.
    this.checks =
        table.parts(Part.Check.class).stream()
            .sorted(Comparator.comparing(Part::name))
            .map(check ->
                new Bound(
                    check, table.positions(check.columns()), bind(library, context, table, check)))
            .toList();
  }

  public static RowChecks of(Library library, Context context, Table table) {
    return table.derived(RowChecks.class, () -> new RowChecks(library, context, table));
  }

  public static RowExpression bind(
      Library library, Context context, Table table, Part.Check check) {
    return Expressions.over(
        library,
        StoredContext.of(context, table),
        table.name(),
        table.fields(),
        Parser.expression(check.text()),
        Types.BOOL,
        "check constraints");
  }

  /**
   * Throws if a new row violates a constraint.
   *
   * @param before the row that it replaces, or null. That row has passed the valid checks, so those
   *     of unchanged columns are skipped
   */
  void check(@Nullable Object @Nullable [] before, @Nullable Object[] row, Context context) {
    check(before, row, context, /* isUsersWrite= */ true);
  }

  /**
   * Tests {@code NOT NULL} for all columns, and domains and checks for the columns that differ from
   * {@code before}. For a new row, all columns differ.
   *
   * @param isUsersWrite whether to also test each {@code NOT VALID} check whose columns are
   *     unchanged. The old row may violate such a check, because existing rows were never tested
   *     against it
   */
  private void check(
      @Nullable Object @Nullable [] before,
      @Nullable Object[] row,
      Context context,
      boolean isUsersWrite) {
    generate(row, context);
    for (int i = 0; i < table.columns().size(); i++) {
      if (row[i] == null && table.columns().get(i).isNotNull()) {
        throw Violations.notNull(table, table.columns().get(i), row, context);
      }
    }
    RowEdit change = new RowEdit(before, row);
    domains.forEach((at, domain) -> {
      if (change.affects(List.of(at))) {
        domain.check(row[at], context);
      }
    });
    for (Bound bound : checks) {
      if ((change.affects(bound.positions()) || (isUsersWrite && !bound.check().isValid()))
          && Boolean.FALSE.equals(bound.condition().evaluate(row, context))) {
        throw Violations.check(table, bound.check(), row, context);
      }
    }
  }

  /**
   * Like {@code check}, for a row that only follows its parent to another home. It may go on
   * violating a NOT VALID check.
   */
  void checkMoved(@Nullable Object[] before, @Nullable Object[] row, Context context) {
    check(before, row, context, /* isUsersWrite= */ false);
  }

  /** Whether an update of some columns sets this one, or computes it again. */
  boolean isSetBy(int position, Collection<Integer> assigned) {
    RowExpression value = generated.get(position);
    return assigned.contains(position)
        || (value != null && !Collections.disjoint(value.columns(), assigned));
  }

  public Stream<Scalar> conditions() {
    return checks.stream().map(check -> check.condition().scalar());
  }

  public void generate(@Nullable Object[] row, Context context) {
    generated.forEach((position, value) -> row[position] = value.evaluate(row, context));
  }

  /** Throws if a row from the past has a value that its enum or domain type no longer allows. */
  public void checkTypes(@Nullable Object[] row, Context context) {
    for (int i = 0; i < table.columns().size(); i++) {
      checkType(i, row[i], context);
    }
  }

  public void checkType(int position, @Nullable Object value, Context context) {
    Type type = table.columns().get(position).type();
    try {
      // Only an enum has labels. Parsing the value's text fails if its label is gone.
      if (value != null && type.contains(part -> !part.labels().isEmpty())) {
        var _ = type.parse(type.format(value, context), context);
      }
      Optional.ofNullable(domains.get(position)).ifPresent(domain -> domain.check(value, context));
    } catch (SqlException e) {
      // An error of the classes 22 (data exception) and 23 (constraint violation) is replaced,
      // because its message may quote the value, and undrops log their errors. Other errors say
      // nothing about the value, and pass as they are.
      throw !e.state().code().matches("2[23]...")
          ? e
          : SqlState.CHECK_VIOLATION.error(
              "%s has values that the type %s does not allow any more", table.name(), type);
    }
  }

  /** Throws if an existing row violates the constraints that its table has after a change. */
  public void checkExisting(@Nullable Object[] row, Context context) {
    generate(row, context);
    for (int i = 0; i < table.columns().size(); i++) {
      if (row[i] == null && table.columns().get(i).isNotNull()) {
        throw Violations.existingNull(table, table.columns().get(i));
      }
    }
    for (Bound bound : checks) {
      if (bound.check().isValid()
          && Boolean.FALSE.equals(bound.condition().evaluate(row, context))) {
        throw Violations.existingRow(table, bound.check());
      }
    }
  }
}
