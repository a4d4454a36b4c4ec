package dev.isochrone.sql.dml;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.Defaults;
import org.jspecify.annotations.Nullable;

/**
 * The default of a column as an expression, for a write that says {@code DEFAULT} or gives the
 * column no value. The default's own expression is bound (its names and types are resolved) only
 * when it is evaluated or {@code resolve} is called.
 *
 * @param position the column's position in the table
 */
record DefaultValue(Library library, Table table, int position) implements Scalar {
  /**
   * Replaces a {@code DefaultValue} by the bound expression of its default, for code that inspects
   * expressions. A column that has no default, or is generated, gives a null constant. Other
   * scalars stay as they are.
   */
  static Scalar resolve(Scalar value, Context context) {
    if (!(value instanceof DefaultValue own)) {
      return value;
    }
    return own.isVolatile()
        ? Defaults.bind(own.library, context, own.table, own.table.columns().get(own.position))
            .scalar()
        : new Constant(own.type(), null);
  }

  @Override
  public Type type() {
    return table.columns().get(position).type();
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    return new Defaults(library, run.context()).of(table, position);
  }

  /**
   * Any default counts as volatile, because its expression is not bound yet. So this is true
   * exactly if the column has a default and is not generated, and {@code resolve} relies on that.
   */
  @Override
  public boolean isVolatile() {
    return table.columns().get(position).effectiveDefault().isPresent()
        && !table.columns().get(position).isGenerated();
  }
}
