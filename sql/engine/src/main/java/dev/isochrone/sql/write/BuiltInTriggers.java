package dev.isochrone.sql.write;

import com.google.common.collect.ImmutableMap;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The trigger functions that PostgreSQL has in {@code pg_catalog}. */
public final class BuiltInTriggers {
  private static final String SUPPRESS = "suppress_redundant_updates_trigger";
  private static final String BY_COLUMN = "tsvector_update_trigger_column";

  public static final ImmutableMap<String, Integer> OIDS =
      ImmutableMap.of(SUPPRESS, 1291, "tsvector_update_trigger", 3752, BY_COLUMN, 3753);

  private BuiltInTriggers() {}

  public static Optional<String> find(QualifiedName name) {
    return Optional.of(name.name())
        .filter(own ->
            OIDS.containsKey(own) && name.schema().orElse("pg_catalog").equals("pg_catalog"));
  }

  /**
   * Returns the code of a trigger that calls one of these functions. That code returns the row to
   * write, or null to skip the write.
   *
   * <p>{@code SUPPRESS} skips an update that changes nothing. The other two functions fill a {@code
   * tsvector} column. Their arguments are that column, a text search configuration (for {@code
   * BY_COLUMN}, the column that has it), and the text columns.
   */
  static BoundTrigger.Body bind(
      Library library, Context context, Table table, String name, TriggerShape shape) {
    List<String> arguments = shape.arguments();
    if (!shape.isBefore()
        || !shape.isForRow()
        || shape.events().contains(Event.DELETE)
        || (!name.equals(SUPPRESS) && arguments.size() < 3)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "%s needs its arguments, and must fire before each inserted or updated row", name);
    } else if (name.equals(SUPPRESS)) {
      return (session, call) -> Arrays.equals(call.oldRow(), call.newRow()) ? null : call.newRow();
    }
    SqlColumn vector =
        table
            .column(arguments.get(0))
            .orElseThrow(() ->
                SqlState.UNDEFINED_COLUMN.error(
                    "tsvector column \"%s\" does not exist", arguments.get(0)));
    String text =
        "to_tsvector(%s::regconfig, concat_ws(' ', %s))"
            .formatted(
                name.equals(BY_COLUMN)
                    ? Names.quote(arguments.get(1))
                    : Names.literal(arguments.get(1)),
                arguments.stream().skip(2).map(Names::quote).collect(Collectors.joining(", ")));
    RowExpression value =
        Expressions.over(
            library,
            StoredContext.of(context, table),
            table.name(),
            table.fields(),
            Parser.expression(text),
            vector.type(),
            name);
    return (session, call) -> {
      @Nullable Object[] row = Objects.requireNonNull(call.newRow()).clone();
      row[table.position(vector.number())] = value.evaluate(row, session);
      return row;
    };
  }
}
