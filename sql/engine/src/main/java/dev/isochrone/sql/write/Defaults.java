package dev.isochrone.sql.write;

import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Parser;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Evaluates the defaults of columns. */
public final class Defaults {
  private static final int DRAWS_MAX = 1_000;

  /** The defaults of one table, by the positions of their columns. */
  private record Bound(Map<Integer, RowExpression> defaults) {}

  private final Library library;
  private final Context context;

  public Defaults(Library library, Context context) {
    this.library = library;
    this.context = context;
  }

  /** The default of the column at a position, with the column's type. */
  public @Nullable Object of(Table table, int position) {
    if (table.columns().get(position).effectiveDefault().isEmpty()
        || table.columns().get(position).isGenerated()) {
      return null;
    }
    RowExpression expression =
        table
            .derived(Bound.class, () -> new Bound(new ConcurrentHashMap<>()))
            .defaults()
            .computeIfAbsent(
                position, same -> bind(library, context, table, table.columns().get(position)));
    Object value = expression.evaluate(new Object[0], context);
    // Draws a random UUID again until this region is its arbiter, so that the insert needs no other
    // region.
    for (int draws = 1;
        draws < DRAWS_MAX && expression.isVolatile() && isFarId(table, value);
        draws++) {
      value = expression.evaluate(new Object[0], context);
    }
    return value;
  }

  /** Whether another region would have to confirm that a random value is unique. */
  private boolean isFarId(Table table, @Nullable Object value) {
    return value instanceof UUID
        && table.isByRow()
        && !table.arbiter(value).equals(table.nearHome(context.store().region()));
  }

  public static RowExpression bind(
      Library library, Context context, Table table, SqlColumn column) {
    return Expressions.over(
        library,
        StoredContext.of(context, table),
        table.name(),
        column.isGenerated() ? table.fields() : List.of(),
        Parser.expression(column.effectiveDefault().orElse("NULL")),
        column.type(),
        "DEFAULT expressions");
  }
}
