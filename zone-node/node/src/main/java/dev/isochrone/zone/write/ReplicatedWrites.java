package dev.isochrone.zone.write;

import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Succession;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.budget.Allowance;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocatedRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes rows on the local leader and waits until as many regions have applied them as the write
 * concern requires. Thread-safe; never blocks.
 */
public final class ReplicatedWrites {

  private final Region region;
  private final Supplier<Directory> directory;

  private final IntSupplier formatLevel;
  private final LockQueue locks;

  /**
   * The memory of unanswered writes with the concern {@code home}, which wait only for the local
   * log.
   */
  private final Allowance queued;

  /**
   * The memory of writes that wait for other regions. It is separate from {@code queued}, so that a
   * region that is away does not hold up writes that don't need it.
   */
  private final Allowance waiting;

  /**
   * Creates the writer of a node.
   *
   * @param bytesMax the limit for unanswered writes with the concern {@code home}, and a second one
   *     of the same size for all other writes
   */
  ReplicatedWrites(
      Region region,
      Supplier<Directory> directory,
      IntSupplier formatLevel,
      LockQueue locks,
      long bytesMax) {
    this.region = region;
    this.directory = directory;
    this.formatLevel = formatLevel;
    this.locks = locks;
    this.queued = new Allowance(bytesMax, "too many writes wait for the logs of this node");
    this.waiting = new Allowance(bytesMax, "too many writes wait for other regions");
  }

