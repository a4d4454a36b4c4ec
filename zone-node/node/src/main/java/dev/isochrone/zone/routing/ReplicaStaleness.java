package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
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
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.idle.IdleNotice;
import dev.isochrone.zone.idle.IdlePeriods;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Computes how stale this node's replicas may be, and whether they have all that a session has
 * seen.
 *
 * <p>The <b>writers</b> of a row are the regions whose writes a replica may still lack: usually
 * just the row's home, but also former homes during a move, and all holders of a multi-master
 * table. The replica has each writer's changes up to some time, and the oldest of these times gives
 * the staleness. For example, if the replica has the writes of the home eu-west up to 300 ms ago,
 * the staleness is 300 ms.
 *
 * <p>Thread-safe; never blocks.
 */
public final class ReplicaStaleness {
  private static final Optional<Duration> FRESH = Optional.of(Duration.ZERO);

  private final Region localRegion;
  private final HomeFence fence;
  private final Supplier<Directory> directory;
  private final HybridClock clock;
  private final IdlePeriods idlePeriods = new IdlePeriods();

  public ReplicaStaleness(LocalNode localNode, Supplier<Directory> directory, HybridClock clock) {
    this.localRegion = localNode.region().region();
    this.fence = localNode.fence();
    this.directory = directory;
    this.clock = clock;
  }

  /**
   * Records an <b>idle notice</b>: a leader's statement that some partitions have had no writes
   * between their last change and a later time. A replica that has that last change may count its
   * staleness from the later time.
   *
   * <p>Ignores notices of unknown regions, of senders whose clock is too far ahead, and of regions
   * that are leaving the cluster, because other regions take over their rows.
   */
  public void onIdleNotice(IdleNotice notice) {
    Directory current = directory.get();
    HlcTimestamp now = clock.now();
    if (current.origin(notice.origin()).isPresent()
        && current.departure(notice.origin()).isEmpty()
        && notice.until().millis() - now.millis() <= clock.offsetMax().toMillis()) {
      idlePeriods.add(notice, now);
    }
  }

  /**
   * The regions that may have written a row: its present and former homes, or for a multi-master
   * table every region that may hold its rows.
   */
  public Collection<Region> writersOf(TableSpec table, Home home) {
    if (!table.placement().locality().isHomed()) {
      return writersOf(table);
    }
    return home.former().isEmpty()
        ? List.of(home.region())
        : Stream.concat(Stream.of(home.region()), home.former().keySet().stream()).toList();
  }

  /**
   * The regions that write a multi-master table, before or after its relocation: those that may
   * hold it now, and during a relocation its other holders, as long as these still get changes.
   */
  public Collection<Region> writersOf(TableSpec table) {
    Directory current = directory.get();
    return current.regions().keySet().stream()
        .filter(region ->
            current.mayHold(table, region)
                || current
                    .relocation()
                    .filter(open -> open.isSending() && open.others(table.id()).contains(region))
                    .isPresent())
        .toList();
  }

  /** The regions of which a replica in this state may lack writes to the row. */
  public Collection<Region> writersOf(LocatedRow row, PartitionMetadata metadata) {
    return row.isHomed()
        ? writersOf(new Ownership(localRegion, row.directory(), metadata), row.home())
        : writersOf(row.table());
  }

  /**
   * The regions of which a replica may lack writes to the rows of a home. That is all regions if
   * this node is without its region lease, because it may have missed a failover to any of them.
   */
  public Collection<Region> writersOf(Ownership ownership, Home home) {
    Directory located = ownership.directory();
    boolean isFenced = fence.check(located.overrides().versions().current()).isPresent();
    return isFenced ? located.regions().keySet() : ownership.writers(home);
  }

  /**
   * The maximum staleness of a replica for a row; empty if nothing has arrived from one of the
   * row's writers yet. The writers and their frontiers must come from the same state of the
   * replica. A later frontier may have passed a freeze, and then says nothing about rows that this
   * freeze has moved to another region.
   *
   * @param confirmed the replica is the leader, has confirmed that it still leads, and may serve
   *     the row if this is its home
   */
  public Optional<Duration> staleness(LocatedRow row, PartitionReplica replica, boolean confirmed) {
    if (confirmed && row.isHomed() && row.home().region().equals(localRegion)) {
      return FRESH;
    }
    PartitionMetadata metadata = replica.metadata();
    return staleness(writersOf(row, metadata), metadata, confirmed);
  }

