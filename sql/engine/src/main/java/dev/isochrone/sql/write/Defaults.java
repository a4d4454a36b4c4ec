package dev.isochrone.sql.write;

import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Parser;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Evaluates the defaults of columns. */
public final class Defaults {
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
    if (table.columns().get(position).defaultText().isEmpty()) {
      return null;
    }
    return table
        .derived(Bound.class, () -> new Bound(new ConcurrentHashMap<>()))
        .defaults()
        .computeIfAbsent(
            position, same -> bind(library, context, table, table.columns().get(position)))
        .evaluate(new Object[0], context);
  }

  public static RowExpression bind(
      Library library, Context context, Table table, SqlColumn column) {
    return Expressions.over(
        library,
        StoredContext.of(context),
        table.name(),
        List.of(),
        Parser.expression(column.defaultText().orElseThrow()),
        column.type(),
        "DEFAULT expressions");
  }
}
