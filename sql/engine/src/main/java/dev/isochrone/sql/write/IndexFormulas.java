package dev.isochrone.sql.write;

import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.FixedContext;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;

/**
 * Binds the stored text of an index's expression or predicate, such as {@code lower(email)}: it
 * resolves the names, and returns what computes the value for a row. All sessions must compute the
 * same index entries, so no session's settings or search path are used.
 */
public final class IndexFormulas {
  private static final Library LIBRARY = new Library(Routines.BUILT_IN, List.of());

  private IndexFormulas() {}

  public static RowExpression bind(Schema schema, Table table, String text) {
    RowExpression bound =
        Expressions.over(
            LIBRARY,
            new StoredContext(
                FixedContext.UNCANCELLED,
                schema,
                List.of(Schema.PUBLIC),
                Optional.of(table.object())),
            table.name(),
            table.fields(),
            Parser.expression(text),
            Types.UNKNOWN,
            "index expressions");
    return Scalars.parts(bound.scalar()).anyMatch(UserCall.class::isInstance)
        ? new IndexFunctions(bound, LIBRARY, schema, table)
        : bound;
  }
}