  /**
   * The maximum staleness of a replica in this state for the writes of these regions. The partition
   * with the oldest closed timestamp or idle notice determines it. Empty if nothing has arrived
   * from one of them yet.
   *
   * @param confirmed the replica is the confirmed leader, so it has all writes of its own region
   */
  public Optional<Duration> staleness(
      Collection<Region> writers, PartitionMetadata metadata, boolean confirmed) {
    HlcTimestamp oldest = null;
    for (Region writer : writers) {
      if (!confirmed || !writer.equals(localRegion)) {
        HlcTimestamp upTo = freshUpTo(writer, metadata);
        oldest = oldest == null || upTo.compareTo(oldest) < 0 ? upTo : oldest;
      }
    }
    if (oldest == null) {
      return FRESH;
    }
    // The directory no longer names a removed region as a writer, but this replica may still lack
    // its last changes. MIN, below, means that nothing has arrived from some writer.
    for (Origin former : removedHomes(metadata)) {
      HlcTimestamp upTo = OriginFrontier.of(metadata, former).frontier();
      oldest = upTo.compareTo(oldest) < 0 ? upTo : oldest;
    }
    return oldest.equals(HlcTimestamp.MIN)
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.max(0, clock.now().millis() - oldest.millis())));
  }

  /**
   * Whether the replica has the first copy of the rows of these regions. A region that joins gets
   * all rows of the older regions, and has no frontier of such a region until that copy is
   * complete. Younger regions had no rows when this region began, so they don't count.
   */
  public boolean hasCopy(Collection<Region> writers, PartitionReplica replica) {
    Directory current = directory.get();
    Optional<Origin> own = current.region(localRegion).map(RegionEntry::origin);
    return writers.stream()
        .flatMap(writer -> current.region(writer).map(RegionEntry::origin).stream())
        .filter(origin -> own.isPresent() && origin.compareTo(own.get()) < 0)
        .noneMatch(origin -> replica.frontier(origin).frontier().equals(HlcTimestamp.MIN));
  }

  /**
   * Whether the replica may lack rows with which a load or rewrite has published a table. It would
   * then show only some of the rows, or none, instead of an earlier state.
   *
   * <p>That is possible only in a region for which the load did not wait. A load always waits for
   * the rows' home. It may skip a region with copies that is failed over, or is barred from
   * inheriting rows. In such a region, the replica has the rows once it has the changes of each
   * writer up to the time of the load.
   */
  public boolean lacksLoad(TableSpec table, Home home, PartitionReplica replica) {
    HomeVersions versions = directory.get().overrides().versions();
    // Every region that stores a multi-master table also writes it, so its loads wait for that
    // region unless it is failed over.
    boolean mayBeSkipped =
        table.placement().locality().isHomed()
            ? !home.region().equals(localRegion) && versions.mayHaveMissedFences(localRegion)
            : versions.isFailedOver(localRegion);
    if (!mayBeSkipped) {
      return false;
    }
    PartitionMetadata metadata = replica.metadata();
    return writersOf(table, home).stream()
        .filter(writer -> directory.get().region(writer).isPresent())
        .anyMatch(writer -> table.load().loadedAt().isAfter(completeUpTo(writer, metadata)));
  }

  /** Refuses a session read without a session token, and a token of another cluster. */
  public Optional<Refusal> validateSession(RequestHeader header, ReadLevel level) {
    if (level.consistency() == Consistency.SESSION && header.sessionToken().isEmpty()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "header.session_token: missing; consistency session needs the token of an earlier"
                  + " answer"));
    }
    return checkCluster(header);
  }

  /** Refuses a session token of another cluster. Allocates nothing if there is no token. */
  public Optional<Refusal> checkCluster(RequestHeader header) {
    return header.sessionToken().isEmpty()
        ? Optional.empty()
        : header.sessionToken().get().checkCluster(directory.get().cluster().id());
  }

  /**
   * Whether a follower is known to have everything that a session has seen of a row. The session's
   * token says, for each region, up to which time the session has seen that region's writes.
   */
  public boolean isCaughtUp(LocatedRow row, PartitionReplica replica, SessionToken token) {
    return isCaughtUp(
        row.directory(),
        metadata -> writersOf(row, metadata),
        replica,
        token,
        /* confirmed= */ false);
  }

  /**
   * Refuses a read on a confirmed leader if the session has seen a move of homes that this node
   * does not know yet, and the leader lacks writes that the session has seen. The session has seen
   * such a move if its token has a home epoch above the home version of this node's directory. The
   * row may then have another home already, in any region, and one of the missing writes could be a
   * write of this row there.
   */
  public Optional<Refusal> checkSession(
      LocatedRow row, RequestHeader header, PartitionReplica leader) {
    return header
        .sessionToken()
        .filter(token -> row.isHomed() && token.homeEpoch() > row.homeVersion())
        .filter(token ->
            !isCaughtUp(
                row.directory().regions().keySet(), leader, token.seen(), /* confirmed= */ true))
        .map(token -> HomeRefusals.ROUTED_BEFORE_FREEZE);
  }

  /**
   * Whether a replica is known to have everything that a session has seen of some rows.
   *
   * @param located the directory that named the rows' homes
   * @param writers the regions of which a replica in a state may lack writes to the rows
   * @param confirmed as for {@link #staleness}
   */
  public boolean isCaughtUp(
      Directory located,
      Function<PartitionMetadata, Collection<Region>> writers,
      PartitionReplica replica,
      SessionToken token,
      boolean confirmed) {
    Collection<Region> counted =
        token.homeEpoch() > located.overrides().versions().current()
            ? located.regions().keySet() // The rows may have moved anywhere.
            : writers.apply(replica.metadata());
    // Compute the writers again, because a freeze that has arrived meanwhile may have added some.
    return isCaughtUp(counted, replica, token.seen(), confirmed)
        && counted.containsAll(writers.apply(replica.metadata()));
  }

  /**
   * Whether the replica has each writer's changes up to the last time that the session has seen
   * from that writer. Removed regions count too, until the replica has applied their removal. A
   * confirmed leader has all writes of its own region.
   */
  private boolean isCaughtUp(
      Collection<Region> writers,
      PartitionReplica replica,
      CausalContext causalContext,
      boolean confirmed) {
    Directory current = directory.get();
    for (Origin former : removedHomes(replica.metadata())) {
      if (causalContext
          .upTo()
          .getOrDefault(former, HlcTimestamp.MIN)
          .isAfter(replica.frontier(former).frontier())) {
        return false;
      }
    }
    // Any region may already be the new home of a departing region's rows.
    boolean isMoving =
        writers.stream()
            .anyMatch(writer -> DepartingHomes.isDeparting(writer, current, Optional.of(replica)));
    for (Region writer : isMoving ? current.regions().keySet() : writers) {
      if (confirmed && writer.equals(localRegion)) {
        continue;
      }
      Optional<HlcTimestamp> last =
          current
              .region(writer)
              .flatMap(region -> Optional.ofNullable(causalContext.upTo().get(region.origin())));
      if (last.isPresent() && last.get().isAfter(completeUpTo(writer, replica.metadata()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * The removed regions whose last changes the replica may lack: the directory says that the
   * removal is complete, but the replica has not yet applied the log entry that says so.
   */
  public List<Origin> removedHomes(PartitionMetadata metadata) {
    List<Departure> departures = directory.get().departures();
    return departures.isEmpty()
        ? List.of()
        : departures.stream()
            .filter(departure -> !departure.isPending())
            .map(Departure::origin)
            .filter(origin -> !metadata.parts().departures().isRemoved(origin))
            .toList();
  }

  /**
   * The time before which the replica has all acknowledged writes of the region, counting idle
   * notices. A write that was under way at that time may get an earlier timestamp, so this serves
   * for the staleness, but not for sessions.
   */
  private HlcTimestamp freshUpTo(Region writer, PartitionMetadata metadata) {
    Optional<Origin> origin = directory.get().region(writer).map(RegionEntry::origin);
    if (origin.isEmpty() || metadata.parts().departures().contains(origin.get())) {
      return completeUpTo(writer, metadata);
    } else if (writer.equals(localRegion)) {
      HlcTimestamp closed = metadata.time().closed();
      return metadata.identity().map(own -> idlePeriods.extend(own.self(), closed)).orElse(closed);
    }
    return OriginFrontier.extended(metadata, origin.get(), idlePeriods::extend);
  }

  /** The timestamp up to which the replica has all writes of the region. */
  private HlcTimestamp completeUpTo(Region writer, PartitionMetadata metadata) {
    return writer.equals(localRegion)
        ? metadata.time().closed()
        : directory
            .get()
            .region(writer)
            .map(RegionEntry::origin)
            .map(origin -> OriginFrontier.of(metadata, origin))
            .orElse(Cursor.NONE)
            .frontier();
  }
}
