package dev.isochrone.sql.schema;

import dev.isochrone.sql.type.Type;
import org.jspecify.annotations.Nullable;

/** An expression or predicate of an index, bound to the columns of its table. */
public interface Formula {
  /**
   * Turns the stored text of an expression into a formula. It is an interface because the binder of
   * SQL depends on this package, which therefore can't call it directly.
   */
  interface Binder {
    Formula bind(Schema schema, Table table, String text);
  }

  Type type();

  /** The text as {@code pg_get_expr} prints it. It binds to an equal expression. */
  String text(boolean isPretty);

  /** The value for a row. It is the same in all sessions. */
  @Nullable Object valueOf(@Nullable Object[] row, Runnable checkCancelled);
}
