package dev.isochrone.zone.store.record;

import com.google.common.collect.ForwardingSortedMap;
import com.google.common.collect.ImmutableSortedMap;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The cursors of a receiving partition: for each partition of another region, how far its changes
 * are applied here. The map also computes what follows from them for whole regions. Immutable, so
 * that partitions with equal cursors can share one map and its totals.
 */
@SuppressWarnings("JdkObsolete") // The metadata has components of the type SortedMap.
public final class CursorMap extends ForwardingSortedMap<OriginPartition, Cursor> {
  /**
   * What a partition has received from another region as a whole: the minimum over that region's
   * partitions.
   *
   * @param least the cursor with the lowest frontier
   * @param resolved the lowest resolved timestamp, and at most the lowest frontier
   * @param receivedFreeze the greatest home version whose freeze has arrived, with all changes
   *     before it, from every partition that has not merged
   */
  public record Total(Cursor least, HlcTimestamp resolved, int receivedFreeze) {
    /** Until each partition of the region has sent a batch. */
    private static final Total NONE = new Total(Cursor.NONE, HlcTimestamp.MIN, 0);
  }

  private final ImmutableSortedMap<OriginPartition, Cursor> cursors;
  private final Map<Origin, Total> totals = new ConcurrentHashMap<>();
  private final long sumOfFreezes;

  private CursorMap(SortedMap<OriginPartition, Cursor> source) {
    cursors = ImmutableSortedMap.copyOfSorted(source);
    sumOfFreezes = cursors.values().stream().mapToLong(Cursor::receivedFreeze).sum();
  }

  /** Returns a map of this class as it is, and copies any other one. */
  public static CursorMap of(SortedMap<OriginPartition, Cursor> cursors) {
    return cursors instanceof CursorMap same ? same : new CursorMap(cursors);
  }

  @Override
  protected SortedMap<OriginPartition, Cursor> delegate() {
    return cursors;
  }

  /** The sum of the received freezes, which changes when any of them arrives. */
  public long sumOfFreezes() {
    return sumOfFreezes;
  }

  public Total total(Origin origin) {
    return totals.computeIfAbsent(origin, this::computeTotal);
  }

  private Total computeTotal(Origin origin) {
    Collection<Cursor> known =
        cursors
            .subMap(new OriginPartition(origin, 0), new OriginPartition(origin, Integer.MAX_VALUE))
            .values();
    int partitions = 0;
    int freeze = Integer.MAX_VALUE;
    HlcTimestamp resolved = HlcTimestamp.MAX;
    for (Cursor cursor : known) {
      partitions = Math.max(partitions, cursor.partitions());
      freeze = cursor.isMerged() ? freeze : Math.min(freeze, cursor.receivedFreeze());
      resolved = resolved.min(cursor.resolved()).min(cursor.frontier());
    }
    return partitions == 0 || known.size() < partitions
        ? Total.NONE
        : new Total(
            Collections.min(known, Comparator.comparing(Cursor::frontier)), resolved, freeze);
  }
}
