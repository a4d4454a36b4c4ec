package dev.isochrone.zone.feed;

import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.feed.FeedPart.Reach;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.store.history.ChangeSearch;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads one replica's part of a feed's page from its history. An instance serves one query. Blocks
 * on the disk.
 *
 * <p>The consumer's <b>token</b> has a position for each region, up to which the consumer has read
 * that region's changes. The part has the next changes, and a <b>reach</b> for each region, which
 * says how far it has searched that region, and so how far the token may advance. A feed is ordered
 * either by region, or by transaction across all regions.
 *
 * <p>The changes of each region are searched separately. A change is <b>due</b> once no earlier
 * change of its region can still arrive. That depends on the region's role:
 *
 * <pre>
 *   a region that            its changes are due up to           the token then follows
 *   may write the rows       its frontier                        its frontier
 *   does not, or no longer   the end: they are all here          its frontier, or its last change
 *   was failed over          the end: the heir takes no others   the frontiers of the writers
 *   was removed              the end: they are all here          this region's frontier
 * </pre>
 *
 * <p>Three more rules hold changes back. While rows move, the changes at their new home wait for
 * the old home. In the order by transaction, every region waits for all others. And every region
 * waits until the changes of removed regions have been returned.
 *
 * <p>A multi-master table is simpler: its feed has the changes of this region's copy, in the order
 * of their arrival.
 */
