package dev.isochrone.sql.plan;

import dev.isochrone.model.Region;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a statement of SQL returns: its rows, and PostgreSQL's command tag, such as {@code UPDATE
 * 3}.
 *
 * @param rows may be computed only while the caller reads them
 * @param verb the command tag without its count, such as {@code INSERT 0}
 * @param count the rows that it has written; empty for a query, whose tag counts the returned rows
 * @param homes the home regions that may have to be read for the remaining rows. Before the first
 *     rows of a long query go to the client, the engine uses them to make the rest of the query
 *     safe from conflicts
 */
public record Result(
    Iterator<@Nullable Object[]> rows,
    String verb,
    OptionalLong count,
    Supplier<Set<Region>> homes) {
  public Result(Iterator<@Nullable Object[]> rows, String verb, OptionalLong count) {
    this(rows, verb, count, Set::of);
  }
}
