package dev.isochrone.sql.read;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.TokenQuery;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request for the rows that an index has for some values. With an index on {@code (a, b)}, {@code
 * a IN (1, 2) AND b > 5} has the prefixes {@code [1]} and {@code [2]}, and a lower bound. The
 * values have the Java classes of their columns, but may be outside their ranges and modifiers.
 *
 * <p>In a table with a locality, each stored key begins with the name of a home. A claim is stored
 * under the home that is the arbiter of its value.
 *
 * @param prefixes distinct values of the leading columns, all of one length; one empty list for a
 *     bare range. In an inverted index, the only value is a {@link TokenQuery}
 * @param from with {@code to}, the bounds of the next columns
 * @param isCovered whether the entries have all values that the caller reads
 * @param homes where to look in a table with a locality; empty to leave that to the reader
 */
public record Lookup(
    Index index,
    List<List<Object>> prefixes,
    Optional<Bound> from,
    Optional<Bound> to,
    boolean isCovered,
    List<String> homes) {
  /** Stands for {@code IS NULL} in a prefix. */
  public static final Object NULL = new Object();

  /** The bound that excludes only nulls. */
  public static final Bound NOT_NULL = new Bound(List.of(), /* isInclusive= */ true);

  public Lookup(
      Index index,
      List<List<Object>> prefixes,
      Optional<Bound> from,
      Optional<Bound> to,
      boolean isCovered) {
    this(index, prefixes, from, to, isCovered, List.of());
  }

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

  /** Only for an inverted index. */
  public TokenQuery tokens() {
    return prefixes.isEmpty() ? TokenQuery.NONE : (TokenQuery) prefixes.get(0).get(0);
  }

  public Lookup with(List<List<Object>> others) {
    return new Lookup(index, others, from, to, isCovered, homes);
  }

  /** The same lookup in these homes. It finds nothing if there are none. */
  public Lookup in(List<String> others) {
    return new Lookup(index, others.isEmpty() ? List.of() : prefixes, from, to, isCovered, others);
  }

  /** Whether each prefix has at most one row, which a get finds. */
  public boolean isUnique() {
    return index.isUnique()
        && !index.isDeferrable()
        && !index.columns().isEmpty()
        && !prefixes.isEmpty()
        && !prefixes.get(0).contains(NULL)
        && prefixes.get(0).size() == index.columns().size();
  }

  /** For a unique lookup, the key of a prefix's row or entry, without a home. */
  Key keyOf(List<Object> prefix) {
    return index.isKey() ? TableReader.key(index, prefix) : index.entries().uniqueKey(prefix);
  }

  /** For a unique lookup, the stored keys that its rows or entries can have. */
  public List<Key> keys() {
    // A fast path for one key, which needs no set.
    if (prefixes.size() == 1
        && homes.size() == (index.table().locality().isEmpty() ? 0 : 1)
        && !index.isClaims()) {
      Key bare = keyOf(prefixes.get(0));
      Key key = homes.isEmpty() ? bare : HomeKeys.under(homes.get(0), bare);
      return KeyValues.fits(key) ? List.of(key) : List.of();
    }
    Set<Key> keys = new LinkedHashSet<>();
    for (List<Object> prefix : prefixes) {
      Key key = keyOf(prefix);
      if (index.table().locality().isEmpty()) {
        keys.add(key);
      } else if (index.isClaims()) {
        keys.add(HomeKeys.under(index.table().arbiter(prefix.get(0)), key));
      } else {
        homes.forEach(home -> keys.add(HomeKeys.under(home, key)));
      }
    }
    keys.removeIf(key -> !KeyValues.fits(key));
    return List.copyOf(keys);
  }

  /** Divides a lookup without bounds by whether the next column is null. */
  public List<Lookup> splitAtNulls() {
    return List.of(
        new Lookup(index, prefixes, Optional.of(NOT_NULL), to, isCovered, homes),
        with(
            prefixes.stream()
                .map(prefix -> Stream.concat(prefix.stream(), Stream.of(NULL)).toList())
                .toList()));
  }
}
