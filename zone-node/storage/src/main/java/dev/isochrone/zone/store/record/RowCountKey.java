package dev.isochrone.zone.store.record;

import dev.isochrone.model.Origin;
import java.util.Comparator;
import java.util.SortedMap;

/** Key of a counter of live rows: the table, and the origin of the rows' newest versions. */
public record RowCountKey(int tableId, Origin origin) implements Comparable<RowCountKey> {
  private static final Comparator<RowCountKey> ORDER =
      Comparator.comparingInt(RowCountKey::tableId).thenComparing(RowCountKey::origin);

  /** A view of one table's counters. */
  public static SortedMap<RowCountKey, Long> ofTable(
      SortedMap<RowCountKey, Long> counts, int tableId) {
    Origin first = new Origin(1);
    return counts.subMap(new RowCountKey(tableId, first), new RowCountKey(tableId + 1, first));
  }

  @Override
  public int compareTo(RowCountKey other) {
    return ORDER.compare(this, other);
  }
}
