package dev.isochrone.zone.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides whether a local replica is fresh enough to serve a scan. If the rows have several homes,
 * the home with the oldest frontier determines the staleness. Thread-safe; never blocks.
 */
record ScanStaleness(ScanManager.Context context) {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /**
   * The maximum staleness of the scanned rows on a replica; empty if nothing has arrived from one
   * of their homes yet.
   *
   * @param confirmed a majority confirmed that the replica leads
   */
  Optional<Duration> staleness(LocatedScan scan, PartitionReplica replica, boolean confirmed) {
    // A scan of the past is as stale as its moment is old.
    if (scan.moment().isPresent()) {
      return scan.moment().map(context.gateway().moments()::age);
    }
    PartitionMetadata metadata = replica.metadata();
    return replicaStaleness().staleness(writers(scan, metadata, confirmed), metadata, confirmed);
  }

  /** Whether this region is a holder of all scanned rows, however stale its copies are. */
  boolean hasAllRows(LocatedScan scan) {
    Directory directory = context.gateway().directory();
    return scan.home()
        .map(home -> directory.holds(scan.table(), home.region(), localRegion()))
        .orElseGet(() -> directory.holdsDomain(scan.table(), localRegion()));
  }

  /**
   * Whether a replica has a copy of all rows that its region should have received, however stale. A
   * frontier does not show that in three cases: the region has joined later, and its first copy is
   * not complete; a load of the table has not waited for this region ({@code lacksLoad}); or rows
   * were handed over to this region by a departure or relocation that the replica's log has not
   * reached ({@code mayLackRows}).
   */
  boolean hasCopy(LocatedScan scan, PartitionReplica replica) {
    return homes(scan, directoryOf(scan)).stream()
            .allMatch(home ->
                replicaStaleness()
                        .hasCopy(replicaStaleness().writersOf(scan.table(), home), replica)
                    && !replicaStaleness().lacksLoad(scan.table(), home, replica))
        && !DepartingHomes.mayLackRows(scan.table(), context.gateway().directory(), replica);
  }

  /** Whether a replica satisfies the consistency of the scan. */
  boolean isFreshEnough(LocatedScan scan, PartitionReplica replica, boolean confirmed) {
    ReadLevel level = scan.level();
    return level.consistency() == Consistency.SESSION
        ? replicaStaleness()
            .isCaughtUp(
                scan.directory(),
                metadata -> writers(scan, metadata, confirmed),
                replica,
                scan.request().header().sessionToken().orElseThrow(), // Checked by validateSession.
                confirmed)
        : staleness(scan, replica, confirmed).filter(level::allows).isPresent();
  }

  /**
   * Refuses a scan within one partition key whose home is this region, while its rows may be moving
   * in or out.
   */
  Optional<Refusal> checkOwned(LocatedScan scan, PartitionMetadata metadata) {
    return scan.home()
        .filter(home -> isHomed(scan))
        .flatMap(home ->
            new Ownership(localRegion(), scan.directory(), metadata).check(scan.table(), home))
        .or(scan.table()::checkReadable);
  }

  /**
   * A refusal that sends the client to another region with fresher rows; empty if there is none.
   * That region is the home, if all rows have the same one. Otherwise it is the heir of a failed
   * region, because only the heir's copy does not wait for that region.
   */
  Optional<Refusal> redirectHome(LocatedScan scan) {
    Directory directory = directoryOf(scan);
    List<Home> homes = allHomes(scan, directory);
    return homes.stream()
        .filter(home -> isHomed(scan))
        .filter(home -> homes.size() == 1 || isHeirWithAllRows(home, scan.table(), directory))
        .map(Home::region)
        .filter(region -> !region.equals(localRegion()))
        .findFirst()
        .map(region ->
            Refusal.notCaughtUp(localRegion(), region, scan.home().map(Home::epoch).orElse(0)));
  }

