package dev.isochrone.sql.plan;

import dev.isochrone.sql.schema.Table;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a trigger function sees as {@code NEW}, {@code OLD} and {@code TG_…}. Each row is an array
 * that begins with the values of all columns of the table.
 *
 * @param name the trigger's name
 * @param when {@code BEFORE} or {@code AFTER}
 * @param level {@code ROW} or {@code STATEMENT}
 * @param operation the event that has fired the trigger, such as {@code INSERT}
 * @param transitionTables all old or new rows of the statement, by the names that the trigger's
 *     {@code REFERENCING} clause gives them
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
