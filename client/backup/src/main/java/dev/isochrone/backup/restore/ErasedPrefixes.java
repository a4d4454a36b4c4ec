package dev.isochrone.backup.restore;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.HomeKeys;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A set of erasures that name the same leading key columns, such as {@code customer_id}. A restore
 * from a backup uses it to leave erased rows out. It tells whether a saved version of a row is
 * erased: the row's key must begin with an erased prefix, and the version must not be later than
 * that erasure.
 *
 * <p>The records of erasures have only digests of the prefixes, so a row is tested by computing the
 * digest of its own prefix. Not thread-safe.
 */
final class ErasedPrefixes {
  private final List<ErasureScope.Field> key;
  private final UnaryOperator<Key> digest;

  /**
   * Present if the erasures follow foreign keys. If it is not empty, it lists the homes in which
   * the prefixes are erased, separated by commas; see {@link ErasureScope#HOMES}.
   */
  private final Optional<String> homes;

  /** The time of the latest erasure of each prefix, by its digest. */
  private final Map<Key, HlcTimestamp> times = new HashMap<>();

  private HlcTimestamp last = HlcTimestamp.MIN;

  ErasedPrefixes(List<ErasureScope.Field> key, UnaryOperator<Key> digest) {
    this(key, digest, Optional.empty());
  }

  ErasedPrefixes(List<ErasureScope.Field> key, UnaryOperator<Key> digest, Optional<String> homes) {
    this.homes = homes;
    this.key = key;
    this.digest = digest;
  }

  void add(Key prefixDigest, HlcTimestamp time) {
    times.merge(prefixDigest, time, HlcTimestamp::max);
    last = last.max(time);
  }

  List<ErasureScope.Field> key() {
    return key;
  }

  /** Whether the erasures follow foreign keys. */
  boolean cascades() {
    return homes.isPresent();
  }

  /**
   * Returns a test for the versions of a table; empty if its keys don't begin with the erased
   * columns.
   *
   * <p>For erasures that follow foreign keys, the columns may also come second, after the home with
   * which a table with a locality begins its keys. If such a table has residency by home, only rows
   * in the erasures' homes match.
   */
  Optional<BiPredicate<Key, HlcTimestamp>> byKeyOf(TableSpec table) {
    int start = Collections.indexOfSubList(ErasureScope.Field.ofKey(table, key.size() + 1L), key);
    if (start == 0) {
      return Optional.of(this::contains);
    }
    Set<KeyPart> own =
        homes.filter(any -> table.placement().isResidentByHome()).stream()
            .flatMap(Splitter.on(',').omitEmptyStrings()::splitToStream)
            .map(KeyPart::of)
            .collect(Collectors.toSet());
    return (start == 1 && cascades())
        ? Optional.of((row, time) ->
            (own.isEmpty() || own.contains(row.parts().get(0)))
                && contains(HomeKeys.withoutHome(row), time))
        : Optional.empty();
  }

  /** Only the erasures after a moment. */
  ErasedPrefixes after(HlcTimestamp moment) {
    var later = new ErasedPrefixes(key, digest, homes);
    Maps.filterValues(times, time -> time.isAfter(moment)).forEach(later::add);
    return later;
  }

  boolean hasAnyAfter(HlcTimestamp moment) {
    return last.isAfter(moment);
  }

  /** Whether the version of this time is erased. Its key must begin with the {@link #key}. */
  boolean contains(Key row, HlcTimestamp time) {
    if (time.isAfter(last)) {
      return false;
    }
    HlcTimestamp erased = times.get(digest.apply(row.prefix(key.size())));
    return erased != null && !time.isAfter(erased);
  }
}
