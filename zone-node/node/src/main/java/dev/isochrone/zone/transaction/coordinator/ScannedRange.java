package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.Optional;

/**
 * A range that a transaction has scanned in a region.
 *
 * @param first the slot at which the range begins
 */
record ScannedRange(Origin region, Slot first, Call.RangeRead read) {
  /** The partition that has the range. Refused if homes or slots have moved since the scan. */
  OriginPartition partition(Routes routes) throws RefusedException {
    Call.Range range = read.range();
    Optional<ScanSegment> segment = firstSegment(routes);
    if (routes.hasMoved(routes.table(range.keys().tableId()), range.homes())
        || segment.filter(whole -> whole.keys().equals(range.keys())).isEmpty()) {
      throw Refusals.RANGE_MOVED.asException();
    }
    return new OriginPartition(region, segment.orElseThrow().partition());
  }

  /** Empty if the region is gone. */
  Optional<ScanSegment> firstSegment(Routes routes) {
    return routes
        .directory()
        .origin(region)
        .map(entry -> ScanSegment.at(entry.layout(), read.range().keys(), first));
  }

  /** Whether a split has given it to several partitions. */
  boolean isCut(Routes routes) {
    return firstSegment(routes)
        .filter(segment -> !segment.keys().equals(read.range().keys()))
        .isPresent();
  }

  ScannedRange part(Slot from, StoredKeyRange keys, Digest digest) {
    return new ScannedRange(
        region, from, new Call.RangeRead(new Call.Range(keys, read.range().homes()), digest));
  }

  /** The same read, for leaders with the directory of these routes. */
  Call.RangeRead restated(Routes routes) {
    return new Call.RangeRead(new Call.Range(read.range().keys(), routes.homes()), read.digest());
  }
}
