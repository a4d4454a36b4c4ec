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
  /** A scalar, with the expression of a default in its place. */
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

  @Override
  public boolean isVolatile() {
    return table.columns().get(position).effectiveDefault().isPresent()
        && !table.columns().get(position).isGenerated();
  }
}
