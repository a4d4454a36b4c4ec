package dev.isochrone.sql.read;

import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.Index;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that an index has for some values. The values have the Java classes of their columns,
 * but may be outside their ranges and modifiers.
 *
 * @param prefixes distinct values of the leading columns, all of one length; one empty list for a
 *     bare range
 * @param from with {@code to}, the bounds of the next columns
 * @param isCovered whether the entries have all values that the caller reads
 */
public record Lookup(
    Index index,
    List<List<Object>> prefixes,
    Optional<Bound> from,
    Optional<Bound> to,
    boolean isCovered) {
  /** Stands for {@code IS NULL} in a prefix. */
  public static final Object NULL = new Object();

  /** The bound that excludes only nulls. */
  public static final Bound NOT_NULL = new Bound(List.of(), /* isInclusive= */ true);

  public static Lookup of(Index index, List<List<Object>> prefixes) {
    return new Lookup(index, prefixes, Optional.empty(), Optional.empty(), /* isCovered= */ false);
  }

  /** The values of a prefix, as a row has them. */
  public static @Nullable Object[] values(List<Object> prefix) {
    @Nullable Object[] values = prefix.toArray();
    for (int i = 0; i < values.length; i++) {
      values[i] = NULL.equals(values[i]) ? null : values[i];
    }
    return values;
  }

  public Lookup with(List<List<Object>> others) {
    return new Lookup(index, others, from, to, isCovered);
  }

  /** Divides a lookup without bounds by whether the next column is null. */
  public List<Lookup> splitAtNulls() {
    return List.of(
        new Lookup(index, prefixes, Optional.of(NOT_NULL), to, isCovered),
        with(
            prefixes.stream()
                .map(prefix -> Stream.concat(prefix.stream(), Stream.of(NULL)).toList())
                .toList()));
  }
}
