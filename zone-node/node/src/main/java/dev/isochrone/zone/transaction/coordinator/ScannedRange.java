package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.Optional;

/**
 * A range that a transaction has scanned in one partition of a region, with a <b>digest</b> of the
 * keys and versions that the scan has found. The commit validates the read by comparing that digest
 * with the range's present one.
 *
 * <p>Most ranges are by slot: their keys are contiguous in the store. A range <b>by tuple</b> is in
 * the order of primary keys, and has rows of all the slots that it names.
 *
 * @param first the slot at which the range begins
 */
record ScannedRange(Origin region, Slot first, Call.RangeRead read) {
  /**
   * The partition that has the range. Refused if rows of the table may have got other homes since
   * the scan, if the region is gone, or if the range no longer lies within one partition.
   */
  OriginPartition partition(Routes routes) throws RefusedException {
    Call.Range range = read.range();
    Optional<ScanSegment> segment = firstSegment(routes);
    if (routes.hasMoved(routes.table(range.keys().tableId()), range.homes())
        || segment.filter(this::isWithin).isEmpty()) {
      throw Refusals.RANGE_MOVED.asException();
    }
    return new OriginPartition(region, segment.orElseThrow().partition());
  }

  /** The part of the range in the partition of its first slot; empty if the region is gone. */
  Optional<ScanSegment> firstSegment(Routes routes) {
    return routes.directory().origin(region).map(entry -> firstSegment(entry.layout()));
  }

  /**
   * A range by slot ends where the partition's slots do. A range by tuple has the same keys in
   * every partition, so its segment keeps them all. Only {@code next} then shows whether the range
   * goes on: it is the first slot after this partition's, if that is among the range's slots.
   */
  private ScanSegment firstSegment(Layout layout) {
    StoredKeyRange keys = read.range().keys();
    if (!keys.isByTuple()) {
      return ScanSegment.at(layout, keys, first);
    }
    ScanSegment all = ScanSegment.at(layout, StoredKeyRange.ofTable(keys.tableId()), first);
    return new ScanSegment(
        all.partition(), keys, all.next().filter(read.range().slots()::contains));
  }

  /**
   * Whether this segment is the whole range: a range by tuple has no further slots, and a range by
   * slot has no keys beyond the segment.
   */
  private boolean isWithin(ScanSegment segment) {
    StoredKeyRange keys = read.range().keys();
    return keys.isByTuple() ? segment.next().isEmpty() : segment.keys().equals(keys);
  }

  /**
   * Whether a split has spread the range over several partitions. This has nothing to do with the
   * cut of a failover.
   */
  boolean isCut(Routes routes) {
    return firstSegment(routes).filter(segment -> !isWithin(segment)).isPresent();
  }

  /**
   * The part of this range that has these keys and begins at this slot, with the digest of that
   * part.
   */
  ScannedRange part(Slot from, StoredKeyRange keys, Digest digest) {
    return new ScannedRange(region, from, new Call.RangeRead(read.range().withKeys(keys), digest));
  }

  /** The part of a range by tuple in some of its slots. It has no digest until it is read. */
  ScannedRange part(int firstSlot, int lastSlot) {
    var range =
        new Call.Range(
            read.range().keys(), read.range().homes(), new SlotRange(firstSlot, lastSlot));
    return new ScannedRange(region, new Slot(firstSlot), new Call.RangeRead(range, Digest.ZERO));
  }

  /**
   * The same read with the present version of the homes, which the leader compares with its own.
   */
  Call.RangeRead restated(Routes routes) {
    return new Call.RangeRead(
        new Call.Range(read.range().keys(), routes.homes(), read.range().slots()), read.digest());
  }
}
