package dev.isochrone.zone.read;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowRouter;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves reads from a local replica if it is fresh enough for the requested staleness or session.
 * Freshness is derived from closed timestamps and from <b>idle notices</b>, in which a leader says
 * that its partition has had no writes up to some time. A replica counts these only once it has
 * applied all earlier changes, so it may be fresher than they show, but never staler. Thread-safe;
 * never blocks.
 */
final class FollowerReads {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Region region;

  private final LocalReplicas replicas;
  private final ReplicaStaleness replicaStaleness;

  FollowerReads(RowRouter router, LocalReplicas replicas, ReplicaStaleness replicaStaleness) {
    this.region = router.localRegion();

    this.replicas = replicas;
    this.replicaStaleness = replicaStaleness;
  }

  /** Reads the row from a replica and reports the staleness in the answer's header. */
  interface Reader {
    Outcome<ReadAnswer> read(PartitionReplica replica);
  }

  /** Reads from the local replica. Empty if there is none, or it is not fresh enough. */
  Optional<Outcome<ReadAnswer>> tryRead(LocatedRow row, ReadRequest request, Reader reader) {
    ReadLevel level = request.levelFor(row.table());
    Optional<PartitionReplica> replica = replicas.findReadable(row.partition().id());
    // The local replica can't serve in these cases, in the order of the tests:
    //   - This node has no readable replica of the partition.
    //   - The row's residency does not allow it in this region.
    //   - The table limits its copies, and has none in this region.
    //   - This region has joined the cluster later than a region that writes the row, and has not
    //     received the first copy of all that region's rows yet.
    //   - A load has published the table without waiting for this region, and the replica may
    //     still lack its rows.
    //   - The read belongs to a session, and the replica lacks what that session has seen.
    if (replica.isEmpty()
        || !row.mayBeIn(region)
        || row.isNotCopiedTo(region)
        || !replicaStaleness.hasCopy(
            replicaStaleness.writersOf(row.table(), row.home()), replica.get())
        || replicaStaleness.lacksLoad(row.table(), row.home(), replica.get())
        || !hasSeen(row, request, level, replica.get())) {
      return Optional.empty();
    }
    // The staleness is checked as the answer reports it: a value computed before the read would be
    // outdated.
    return Optional.of(reader.read(replica.get())).filter(outcome -> isFreshEnough(outcome, level));
  }

  /** The refusal of a read for which no replica is known to be fresh enough. */
  Refusal notCaughtUp(LocatedRow row) {
    return row.isHomed()
        ? Refusal.notCaughtUp(region, row.home().region(), row.home().epoch())
        : Refusal.later(
            RefusalCode.STALE,
            "the copy in "
                + region
                + " is staler than requested; every region writes "
                + row.table().label()
                + ", so no other copy is known to be fresher; retry later",
            RETRY_DELAY);
  }

  private boolean hasSeen(
      LocatedRow row, ReadRequest request, ReadLevel level, PartitionReplica replica) {
    return level.consistency() != Consistency.SESSION
        || replicaStaleness.isCaughtUp(
            row,
            replica,
            request.header().sessionToken().orElseThrow()); // Checked by validateSession.
  }

  /**
   * Whether the result of a read may be returned. That holds for a level without a bound of
   * staleness, and for any refusal. Otherwise the answer must state a staleness within the bound.
   */
  private static boolean isFreshEnough(Outcome<ReadAnswer> outcome, ReadLevel level) {
    return level.stalenessMax().isEmpty()
        || outcome.fold(
            answer -> answer.header().staleness().filter(level::allows).isPresent(),
            refusal -> true);
  }
}