  /**
   * Writes rows. A concern that can never be met is refused before anything is written. If too few
   * regions have applied the write in time, it is refused with {@code TOO_FEW_REGIONS}.
   *
   * @param row one of the rows
   */
  public CompletableFuture<Outcome<Version>> write(
      PartitionReplica replica,
      LocatedRow row,
      WriteConcern concern,
      RowCommand.Write write,
      TimeLimit deadline) {
    if (concern.equals(WriteConcern.HOME)) {
      return queued.run(bytesOf(write), () -> inTurn(replica, row, write, deadline));
    }
    Optional<Refusal> neverMet = checkConcern(directory.get(), row.table(), region, concern);
    if (neverMet.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(neverMet.get()));
    }
    TimeLimit answerBy = Answers.timeToAnswer(deadline);
    return waiting.run(
        bytesOf(write),
        () ->
            inTurn(replica, row, write, deadline)
                .thenCompose(ifDone(version -> await(replica, row, concern, version, answerBy))));
  }

  /**
   * Writes to the local log. In a transactional table, the write first waits behind the
   * transactions that have locked its rows.
   */
  private CompletableFuture<Outcome<Version>> inTurn(
      PartitionReplica replica, LocatedRow row, RowCommand.Write write, TimeLimit deadline) {
    return row.table().attributes().isTransactional()
        ? locks.inTurn(write.mutations(), () -> replica.write(write, deadline))
        : replica.write(write, deadline);
  }

  /** Refuses a concern of more regions than hold the rows that this region writes. */
  public static Optional<Refusal> checkConcern(
      Directory directory, TableSpec table, Region writer, WriteConcern concern) {
    List<RegionEntry> peers = peersWith(directory, table, writer);
    return concern.regionsOf(peers.size() + 1) <= peers.size() + 1
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "write concern %s: the rows of %s are only in %s"
                    .formatted(concern, table.label(), names(writer, peers))));
  }

  /**
   * Waits until a version that the replica has applied meets the concern. It takes four steps, and
   * stops at the first refusal: it waits for enough of the row's other holders, for the standbys,
   * and for the next holders if the holders are changing. Then it checks that this region was not
   * failed over. This region has the write already, so it counts as one of the concern's regions.
   */
  public CompletableFuture<Outcome<Version>> await(
      PartitionReplica replica,
      LocatedRow row,
      WriteConcern concern,
      Version version,
      TimeLimit answerBy) {
    List<RegionEntry> peers =
        peersWith(directory.get(), row.table(), region).stream()
            .filter(peer -> isAwaited(peer.region(), replica, row, concern))
            .toList();
    return awaitPeers(
            replica, row, peers, concern.regionsOf(peers.size() + 1) - 1, version, answerBy)
        .thenCompose(ifDone(any -> awaitStandbys(replica, row, concern, version, answerBy)))
        .thenCompose(
            ifDone(any -> awaitNextHolders(replica, row, concern, peers, version, answerBy)))
        .thenCompose(ifDone(any -> checkNotFailedOver(row, version)));
  }

  /**
   * Whether a peer counts for a concern. Only the concern {@code all} leaves peers out: those that
   * are failed over, and don't {@linkplain HomeVersions#counts count} again yet. A region that
   * returns counts again shortly before its failover ends.
   *
   * <p>For rows, peers are left out only with the format feature {@code RETURNING_REGIONS}. For the
   * entries of an index, they are left out at every format level: publishing the index raises the
   * home version, and those regions must reach that version first. Entries also leave out the
   * regions that DDL does not wait for, because this region has barred them from inheriting its
   * rows.
   */
  private boolean isAwaited(
      Region peer, PartitionReplica replica, LocatedRow row, WriteConcern concern) {
    HomeVersions versions = directory.get().overrides().versions();
    if (!concern.equals(WriteConcern.ALL)) {
      return true;
    } else if (row.table().attributes().links().kind() == Links.Kind.INDEX) {
      return versions.counts(peer) && !versions.standbysOf(region).skips(peer);
    } else if (versions.counts(peer)) {
      return true;
    }
    // The peer does not count by this node's directory. Wait for it after all below the format
    // level of RETURNING_REGIONS. Also wait if the log has frozen a later home version than the
    // directory has: by that version, the peer may count again.
    return !FormatFeature.RETURNING_REGIONS.isOn(formatLevel.getAsInt())
        || replica.metadata().parts().freeze().homeVersion() > versions.current();
  }

  /**
   * Waits for this region's standbys, if the concern promises that the write survives a failover. A
   * failover undoes the writes of all transactional tables after one moment, the cut, and any heir
   * that is behind makes the cut earlier. So a write also waits for standbys that have no copy of
   * its row.
   */
  private CompletableFuture<Outcome<Version>> awaitStandbys(
      PartitionReplica replica,
      LocatedRow row,
      WriteConcern concern,
      Version version,
      TimeLimit answerBy) {
    boolean mustSurvive =
        List.of(WriteConcern.ALL, WriteConcern.EVERY_COPY, WriteConcern.STANDBYS).contains(concern);
    if (!mustSurvive || !row.table().attributes().isTransactional()) {
      return CompletableFuture.completedFuture(Outcome.done(version));
    }
    List<RegionEntry> standbys = new Standbys(directory.get()).awaitedBy(region);
    return awaitPeers(replica, row, standbys, standbys.size(), version, answerBy);
  }

  /**
   * Turns a success into an unknown outcome if this region has been failed over. Its heir also
   * acknowledges late writes, but only puts them into the conflict log. So an acknowledgement does
   * not prove that the row has changed.
   */
  private CompletableFuture<Outcome<Version>> checkNotFailedOver(LocatedRow row, Version version) {
    HomeVersions versions = directory.get().overrides().versions();
    // The wait can have lasted until the end of the failover, when isFailedOver is false again. So
    // a cut of this region counts too, if its failover (`since`, a home version) came after the row
    // was routed.
    boolean isFailedOver =
        versions.isFailedOver(region)
            || versions.cuts().stream()
                .anyMatch(cut -> cut.region().equals(region) && cut.since() > row.homeVersion());
    return CompletableFuture.completedFuture(
        row.isHomed() && isFailedOver
            ? Outcome.refused(
                Refusal.of(
                    RefusalCode.OUTCOME_UNKNOWN,
                    "this region was failed over; the write is in the row or in the conflict log"))
            : Outcome.done(version));
  }

  private static Function<Outcome<Version>, CompletableFuture<Outcome<Version>>> ifDone(
      Function<Version, CompletableFuture<Outcome<Version>>> next) {
    return outcome -> outcome.fold(next, refusal -> CompletableFuture.completedFuture(outcome));
  }

  /**
   * If a departure or relocation brings new holders, waits until the concern is also met among the
   * holders after that change, as in Raft's joint consensus. The change can end at any time, and
   * reads then ask the new holders. This region counts as one of them only if it stays a holder.
   *
   * @param peers the other holders when the write began
   */
  private CompletableFuture<Outcome<Version>> awaitNextHolders(
      PartitionReplica replica,
      LocatedRow row,
      WriteConcern concern,
      List<RegionEntry> peers,
      Version version,
      TimeLimit answerBy) {
    Directory current = directory.get();
    Set<Region> holders = nextHolders(current, row);
    List<RegionEntry> next =
        holders.stream()
            .filter(holder -> !holder.equals(region) && isAwaited(holder, replica, row, concern))
            .flatMap(holder -> current.region(holder).stream())
            .toList();
    int own = holders.contains(region) ? 1 : 0;
    int required = Math.min(concern.regionsOf(next.size() + own) - own, next.size());
    return next.isEmpty() || next.equals(peers)
        ? CompletableFuture.completedFuture(Outcome.done(version))
        : awaitPeers(replica, row, next, required, version, answerBy);
  }

  /**
   * The holders of a row after the change that is under way; empty without one. The first of these
   * cases that applies decides:
   *
   * <ul>
   *   <li>A relocation still copies the rows, and no departure is pending, which would make it give
   *       up. The result is the holders in the new placement.
   *   <li>The table's rule has changed since the row was routed, so a relocation has switched to
   *       its new placement. The result is the holders by the new rule, or all homes of the table
   *       if that rule gives the row no home.
   *   <li>A region departs or has departed, and the table has copies in only some regions, so other
   *       regions may get its copies. The result is this region, and the regions that hold its rows
   *       after the departures.
   * </ul>
   */
  private Set<Region> nextHolders(Directory current, LocatedRow row) {
    Optional<TableSpec> relocated =
        current
            .table(row.table().id())
            .filter(table -> table.versions().rule() != row.table().versions().rule());
    Optional<Relocation> copying =
        current.relocation(row.table()).filter(open -> open.stage() == Relocation.Stage.COPY);
    if (copying.isPresent() && current.departures().stream().noneMatch(Departure::isPending)) {
      return current.otherHolders(row.table(), row.place().key());
    } else if (relocated.isPresent()) { // The switch may have come while the write waited.
      return Succession.home(current, relocated.get(), row.place().key())
          .map(home -> current.holders(relocated.get(), home))
          .orElseGet(() -> current.homes(relocated.get()));
    } else if (row.table().placement().copies().isAll() || current.departures().isEmpty()) {
      return Set.of();
    }
    return Sets.union(
        Set.of(region), new TreeSet<>(CopyPlan.stayingRecipients(current, row.table(), region)));
  }

  /**
   * Waits until enough peers have everything that the outbox contains now. That includes the write,
   * also if it was repeated and its first attempt was applied earlier. In a transactional table,
   * the peers must also have received a resolved timestamp that covers the write, or a failover
   * could revert it.
   */
  private CompletableFuture<Outcome<Version>> awaitPeers(
      PartitionReplica replica,
      LocatedRow row,
      List<RegionEntry> peers,
      int required,
      Version version,
      TimeLimit answerBy) {
    PeerQuorum quorum =
        new PeerQuorum(
            peers.stream().map(RegionEntry::origin).toList(),
            required,
            replica.metadata().outbox().last(),
            row.table().attributes().isTransactional() ? version.stamp().at() : HlcTimestamp.MIN);
    return replica
        .awaitPeers(quorum, answerBy)
        .thenApply(reached -> {
          if (reached.size() >= required) {
            return Outcome.done(version);
          }
          return Outcome.refused(
              replica.isLeader()
                  ? Refusal.of(RefusalCode.TOO_FEW_REGIONS, tooFew(peers, reached))
                  : Refusal.of(
                      RefusalCode.OUTCOME_UNKNOWN,
                      "the write happened, but another node took over the partition before"
                          + " enough regions had it"));
        });
  }

  /** The other regions that hold the rows that this one writes. */
  private static List<RegionEntry> peersWith(Directory directory, TableSpec table, Region writer) {
    return directory.regions().values().stream()
        .filter(peer -> !peer.region().equals(writer))
        .filter(peer -> directory.holds(table, writer, peer.region()))
        .toList();
  }

  private String tooFew(List<RegionEntry> peers, List<Origin> reached) {
    List<RegionEntry> with = peers.stream().filter(it -> reached.contains(it.origin())).toList();
    List<RegionEntry> without = peers.stream().filter(it -> !with.contains(it)).toList();
    return "the write happened; it is in "
        + names(region, with)
        + " and will reach "
        + names(without)
        + " later";
  }

  private static String names(Region first, List<RegionEntry> others) {
    return others.isEmpty() ? first.name() : first + ", " + names(others);
  }

  private static String names(List<RegionEntry> regions) {
    return regions.stream().map(it -> it.region().name()).collect(Collectors.joining(", "));
  }

  private static long bytesOf(RowCommand.Write write) {
    long bytes = 0;
    for (Mutation mutation : write.mutations()) {
      bytes += Allowance.ROW_BYTES + mutation.key().bytes().length();
      bytes += mutation.document().map(document -> (long) document.length()).orElse(0L);
    }
    return bytes;
  }
}
