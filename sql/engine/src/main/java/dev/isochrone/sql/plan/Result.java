package dev.isochrone.sql.plan;

import dev.isochrone.model.Region;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a command returns.
 *
 * @param verb the command tag without its count, such as {@code INSERT 0}
 * @param count the rows that it has written; empty for a query, whose returned rows count
 * @param homes where its remaining rows may have to be read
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
