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
 * Erasures that have the same key columns. It knows only digests of their values. Not thread-safe.
 */
final class ErasedPrefixes {
  private final List<ErasureScope.Field> key;
  private final UnaryOperator<Key> digest;

  /** Present if the erasures follow foreign keys; see {@link ErasureScope#HOMES}. */
  private final Optional<String> homes;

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

  boolean cascades() {
    return homes.isPresent();
  }

  /**
   * Tests the versions of a table, if its keys have these columns at the start or after their home.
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