final class ReplicaFeed {
  static final Refusal UNSETTLED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the replica is starting, or the homes or partitions of the rows are changing; retry in a moment",
          Duration.ofMillis(100));

  private static final String READ_FURTHER = "the consumer has read further";

  private final Gateway gateway;
  private final PartitionReplica replica;
  private final PartQuery query;
  private final FeedRows rows;
  private final PartitionMetadata metadata;

  /** The regions whose changes may still arrive. */
  private final Set<Region> writers = new HashSet<>();

  /**
   * For some regions, the time after which their changes are held back, because they may follow a
   * version of another region that has not arrived.
   */
  private final Map<Region, HlcTimestamp> waitsAfter = new HashMap<>();

  private final List<StoredChange> changes = new ArrayList<>();

  ReplicaFeed(Gateway gateway, PartitionReplica replica, PartQuery query) throws RefusedException {
    Directory directory = gateway.directory();
    Optional<RegionEntry> region = directory.region(gateway.localRegion());
    Optional<TableSpec> table = directory.table(query.token().tableId());
    if (table.isEmpty()
        || region.filter(own -> own.layout().version() == query.layoutVersion()).isEmpty()
        || directory.overrides().versions().current() != query.homeVersion()) {
      throw UNSETTLED.asException();
    }
    this.gateway = gateway;
    this.replica = replica;
    this.query = query;
    this.rows = FeedRows.locate(directory, gateway.localRegion(), table.get(), query.scope());
    this.metadata = replica.metadata();
  }

  FeedPart read() throws RefusedException {
    if (query.closeUpTo().isAfter(metadata.time().closed())) {
      replica.closeTimestamp();
    }
    requireSettled(metadata);
    requireNothingLost();
    Optional<Replacement> replacement = Replacement.of(rows, query.token());
    FeedPart part = replacement.isPresent() ? compare(replacement.get()) : searchAll();
    requireSettled(replica.metadata());
    return part;
  }

  /**
   * Reads the part for a <b>replacement</b>: a truncation or rewrite has replaced the table by a
   * successor, and the feed returns the difference between the two as changes.
   */
  private FeedPart compare(Replacement replacement) throws RefusedException {
    requireBothTables(replacement);
    try (StoreSnapshot snapshot = replica.store().snapshot()) {
      FeedPart part = replacement.read(snapshot, replica.store().history(), query.limit());
      requireBothTables(replacement); // Either may have been purged meanwhile.
      return part;
    }
  }

  /**
   * Refuses unless the replica can read both the old table and its successor as of the time of the
   * replacement.
   */
  private void requireBothTables(Replacement replacement) throws RefusedException {
    FeedRows old = replacement.old();
    Optional<Refusal> refusal =
        gateway.moments().span(rows.moments(), replica).check(replacement.time());
    if (refusal.isPresent()) {
      throw refusal.get().code() == RefusalCode.HISTORY_GONE
          ? ReplacedTable.ENDED.asException()
          : refusal.get().asException();
    } else if (replacement.time().isAfter(gateway.moments().span(old.moments(), replica).safe())
        || DroppedTable.check(replica.metadata(), old.table().id()).isPresent()) {
      throw UNSETTLED.asException();
    }
  }

  private FeedPart searchAll() throws RefusedException {
    SortedMap<Origin, Reach> reaches = new TreeMap<>();
    if (rows.isMultiMaster()) {
      reaches.put(rows.origin(), searchCopy());
      return new FeedPart(changes, reaches);
    }
    findWriters();
    for (Departure departure : rows.directory().departures()) {
      // A departure that is not pending is complete: the region is no longer in the directory, and
      // the loop below does not search it.
      if (!departure.isPending()) {
        searchRemoved(departure).ifPresent(reach -> reaches.put(departure.origin(), reach));
      }
    }
    // No region's reach goes beyond the end of the search of a removed region, so that the changes
    // of removed regions are returned first. A patch in an open table is read in two passes over
    // the same period, so no reach goes beyond the end of the present pass either.
    FeedPosition end =
        reaches.values().stream()
            .map(Reach::bound)
            .reduce(rows.patches().endOfPass(query.token()), FeedPosition::min);
    for (RegionEntry region : rows.directory().regions().values()) {
      reaches.put(region.origin(), search(region));
    }
    reaches.replaceAll((origin, reach) -> reach.upTo(end));
    return new FeedPart(changes, reaches);
  }

  /**
   * Searches the changes of this region's copy of a multi-master table. The fields of the returned
   * reach have a special meaning: when the log was at the time {@code seen}, the copy had the
   * versions of all regions up to {@code frontier}.
   */
  private Reach searchCopy() throws RefusedException {
    HlcTimestamp closed = metadata.time().closed();
    HlcTimestamp complete =
        gateway.replicaStaleness().writersOf(rows.table()).stream()
            .filter(region -> rows.directory().region(region).isPresent())
            .map(this::frontier)
            .reduce(closed, HlcTimestamp::min);
    ChangeSearch.Found found =
        find(rows.origin(), position(rows.region()), closed, closed, /* needsHistory= */ true);
    return new Reach(found.run().upTo(), complete, FeedPosition.endOf(metadata.time().last()));
  }

  /**
   * Searches the changes of a region that has left the cluster. Returns empty if the token has no
   * position for that region and needs none, because there is no change to return. Needless
   * positions are avoided, because nodes of 0.3.0 refuse a token with a position for a removed
   * region. Without one, the consumer has that region's changes up to its position in this region's
   * changes.
   */
  private Optional<Reach> searchRemoved(Departure removal) throws RefusedException {
    Origin origin = removal.origin();
    FeedPosition known = query.token().positions().get(origin);
    FeedPosition after = known == null ? position(rows.region()) : known;
    // Normally no change that has arrived is later than the greatest frontier of the region's
    // partitions. But the surviving regions relay a lost region's versions to each other, and these
    // can be later, so that search has no such end. Changes after lastShown belong to a patch that
    // is not published yet.
    HlcTimestamp last =
        rows.patches()
            .lastShown()
            .min(removal.wasLost() ? HlcTimestamp.MAX : OriginFrontier.greatest(metadata, origin));
    HlcTimestamp now = metadata.time().closed();
    ChangeSearch.Found found = find(origin, after, last, now, /* needsHistory= */ true);
    boolean hasMore = FeedPosition.endOf(last).isAfter(found.run().upTo());
    return known == null && !hasMore && found.run().changes().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Reach(
                hasMore ? found.run().upTo() : FeedPosition.END,
                frontier(origin),
                found.seen().max(FeedPosition.endOf(now))));
  }

  /**
   * Refuses for now if the replica may lack changes or rows, or disagrees with the directory. In
   * the order of the conditions:
   *
   * <ul>
   *   <li>Its log has lost changes, or has just started and asks its peers whether it has.
   *   <li>It is a follower, and its disks may lack writes that another region has. A leader goes
   *       on, with MIN as its own frontier.
   *   <li>It is the child of a split, and still copies its rows.
   *   <li>It has other slots than the layout says, as in a split or merge.
   *   <li>The directory is older than a freeze that the log has made or heard of.
   *   <li>Its log has not reached the removal of a region, whose last changes may be missing.
   *   <li>The table is dropped.
   *   <li>It may lack rows that a departure or relocation hands over to this region.
   * </ul>
   */
  private void requireSettled(PartitionMetadata state) throws RefusedException {
    List<SlotRange> slots = rows.layout().partition(query.partition()).slots();
    if (replica.isInDoubt()
        || (replica.mayLackOwnWrites() && !replica.isLeader())
        || OwnSlots.checkBegun(replica).isPresent()
        || state.identity().filter(own -> own.slots().equals(slots)).isEmpty()
        || new Ownership(rows.region(), rows.directory(), state).isDirectoryBehind()
        || !gateway.replicaStaleness().removedHomes(state).isEmpty()
        || DroppedTable.check(state, rows.table().id()).isPresent()
        || DepartingHomes.mayLackRows(rows.table(), rows.directory(), replica)) {
      throw UNSETTLED.asException();
    }
  }

  /**
   * Checks a feed during a failover. Until the failed region has delivered its last writes, only
   * its heir knows which of them count. So any other region refuses, and names the heir.
   *
   * <p>The heir ends the feed if all of this holds:
   *
   * <ul>
   *   <li>The token is from before the failover, so no earlier page has made this check.
   *   <li>The consumer may have read the failed region beyond the heir's frontier, and so may have
   *       changes that the heir lacks.
   *   <li>The token does not note that region as safe, which means that its loss takes away nothing
   *       that the consumer has read.
   *   <li>The table is no queue of notifications. A consumer that only listens for notifications
   *       may continue.
   * </ul>
   */
  private void requireNothingLost() throws RefusedException {
    SortedSet<Region> heirs = new TreeSet<>();
    SortedSet<Region> failed = new TreeSet<>();
    for (Home home : rows.homes()) {
      // `former` lost the rows at this home version. The move is forced if it is part of a failover
      // that has not ended. The freeze of that version follows the region's last writes.
      home.former()
          .forEach((former, version) -> {
            if (rows.homeVersions().isForced(former, version) && !hasFreeze(former, version)) {
              heirs.add(home.region());
              failed.add(former);
            }
          });
    }
    if (!heirs.isEmpty() && !heirs.contains(rows.region())) {
      throw Refusal.notCaughtUp(rows.region(), heirs.first(), 0).asException();
    }
    for (Region region : failed) {
      if (rows.homeVersions().isForced(region, query.token().homeVersion() + 1)
          && readUpTo(region).isAfter(frontier(region))
          && !query.token().safeOrigins().contains(originOf(region))
          && !NotificationRows.isQueue(rows.table())) {
        throw replica.isLeader()
            ? gone(
                "the failover of %s has lost its changes after %s, and %s"
                    .formatted(region, text(frontier(region)), READ_FURTHER))
            : UNSETTLED.asException(); // A follower's frontier may still rise.
      }
    }
  }

  /** Whether the refusal holds for all replicas, because a failover has lost changes. */
  static boolean isLoss(Refusal refusal) {
    return refusal.code() == RefusalCode.HISTORY_GONE && refusal.message().contains(READ_FURTHER);
  }

  /** Fills {@code writers} and {@code waitsAfter}. */
  private void findWriters() {
    Ownership ownership = new Ownership(rows.region(), rows.directory(), metadata);
    writers.add(rows.region()); // Its prepared transactions write even after the rows have left.
    for (Home home : rows.homes()) {
      Collection<Region> ofHome = gateway.replicaStaleness().writersOf(ownership, home);
      writers.addAll(ofHome);
      waitForEarlierVersions(home, ofHome);
    }
    if (query.scope().order() == FeedOrder.TRANSACTION) {
      waitAfter(
          gateway.moments().span(rows.moments(), replica).safe(),
          rows.directory().regions().keySet());
    }
  }

  /**
   * Holds back the changes of a home and of its former homes while earlier versions of the same
   * rows may still be on their way, so that each row's changes come in order.
   */
  private void waitForEarlierVersions(Home home, Collection<Region> writersOfHome) {
    Set<Region> homes = Sets.union(Set.of(home.region()), home.former().keySet());
    for (Region writer : writersOfHome) {
      if (!writer.equals(home.region())) {
        // A former home may still have versions on their way, with any time after its frontier. The
        // later changes of all homes may be based on these versions.
        waitAfter(frontier(writer), homes);
      }
      // The consumer has read this writer further than this replica has, so it may have got an
      // heir's version in another region. Only when that version arrives here does the replica know
      // which versions of the failed home came too late. Until then, hold back all changes of the
      // other homes.
      if (readUpTo(writer).isAfter(frontier(writer).max(query.token().since()))) {
        waitAfter(HlcTimestamp.MIN, Sets.difference(homes, Set.of(writer)));
      }
    }
    // The rows may have returned to their home, as in a move from A to B and back to A. A's earlier
    // versions then come before B's. They have all arrived once A's freeze for each move has. Until
    // then, the former homes wait at A's frontier. If A is this region, its versions are here
    // already.
    if (!home.region().equals(rows.region())
        && home.former().values().stream()
            .anyMatch(version -> !hasFreeze(home.region(), version))) {
      waitAfter(frontier(home.region()), home.former().keySet());
    }
  }

  /** An upper bound for the times of this region's changes that the consumer has read. */
  private HlcTimestamp readUpTo(Region region) {
    return position(region).time().min(query.token().lastChange());
  }

  /**
   * Whether this replica has got the freeze of this home version from all partitions of a region,
   * and with it all changes that the region made before.
   */
  private boolean hasFreeze(Region region, int version) {
    return OriginFrontier.receivedFreeze(metadata.parts(), originOf(region)) >= version;
  }

  private void waitAfter(HlcTimestamp time, Set<Region> regions) {
    regions.forEach(region -> waitsAfter.merge(region, time, HlcTimestamp::min));
  }

  /**
   * Adds the next changes of a region, as the table in the class comment says. The search ends at
   * {@code last}. If it finds everything up to there, the part covers the region up to {@code
   * bound}, which may be later.
   *
   * <p>For a writer, both times end at its frontier. Any other region adds no changes, so only
   * {@code waitsAfter} limits its {@code bound}. Unless that region is failed over, its {@code
   * last} is at most the greatest frontier of its partitions, because no change that has arrived is
   * later.
   *
   * <p>The reach also has a frontier, up to which the token may advance without a change. The
   * frontier of a failed-over region stands still, so the least frontier of the writers takes its
   * place if that is later.
   */
  private Reach search(RegionEntry entry) throws RefusedException {
    Region region = entry.region();
    HlcTimestamp frontier = frontier(region);
    HlcTimestamp bound = waitsAfter.getOrDefault(region, HlcTimestamp.MAX);
    HlcTimestamp last = bound;
    if (writers.contains(region)) {
      bound = bound.min(frontier);
      last = bound;
    } else if (rows.homeVersions().isFailedOver(region)) {
      frontier =
          frontier.max(
              writers.stream().map(this::frontier).reduce(HlcTimestamp.MAX, HlcTimestamp::min));
    } else {
      last = bound.min(OriginFrontier.greatest(metadata, entry.origin()));
    }
    // Changes after lastShown belong to a patch that is not published yet.
    last = last.min(rows.patches().lastShown());
    FeedPosition after = position(region);
    if (!FeedPosition.endOf(last).isAfter(after)) {
      return new Reach(FeedPosition.endOf(bound), frontier, after);
    }
    ChangeSearch.Found found =
        find(
            entry.origin(),
            after,
            last,
            frontier,
            region.equals(rows.region()) || rows.mayBeWrittenBy(region));
    boolean hasMore = FeedPosition.endOf(last).isAfter(found.run().upTo());
    return new Reach(
        hasMore ? found.run().upTo() : FeedPosition.endOf(bound), frontier, found.seen());
  }

  /**
   * Adds the changes that a {@link ChangeSearch} finds.
   *
   * @param skipsUpTo up to this time the search may end early, even if it has seen no change
   * @param needsHistory whether to refuse if the table's history begins later than {@code after}
   */
  private ChangeSearch.Found find(
      Origin origin,
      FeedPosition after,
      HlcTimestamp last,
      HlcTimestamp skipsUpTo,
      boolean needsHistory)
      throws RefusedException {
    PartitionIdentity own = metadata.identity().orElseThrow();
    var search =
        new ChangeSearch.Query(
            rows.table().id(),
            origin,
            query.scope().order(),
            after,
            last,
            rows.patches().since(query.token()),
            skipsUpTo,
            key -> own.contains(key) && rows.contains(key),
            query.limit());
    FeedPosition needed = needsHistory ? after : FeedPosition.END;
    requireHistory(needed);
    ChangeSearch.Found found = replica.store().history().findChanges(search).orThrow();
    requireHistory(needed); // The floor may have risen meanwhile.
    changes.addAll(found.run().changes());
    return found;
  }

  /**
   * The time up to which the replica has all changes of a region. The order by region compares
   * stamps, and uses closed timestamps. The order by transaction compares commit times, and uses
   * resolved timestamps.
   *
   * <p>A region that has restarted may bring earlier changes back, so its frontier is held back
   * until its peers have confirmed its disks.
   */
  private HlcTimestamp frontier(Origin origin) {
    boolean isByStamp = query.scope().order() == FeedOrder.REGION;
    if (origin.equals(rows.origin())) {
      HlcTimestamp own = isByStamp ? metadata.time().closed() : metadata.time().resolved();
      return replica.mayLackOwnWrites() ? HlcTimestamp.MIN : own;
    }
    return OriginFrontier.unverifiedAfter(metadata.parts().cursors(), origin)
        .min(
            isByStamp
                ? OriginFrontier.of(metadata, origin).frontier()
                : OriginFrontier.resolved(metadata, origin));
  }

  private HlcTimestamp frontier(Region region) {
    return frontier(originOf(region));
  }

  /** Refuses if the table's history no longer, or not yet, reaches back to this position. */
  private void requireHistory(FeedPosition after) throws RefusedException {
    boolean isCopying = replica.store().history().isCopying(rows.table().id());
    // Replicas keep history past its window while a region is away. Listeners for notifications may
    // read that part too.
    HlcTimestamp floor =
        NotificationRows.isQueue(rows.table())
            ? replica.store().history().floor(rows.table().id())
            : gateway.moments().floor(rows.table(), replica);
    if (floor.isAfter(after.wholeUpTo())) {
      throw isCopying
          ? RowHistory.COPYING.asException()
          : gone(
              "the history of %s in %s begins at %s, after the feed's position"
                  .formatted(rows.table().label(), rows.region(), text(floor)));
    }
  }

  private FeedPosition position(Region region) {
    return query
        .token()
        .positions()
        .getOrDefault(originOf(region), FeedPosition.endOf(query.token().since()));
  }

  private Origin originOf(Region region) {
    return rows.directory().region(region).orElseThrow().origin();
  }

  static RefusedException gone(String cause) {
    return Refusal.of(
            RefusalCode.HISTORY_GONE,
            cause + "; scan the table with consistency snapshot, and watch from that moment")
        .asException();
  }

  private static Instant text(HlcTimestamp time) {
    return Instant.ofEpochMilli(time.millis());
  }
}
