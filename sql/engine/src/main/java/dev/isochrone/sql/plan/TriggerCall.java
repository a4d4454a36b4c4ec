package dev.isochrone.sql.plan;

import dev.isochrone.sql.schema.Table;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a trigger function sees as {@code NEW}, {@code OLD} and {@code TG_…}. Rows begin with all
 * columns of the table.
 *
 * @param when {@code BEFORE} or {@code AFTER}
 * @param level {@code ROW} or {@code STATEMENT}
 */
// It is never compared.
@SuppressWarnings("ArrayRecordComponent")
public record TriggerCall(
    Table table,
    String name,
    String when,
    String level,
    String operation,
    List<String> arguments,
    @Nullable Object @Nullable [] oldRow,
    @Nullable Object @Nullable [] newRow,
    Map<String, Iterable<@Nullable Object[]>> transitionTables) {}
