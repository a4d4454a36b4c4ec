package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.scan.ScanSegment;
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
    Optional<ScanSegment> segment =
        routes
            .directory()
            .origin(region)
            .map(entry -> ScanSegment.at(entry.layout(), range.keys(), first));
    if (routes.hasMoved(routes.table(range.keys().tableId()), range.homes())
        || segment.filter(whole -> whole.keys().equals(range.keys())).isEmpty()) {
      throw Refusals.RANGE_MOVED.asException();
    }
    return new OriginPartition(region, segment.orElseThrow().partition());
  }

  /** The same read, for leaders with the directory of these routes. */
  Call.RangeRead restated(Routes routes) {
    return new Call.RangeRead(new Call.Range(read.range().keys(), routes.homes()), read.digest());
  }
}