  /**
   * Whether this home has its rows from a failover that is still open, and its region holds all
   * rows of the table in its domain.
   */
  private static boolean isHeirWithAllRows(Home home, TableSpec table, Directory directory) {
    HomeVersions versions = directory.overrides().versions();
    return home.former().entrySet().stream()
            .anyMatch(former -> versions.isForced(former.getKey(), former.getValue()))
        && directory.holdsDomain(table, home.region());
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
    RequestHeader header = scan.request().header();
    if (header.sessionToken().isEmpty() && header.routedBy().isPresent()) {
      return Optional.empty(); // The Java client begins its sessions itself.
    }
    SessionToken before = context.gateway().sessionToken(header);
    return Optional.of(
        before.join(new SessionToken(before.cluster(), receivedContext(scan, metadata))));
  }

  /**
   * For each writer of the scanned rows, a time after which the replica has none of its changes.
   * For this region, that is the closed timestamp. For another one, it is the greatest frontier of
   * that region's partitions, and not the least, because the scan may have seen any change that has
   * arrived.
   */
  private CausalContext receivedContext(LocatedScan scan, PartitionMetadata metadata) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (Region writer : writers(scan, metadata, /* confirmed= */ false)) {
      Optional<Origin> origin =
          context.gateway().directory().region(writer).map(RegionEntry::origin);
      HlcTimestamp last =
          writer.equals(localRegion())
              ? metadata.time().closed()
              : origin
                  .map(value -> OriginFrontier.greatest(metadata, value))
                  .orElse(HlcTimestamp.MIN);
      if (last.isAfter(HlcTimestamp.MIN)) {
        origin.ifPresent(value -> upTo.put(value, last));
      }
    }
    return new CausalContext(upTo);
  }

  /** The regions of which a replica in this state may lack writes to the scanned rows. */
  Collection<Region> writers(LocatedScan scan, PartitionMetadata metadata, boolean confirmed) {
    Directory directory = directoryOf(scan);
    if (!isHomed(scan)) {
      return replicaStaleness().writersOf(scan.table());
    }
    // A confirmed leader in the rows' only home has all writes of former homes.
    if (confirmed
        && scan.home().map(Home::region).equals(Optional.of(localRegion()))
        && checkOwned(scan, metadata).isEmpty()) {
      return List.of(localRegion());
    }
    Ownership ownership = new Ownership(localRegion(), directory, metadata);
    Set<Region> writers = new TreeSet<>();
    homes(scan, directory)
        .forEach(home -> writers.addAll(replicaStaleness().writersOf(ownership, home)));
    return writers;
  }

  /** The homes of the scanned rows, for reads of the past. */
  Moments.Rows rows(LocatedScan scan) {
    Directory directory = directoryOf(scan);
    TableSpec table = directory.table(scan.table().id()).orElse(scan.table());
    return new Moments.Rows(directory, table, homes(scan, directory));
  }

  /**
   * The homes that can have rows of the scan's range. A prefix that is shorter than the partition
   * key may still begin with the home column, and so rule homes out. That is not looked at if there
   * is only one home or no prefix, or if the scan has a home or names a domain. If the prefix gives
   * no home, all homes count.
   */
  private static List<Home> homes(LocatedScan scan, Directory directory) {
    List<Home> all = allHomes(scan, directory);
    if (all.size() < 2
        || scan.request().range().prefix().isEmpty()
        || scan.regionOfDomain().isPresent()) {
      return all;
    }
    return ScannedHomes.ofRange(directory, scan.table(), scan.request().range())
        .toOptional()
        .map(regions -> all.stream().filter(home -> regions.contains(home.region())).toList())
        .orElse(all);
  }

  /** The home of the scan's partition key, or else all homes of its table and domain. */
  private static List<Home> allHomes(LocatedScan scan, Directory directory) {
    Optional<Region> inDomain = scan.regionOfDomain();
    return scan.home()
        .map(List::of)
        .orElseGet(() ->
            TableHomes.of(directory, scan.table()).stream()
                .filter(home ->
                    inDomain.isEmpty()
                        || directory.mayHold(scan.table(), home.region(), inDomain.get()))
                .toList());
  }

  /**
   * The directory in which to look up the homes. A scan over all partition keys can last long, so
   * each of its segments uses the newest directory.
   */
  private Directory directoryOf(LocatedScan scan) {
    return scan.home().isPresent() ? scan.directory() : context.gateway().directory();
  }

  private ReplicaStaleness replicaStaleness() {
    return context.gateway().replicaStaleness();
  }

  private Region localRegion() {
    return context.localNode().region().region();
  }
}
