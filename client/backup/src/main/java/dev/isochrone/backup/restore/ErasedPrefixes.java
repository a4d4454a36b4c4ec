package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Erasures that have the same key columns. It knows only digests of their values. Not thread-safe.
 */
final class ErasedPrefixes {
  private final List<ErasureScope.Field> key;
  private final UnaryOperator<Key> digest;
  private final Map<Key, HlcTimestamp> times = new HashMap<>();
  private HlcTimestamp last = HlcTimestamp.MIN;

  ErasedPrefixes(List<ErasureScope.Field> key, UnaryOperator<Key> digest) {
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

  /** Whether the keys of a table begin with these columns. */
  boolean fitsKeyOf(TableSpec table) {
    return ErasureScope.Field.ofKey(table, key.size()).equals(key);
  }

  /** Only the erasures after a moment. */
  ErasedPrefixes after(HlcTimestamp moment) {
    var later = new ErasedPrefixes(key, digest);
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
