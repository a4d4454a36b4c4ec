package dev.isochrone.zone.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.gateway.DepartingHomes;
import dev.isochrone.zone.gateway.ReplicaStaleness;
import dev.isochrone.zone.partition.PartitionReplica;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides whether a local replica is fresh enough to serve a scan. If the rows have several homes,
 * the home with the oldest frontier determines the staleness. Thread-safe; never blocks.
 */
final class ScanStaleness {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final ScanManager.Context context;

  ScanStaleness(ScanManager.Context context) {
    this.context = context;
  }

  /**
   * The maximum staleness of the scanned rows on a replica; empty if nothing has arrived from one
   * of their homes yet.
   *
   * @param confirmed a majority confirmed that the replica leads
   */
  Optional<Duration> staleness(LocatedScan scan, PartitionReplica replica, boolean confirmed) {
    return replicaStaleness().staleness(writers(scan), replica, confirmed);
  }

  /** Whether this region holds copies of all scanned rows, however stale. */
  boolean hasAllRows(LocatedScan scan) {
    Directory directory = context.gateway().directory();
    return scan.home()
        .map(home -> directory.holds(scan.table(), home.region(), localRegion()))
        .orElseGet(() -> directory.holdsAll(scan.table(), localRegion()));
  }

  /** Whether a replica has a copy of all rows that its region should have received. */
  boolean hasCopy(LocatedScan scan, PartitionReplica replica) {
    return replicaStaleness().hasCopy(writers(scan), replica)
        && !DepartingHomes.mayLackRows(scan.table(), context.gateway().directory(), replica);
  }

  /** Whether a replica satisfies the consistency of the scan. */
  boolean isFreshEnough(LocatedScan scan, PartitionReplica replica, boolean confirmed) {
    ReadLevel level = scan.level();
    return level.consistency() == Consistency.SESSION
        ? replicaStaleness()
            .isCaughtUp(
                writers(scan),
                replica,
                scan.request()
                    .header()
                    .sessionToken()
                    .orElseThrow()
                    .seen(), // Checked by validateSession.
                confirmed)
        : staleness(scan, replica, confirmed).filter(level::allows).isPresent();
  }

  /**
   * Redirects the client to the rows' home region, if all rows have the same one and it is not this
   * region.
   */
  Optional<Refusal> redirectHome(LocatedScan scan) {
    Collection<Region> writers = writers(scan);
    return isHomed(scan) && writers.size() == 1 && !writers.contains(localRegion())
        ? Optional.of(
            Refusal.notCaughtUp(
                localRegion(), writers.iterator().next(), scan.home().map(Home::epoch).orElse(0)))
        : Optional.empty();
  }

  /** The refusal if the local replica is too stale. */
  Refusal notCaughtUp(LocatedScan scan) {
    return redirectHome(scan).orElseGet(() -> stale(scan));
  }

  private Refusal stale(LocatedScan scan) {
    String prefix = "the copy in " + localRegion() + " is staler than requested; ";
    String table = scan.table().name().toString();
    return Refusal.later(
        RefusalCode.STALE,
        isHomed(scan)
            ? prefix
                + "no region is home to all rows of "
                + table
                + ", so scan one partition key at a time or retry later"
            : prefix
                + "every region writes "
                + table
                + ", so no other copy is known to be fresher; retry later",
        RETRY_DELAY);
  }

  private static boolean isHomed(LocatedScan scan) {
    return scan.table().placement().locality().isHomed();
  }

  /**
   * The client's session token after reading the partition at this position. It covers everything
   * that has arrived from the rows' homes, including deletions, which no page shows; otherwise a
   * later read could return deleted rows.
   */
  Optional<SessionToken> sessionToken(LocatedScan scan, PartitionMetadata metadata) {
    return scan.request()
        .header()
        .sessionToken()
        .map(
            before ->
                before.join(new SessionToken(before.cluster(), receivedContext(scan, metadata))));
  }

  private CausalContext receivedContext(LocatedScan scan, PartitionMetadata metadata) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (Region writer : writers(scan)) {
      Optional<Origin> origin =
          context.gateway().directory().region(writer).map(RegionEntry::origin);
      HlcTimestamp last =
          writer.equals(localRegion())
              ? metadata.time().closed()
              : origin.map(value -> greatestFrontier(metadata, value)).orElse(HlcTimestamp.MIN);
      if (last.isAfter(HlcTimestamp.MIN)) {
        origin.ifPresent(value -> upTo.put(value, last));
      }
    }
    return new CausalContext(upTo);
  }

  /** The greatest frontier of the origin's partitions, because a row may come from any of them. */
  private static HlcTimestamp greatestFrontier(PartitionMetadata metadata, Origin origin) {
    return metadata.tables().cursors().entrySet().stream()
        .filter(cursor -> cursor.getKey().origin().equals(origin))
        .map(Map.Entry::getValue)
        .map(Cursor::frontier)
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  private Collection<Region> writers(LocatedScan scan) {
    return scan.home()
        .map(home -> replicaStaleness().writersOf(scan.table(), home))
        .orElseGet(() -> context.gateway().directory().homes(scan.table()));
  }

  private ReplicaStaleness replicaStaleness() {
    return context.gateway().replicaStaleness();
  }

  private Region localRegion() {
    return context.localNode().region().region();
  }
}
