package dev.isochrone.zone.partition.state;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.CursorMap;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers when a replica has last got rows that another partition or region had served: by a move
 * of homes, a region's departure from the cluster, a split or merge, or its own start. Thread-safe.
 *
 * <p>Each time is a closed timestamp that <b>covers</b> those rows: it is not before any of the
 * versions with which they have arrived. A transaction uses it, for example, to move its snapshot
 * forward before it reads rows that have arrived.
 *
 * <p>Rows whose home moves arrive with freezes: the freeze of this partition's own log, and those
 * of its <b>senders</b>, the partitions of other regions that send changes to it. The cursor of
 * each sender has the last freeze that was received from it.
 */
public final class RowArrivals {
  private static final int FREEZES_MAX = 1_024;

  /**
   * Maps a home version to the last time at which a newer freeze replaced that version, in this log
   * or in a sender's cursor. Times ascend with the versions. For example, a freeze that goes from 5
   * to 8 is noted under 5, and may complete the moves of versions 6 to 8. So {@code ofMoves} looks
   * for the last entry below its version.
   */
  @GuardedBy("this") private final NavigableMap<Integer, HlcTimestamp> freezes = new TreeMap<>();

  private volatile HlcTimestamp ofDepartures = HlcTimestamp.MIN;
  private volatile HlcTimestamp ofSlots = HlcTimestamp.MIN;
  private volatile HlcTimestamp latest = HlcTimestamp.MIN;

  /** Covers the rows of regions that have left since the replica's start. */
  public HlcTimestamp ofDepartures() {
    return ofDepartures;
  }

  /**
   * Covers what {@code ofDepartures} covers, and also splits, merges, and all rows that the replica
   * had at its start.
   */
  public HlcTimestamp ofSlots() {
    return ofSlots;
  }

  /** Covers what {@code ofSlots} covers, and also the moves of homes up to this home version. */
  public synchronized HlcTimestamp ofMoves(int homeVersion) {
    Map.Entry<Integer, HlcTimestamp> last = freezes.lowerEntry(homeVersion);
    return last == null ? ofSlots : ofSlots.max(last.getValue());
  }

  /** Covers all rows. It rises with every freeze, also with those of DDL, which move no rows. */
  public HlcTimestamp latest() {
    return latest;
  }

  /** Notes that any row may have just arrived. Also serves for splits, merges and departures. */
  void onStart(HlcTimestamp closed) {
    ofSlots = closed;
    latest = closed;
  }

  /**
   * Notes what a log entry has brought, by comparing the metadata before and after it. A new {@code
   * split().since()} means that a split or merge has changed the partition's slots.
   */
  void onEntry(PartitionMetadata.Parts before, PartitionMetadata.Parts after, HlcTimestamp closed) {
    if (!before.split().since().equals(after.split().since())) {
      onStart(closed); // A child also inherits the departures, which bring it no further rows.
    } else if (!before.departures().equals(after.departures())) {
      ofDepartures = closed;
      onStart(closed);
    }
    if (sumOfFreezes(before) != sumOfFreezes(after)) {
      onFreeze(leastReplaced(before, after), closed);
    }
  }

  /**
   * Notes that a freeze has replaced a home version. It may complete the moves of any later
   * version, so {@code ofMoves} must return the new time for all of them. The entries from {@code
   * replaced} on have earlier times and would hide the new entry, so they are removed.
   */
  private synchronized void onFreeze(int replaced, HlcTimestamp closed) {
    freezes.tailMap(replaced).clear();
    freezes.put(replaced, closed);
    if (freezes.size() > FREEZES_MAX) { // The two oldest become one, with the later time.
      int oldest = freezes.pollFirstEntry().getKey();
      freezes.put(oldest, freezes.pollFirstEntry().getValue());
    }
    latest = closed;
  }

  /** A number that changes when this log freezes, or receives the freeze of a sender. */
  private static long sumOfFreezes(PartitionMetadata.Parts parts) {
    return parts.freeze().homeVersion() + CursorMap.of(parts.cursors()).sumOfFreezes();
  }

  /**
   * The home version under which an entry's freezes are noted. It is the least of these, as they
   * were before the entry: the version of this log's own freeze, even if the entry has not changed
   * it, and the version of each sender whose freeze the entry has replaced. A version that is too
   * low is safe, because it only makes {@code ofMoves} return a later time.
   */
  private static int leastReplaced(PartitionMetadata.Parts before, PartitionMetadata.Parts after) {
    int least = before.freeze().homeVersion();
    for (OriginPartition sender : Sets.union(before.cursors().keySet(), after.cursors().keySet())) {
      if (freezeOf(sender, before) != freezeOf(sender, after)) {
        least = Math.min(least, freezeOf(sender, before));
      }
    }
    return least;
  }

  private static int freezeOf(OriginPartition sender, PartitionMetadata.Parts parts) {
    Cursor cursor = parts.cursors().get(sender);
    return cursor == null ? 0 : cursor.receivedFreeze();
  }
}
