package dev.isochrone.sql.read;

import dev.isochrone.sql.schema.Index;
import java.util.List;
import java.util.Optional;

/**
 * The rows that an index has for some values. The values have the Java classes of their columns,
 * but may be outside their ranges and modifiers.
 *
 * @param prefixes distinct values of the leading columns, all of one length and without nulls; one
 *     empty list for a bare range
 * @param from the inclusive lower bound of the next column
 * @param to its inclusive upper bound
 */
public record Lookup(
    Index index, List<List<Object>> prefixes, Optional<Object> from, Optional<Object> to) {
  public static Lookup of(Index index, List<List<Object>> prefixes) {
    return new Lookup(index, prefixes, Optional.empty(), Optional.empty());
  }
}
