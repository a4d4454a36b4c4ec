package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Reads this region's copies of the rows of some homes for a fragment: a part of a query's plan
 * that runs at the partitions. Any replica can serve it, if it has all rows up to the call's
 * moment. The moment {@code MAX} stands for the newest versions. Thread-safe.
 */
public record ReplicaReads(SnapshotReads reads, PartitionReplica replica, Call.Compute call) {
  /** Refused unless the replica has all rows of the call's moment. Blocks. */
  public <T> T read(SnapshotReads.RangeReader<T> reader) throws RefusedException {
    Routes routes = reads.homes().routes();
    if (!routes.homes().equals(call.job().homes())) {
      throw Refusals.OTHER_DIRECTORY.asException();
    }
    Set<Region> homes =
        call.job().copied().stream()
            .flatMap(origin -> routes.directory().regionName(origin).stream())
            .collect(Collectors.toSet());
    Checks.require(OwnSlots.checkBegun(replica));
    // Check twice, because both ends of the servable span advance. The safe time must have reached
    // the moment before the snapshot is taken, or the snapshot could lack writes up to the moment.
    // The floor must not have passed the moment afterwards, or history could already have dropped
    // versions that the read needs.
    check(routes, homes, replica.metadata());
    try (StoreSnapshot snapshot = replica.store().snapshot()) {
      check(routes, homes, snapshot.metadata());
      HlcTimestamp at = call.moment().at();
      IntFunction<ReadTime> times =
          at.equals(HlcTimestamp.MAX) ? any -> ReadTime.NEWEST : reads.storedAt(at);
      return reader.read(
          new RowCursor.Source(
              snapshot, replica.store().history(), times, /* showsTombstones= */ false),
          HomeFilter.of(routes, scannedId(), homes));
    }
  }

  private int scannedId() {
    return call.pieces().get(0).keys().tableId();
  }

  /**
   * Refuses unless this replica can serve the moment, for the scanned table and for the colocated
   * tables, in which the fragment looks up rows.
   */
  private void check(Routes routes, Set<Region> homes, PartitionMetadata metadata)
      throws RefusedException {
    for (Piece piece : call.pieces()) {
      Checks.require(OwnSlots.check(metadata, piece.keys()));
    }
    for (int id : Iterables.concat(List.of(scannedId()), call.job().colocated())) {
      TableSpec table = routes.table(id);
      Checks.require(DroppedTable.check(metadata, id));
      Moments.Span span =
          reads
              .homes()
              .gateway()
              .moments()
              .span(Moments.Rows.in(routes.directory(), table, homes), replica);
      // Three things make the replica too stale for any moment. It has no safe time yet, which
      // canServe(MAX) tests. Or its log has yet to get rows that a departure hands over to this
      // region, although its frontiers have passed their times. Or its log and the directory are at
      // different stages of a relocation, and so disagree on the rows that this region holds.
      if (!span.canServe(HlcTimestamp.MAX)
          || DepartingHomes.mayLackRows(table, routes.directory(), replica)
          || DepartingHomes.isAtAnotherStage(table, routes.directory(), metadata)) {
        throw Scan.tooStale().asException();
      } else if (!span.canServe(call.moment().at())) {
        Checks.require(span.check(call.moment().at()));
      }
    }
  }
}
