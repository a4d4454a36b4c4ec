package dev.isochrone.zone.comparison;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Reads one side of a comparison between a partition, the <b>origin partition</b>, and the copies
 * of its rows in another region. The store is that partition's own, or has copies. The {@code
 * scope} selects the compared rows, in the same way on both sides.
 *
 * <p>A side gives digests of key ranges, or lists the rows of a range. The copies lag behind, so
 * each answer has the store's frontier, and digests leave out the versions that are later than the
 * frontier or than the caller's time {@code cut}. That time has nothing to do with failovers.
 *
 * <p>Each call reads from a snapshot that it closes. Thread-safe; blocks on the disk.
 */
public final class StoredRows implements RowSource {
  private final PartitionStore store;
  private final RowScope scope;
  private final Limits limits;

  /**
   * Limits the work and the result of one call.
   *
   * @param digestRowsMax no further digest is begun after this many rows
   * @param listRowsMax maximum number of rows in a list
   * @param listKeyBytesMax a list ends after the row whose key and stamps exceed this total size
   */
  record Limits(int digestRowsMax, int listRowsMax, int listKeyBytesMax) {
    static final Limits DEFAULT = new Limits(100_000, 1_000, 256 << 10);
  }

  public StoredRows(PartitionStore store, RowScope scope) {
    this(store, scope, Limits.DEFAULT);
  }

  StoredRows(PartitionStore store, RowScope scope, Limits limits) {
    this.store = store;
    this.scope = scope;
    this.limits = limits;
  }

  @Override
  public Outcome<Digests> digests(List<StoredKeyRange> ranges, HlcTimestamp cut) {
    return read(
        ranges.get(0),
        snapshot -> {
          HlcTimestamp frontier = frontier(snapshot.metadata());
          HlcTimestamp newest = cut.isAfter(frontier) ? frontier : cut;
          List<RangeDigest> digests = new ArrayList<>();
          long examined = 0;
          for (int i = 0; i < ranges.size() && examined < limits.digestRowsMax(); i++) {
            RangeDigest.Builder digest = new RangeDigest.Builder();
            Iterator<KeyedRow> rows = snapshot.rows(ranges.get(i));
            while (rows.hasNext()) {
              KeyedRow row = rows.next();
              examined++;
              if (scope.contains(row, snapshot.metadata())
                  && !row.row().version().stamp().at().isAfter(newest)
                  && !canBeForgotten(row)) {
                digest.add(row);
              }
            }
            digests.add(digest.build());
          }
          return new Digests(frontier, digests);
        });
  }

  @Override
  public Outcome<RowList> list(StoredKeyRange range) {
    return read(
        range,
        snapshot -> {
          List<RowSummary> listed = new ArrayList<>();
          long keyBytes = 0;
          Iterator<KeyedRow> rows = snapshot.rows(range);
          while (rows.hasNext()
              && listed.size() < limits.listRowsMax()
              && keyBytes <= limits.listKeyBytesMax()) {
            KeyedRow row = rows.next();
            boolean isOwn = scope.contains(row, snapshot.metadata());
            // Also list the rows that a later home has written. A home epoch of at least
            // HomeVersions.FIRST shows that the row has moved. The scope may no longer contain such
            // a row, so without it this side would seem to have lost the version that the other
            // side lists. With it, the caller sees that a newer version has replaced that one.
            if (isOwn || row.row().version().homeEpoch() >= HomeVersions.FIRST) {
              RowSummary summary =
                  RowSummary.of(row, RowScope.policy(row, snapshot.metadata()), !isOwn);
              listed.add(summary);
              keyBytes += row.key().bytes().length() + summary.siblings().bytesMax();
            }
          }
          boolean hasMore = !listed.isEmpty() && rows.hasNext();
          return new RowList(
              frontier(snapshot.metadata()), frontiers(snapshot.metadata()), listed, hasMore);
        });
  }

  /**
   * Whether the row is deleted. Digests leave such rows out, because regions forget them at
   * different times.
   */
  private static boolean canBeForgotten(KeyedRow row) {
    return RecordCodec.isTombstone(row.row().record());
  }

  /** For each origin, the time up to which the store has all versions of the compared rows. */
  private CausalContext frontiers(PartitionMetadata metadata) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (Origin peer : metadata.parts().peers().keySet()) {
      upTo.put(peer, OriginFrontier.of(metadata, peer).frontier());
    }
    for (Departure departure : metadata.parts().departures().byOrigin().values()) {
      if (!departure.isPending()) { // Its versions were relayed, or came with a copy of all rows.
        upTo.put(departure.origin(), frontier(metadata));
      }
    }
    metadata.identity().ifPresent(own -> upTo.put(own.self().origin(), metadata.time().closed()));
    upTo.put(scope.origin().origin(), frontier(metadata));
    return new CausalContext(upTo);
  }

  /** The store has all versions of the origin partition up to this time. */
  private HlcTimestamp frontier(PartitionMetadata metadata) {
    OriginPartition origin = scope.origin();
    boolean isOwn =
        metadata.identity().filter(identity -> identity.self().equals(origin)).isPresent();
    return isOwn ? metadata.time().closed() : OriginFrontier.ofRows(metadata, origin);
  }

  /**
   * Runs a reading on a snapshot. It refuses with {@code CHANGING} if the two sides could differ
   * although no row is lost:
   *
   * <ul>
   *   <li>The store's log and the scope disagree on the number of removed regions, or the region of
   *       either side is leaving the cluster.
   *   <li>The table was dropped.
   *   <li>The partition has given a part of the range away in a split.
   * </ul>
   */
  private <T> Outcome<T> read(StoredKeyRange range, Function<StoreSnapshot, T> reading) {
    if (range.from().length() < Integer.BYTES) {
      return Outcome.refused(Refusal.of(RefusalCode.INVALID_REQUEST, "range: it names no table"));
    }
    try (StoreSnapshot snapshot = store.snapshot()) {
      boolean isDropped = DroppedTable.check(snapshot.metadata(), range.tableId()).isPresent();
      boolean isSplitting = OwnSlots.check(snapshot.metadata(), range).isPresent();
      return scope.isValidFor(snapshot.metadata()) && !isDropped && !isSplitting
          ? Outcome.done(reading.apply(snapshot))
          : Outcome.refused(RowScope.CHANGING);
    } catch (StoreException e) {
      return Outcome.refused(Scan.refusal(e));
    }
  }
}
