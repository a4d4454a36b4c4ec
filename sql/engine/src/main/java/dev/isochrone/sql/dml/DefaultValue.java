package dev.isochrone.sql.dml;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.write.Defaults;
import org.jspecify.annotations.Nullable;

/** The default of a column. */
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

  /** Any default counts as volatile, because its expression is not bound yet. */
  @Override
  public boolean isVolatile() {
    return table.columns().get(position).effectiveDefault().isPresent()
        && !table.columns().get(position).isGenerated();
  }
}
