package dev.isochrone.zone.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.zone.routing.RowRouter;
import java.util.Optional;

/**
 * A scan request together with the place where its rows are stored. A scan is read in pages, and
 * each request continues at the resume token of the page before.
 *
 * <p>Rows can be read in two orders. The stored order is by slot, so the scan visits one partition
 * after another. In the order of the primary key, one node must merge the rows of all partitions,
 * unless the range lies within one partition key.
 *
 * @param directory the one in which the rows were located
 * @param place the stored keys of the whole range, and its home and slot if it lies within one
 *     partition key
 * @param segment the stretch of slots, within one partition of this region, that the scan reads now
 */
record LocatedScan(
    Directory directory,
    ScanRequest request,
    TableSpec table,
    RangeLocation place,
    ScanSegment segment) {
  /** The partition of this region that holds the next rows. */
  int partition() {
    return segment.partition();
  }

  /** The keys that are left of a scan in the order of the primary key. */
  StoredKeyRange keysInOrder(ScanDirection direction) {
    // Within a partition key, the order by slot equals the order by key, and reading by slot is
    // cheaper.
    StoredKeyRange keys =
        place.partitionKey().isPresent() ? place.keys() : request.range().byTuple(table.id());
    // A range from `byTuple` compares keys without their slots, so `firstSlot()` matters only
    // within a partition key.
    return request
        .resume()
        .flatMap(ResumeToken::afterKey)
        .map(last -> keys.after(StoredKey.row(table.id(), firstSlot(), last.tuple()), direction))
        .orElse(keys);
  }

  /**
   * Whether the scan's filter is applied. A filter uses indexes, which know only the present and
   * yield keys in stored order. So a scan of the past or in key order ignores it.
   */
  boolean isFiltered() {
    return !request.filter().isEmpty() && moment().isEmpty() && request.order().isEmpty();
  }

  /**
   * Whether this node must merge the scan's rows from all partitions into key order. A request with
   * a {@code part} comes from such a merging node, and reads only one partition.
   */
  boolean isMerged() {
    return request.order().isPresent()
        && request.part().isEmpty()
        && place.partitionKey().isEmpty();
  }

  /** The slot at which the request begins to read. */
  Slot firstSlot() {
    return place
        .partitionKey()
        .map(RangeLocation.PartitionKey::slot)
        .or(() -> request.resume().flatMap(ResumeToken::slot))
        .orElse(Slot.FIRST);
  }

  /** The same scan, continued at this slot. */
  LocatedScan atSlot(Layout layout, Slot slot) {
    return new LocatedScan(
        directory, request, table, place, ScanSegment.at(layout, place.keys(), slot));
  }

  /** The same scan as of this moment. */
  LocatedScan asOf(HlcTimestamp moment) {
    return new LocatedScan(
        directory, request.withLevel(ReadLevel.asOf(moment)), table, place, segment);
  }

  /** The time as of which the scan reads; empty for a scan of the present. */
  Optional<HlcTimestamp> moment() {
    return request.moment();
  }

  /** The requested consistency, or the table's default. */
  ReadLevel level() {
    return request.levelFor(table, place.partitionKey().isPresent());
  }

  /**
   * Whether only a confirmed leader may serve the scan, however fresh other replicas are. That is
   * false for eventual, bounded and session reads, and for reads of the past.
   */
  boolean isLeaderRequired() {
    return level().consistency() != Consistency.EVENTUAL && !level().isNearElseHome();
  }

  /**
   * A region in the residency domain of the scanned rows: their home if they have one, or else any
   * region of the domain that the scan names. Empty if there is neither.
   */
  Optional<Region> regionOfDomain() {
    return home()
        .map(Home::region)
        .or(() ->
            request
                .domain()
                .map(name -> directory.domains().get(name))
                .map(domain -> domain.regions().first()));
  }

  /** Refuses a region through which the scanned rows must not pass. */
  Optional<Refusal> checkResidency(Region region) {
    return RowRouter.checkResidency(directory, table, regionOfDomain(), region);
  }

  /** The home of the scanned rows, if they all have the same one by construction. */
  Optional<Home> home() {
    return place.partitionKey().map(RangeLocation.PartitionKey::home);
  }
}
