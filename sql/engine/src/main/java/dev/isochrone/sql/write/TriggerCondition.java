package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@code WHEN} of a trigger. */
public record TriggerCondition(Table table, RowExpression expression) {
  public static TriggerCondition bind(Library library, Context context, Table table, Expr expr) {
    Type whole = context.schema().rowType(table);
    return new TriggerCondition(
        table, Expressions.overVersions(library, context, table.fields(), whole, expr));
  }

  /** Binds the stored text. */
  @CanIgnoreReturnValue
  public static Optional<TriggerCondition> of(
      Library library, Context context, Table table, Part.Trigger trigger) {
    return trigger
        .condition()
        .map(text ->
            bind(library, StoredContext.of(context, table), table, Parser.expression(text)));
  }

  public String text(Context context, boolean isPretty) {
    return new ScalarText(context, isPretty, /* isQualified= */ true).of(expression.scalar());
  }

  /**
   * Whether it reads the trigger's {@code OLD} or {@code NEW} row. The argument is {@code "old"} or
   * {@code "new"}.
   */
  public boolean reads(String version) {
    return Scalars.slots(expression.scalar()).stream()
        .anyMatch(slot -> slot.relation().equals(version));
  }

  /** Whether it reads a generated column of {@code new}, also as a part of the row. */
  public boolean readsGenerated() {
    return Scalars.slots(expression.scalar()).stream()
        .filter(slot -> slot.relation().equals("new"))
        .flatMap(slot -> table.column(slot.name()).map(List::of).orElse(table.columns()).stream())
        .anyMatch(SqlColumn::isGenerated);
  }

  /** The numbers of the columns that it names. */
  public List<Integer> columns() {
    return Scalars.slots(expression.scalar()).stream()
        .flatMap(slot -> table.column(slot.name()).stream())
        .map(SqlColumn::number)
        .toList();
  }

  boolean holds(RowEdit edit, Context context) {
    List<@Nullable Object> input = new ArrayList<>();
    add(edit.before(), input);
    add(edit.after(), input);
    return Boolean.TRUE.equals(expression.evaluate(input.toArray(), context));
  }

  /**
   * Appends one version of a row to the condition's input: each column, and then the whole row as a
   * record.
   */
  private void add(@Nullable Object @Nullable [] row, List<@Nullable Object> input) {
    List<@Nullable Object> whole = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      Object value = row == null ? null : row[i];
      input.add(value);
      if (!table.isHidden(table.columns().get(i))) {
        whole.add(value);
      }
    }
    input.add(whole);
  }
}
