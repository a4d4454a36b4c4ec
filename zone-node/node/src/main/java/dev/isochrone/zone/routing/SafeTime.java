package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.stream.Stream;

/**
 * Computes the <b>safe time</b> of a replica for some rows: the replica has every version of them
 * up to that time, and no earlier version can still arrive. It is the least resolved timestamp of
 * the regions that may write the rows. The past of a multi-master table is that of this region's
 * copy, so it waits for no other region.
 *
 * <p>Closed timestamps, frontiers and idle notices don't suffice, because a prepared transaction
 * can still commit with an earlier time. Thread-safe; never blocks.
 */
record SafeTime(RowRouter router, ReplicaStaleness staleness) {

  /** The safe time; MIN if there is none. Call it before reading the rows. */
  HlcTimestamp of(PartitionReplica replica, Moments.Rows rows) {
    PartitionMetadata metadata = replica.metadata();
    Ownership ownership = new Ownership(router.localRegion(), rows.directory(), metadata);
    // A replica is "in doubt" while its disks may be older ones, and so may lack writes of its own
    // region. There is no safe time either if versions or loaded rows may be missing.
    if (replica.isInDoubt()
        || rows.homes().stream()
            .anyMatch(home ->
                ownership.mayHaveLostVersions(rows.table(), home)
                    || staleness.lacksLoad(rows.table(), home, replica))) {
      return HlcTimestamp.MIN;
    } else if (rows.table().isMultiMaster()) {
      return staleness.hasCopy(staleness.writersOf(rows.table()), replica)
          ? metadata.time().closed()
          : HlcTimestamp.MIN;
    } else if (rows.homes().isEmpty()) { // A residency domain that is home to nothing.
      return metadata.time().resolved();
    }
    return Stream.concat(
            rows.homes().stream()
                .flatMap(home -> writers(ownership, home))
                .map(writer -> resolved(writer, metadata)),
            staleness.removedHomes(metadata).stream()
                .map(origin -> OriginFrontier.resolved(metadata, origin)))
        .reduce(HlcTimestamp::min)
        .orElse(HlcTimestamp.MIN);
  }

  /**
   * The regions that may write the rows of a home. That includes this region if it is a former
   * home: its own freeze does not wait for its prepared transactions, which may still write.
   */
  private Stream<Region> writers(Ownership ownership, Home home) {
    return Stream.concat(
        staleness.writersOf(ownership, home).stream(),
        Stream.of(router.localRegion()).filter(own -> home.former().containsKey(own)));
  }

  private HlcTimestamp resolved(Region writer, PartitionMetadata metadata) {
    return router.isLocal(writer)
        ? metadata.time().resolved()
        : router
            .directory()
            .region(writer)
            .map(region -> OriginFrontier.resolved(metadata, region.origin()))
            .orElse(HlcTimestamp.MIN);
  }
}
