package dev.isochrone.zone.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Moments;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Gives a scan of the past its <b>moment</b>, the time as of which it reads, and tells whether a
 * replica can serve it. A replica can serve a <b>span</b> of moments, from the floor of its history
 * to its safe time. Resume tokens carry the moment to the next partition, stream and node.
 * Thread-safe; never blocks.
 */
record ScanMoments(ScanManager.Context context, ScanStaleness staleness) {

  /**
   * Gives a scan of the past a fixed moment: the one that its request or token has, or else that of
   * a new snapshot. The result has the level as-of. A scan of the present stays as it is.
   */
  Outcome<LocatedScan> fix(LocatedScan scan) {
    Optional<HlcTimestamp> known = scan.request().moment();
    if (!scan.level().isPast()) {
      return known.isEmpty()
          ? Outcome.done(scan)
          : Outcome.refused(
              Refusal.of(
                  RefusalCode.INVALID_REQUEST,
                  "resume_token: belongs to a scan of the past; continue with its consistency"));
    }
    Optional<Refusal> refusal = moments().check(scan.table(), known);
    return refusal.isPresent()
        ? Outcome.refused(refusal.get())
        : Outcome.done(scan.asOf(known.orElseGet(() -> snapshot(scan))));
  }

  /**
   * The latest moment that all local replicas of the rows can serve. Replicas on other nodes may
   * have to wait for it. A scan has a {@code home()} if it lies within one partition key, and so
   * reads one partition. Any other scan reads all partitions of this region that have slots.
   */
  private HlcTimestamp snapshot(LocatedScan scan) {
    Stream<Integer> partitions =
        scan.home().isPresent()
            ? Stream.of(scan.partition())
            : context.localNode().region().layout().entries().stream()
                .filter(partition -> !partition.slots().isEmpty())
                .map(PartitionEntry::id);
    return moments()
        .snapshot(
            partitions
                .flatMap(partition -> context.replicas().findReadable(partition).stream())
                .map(replica -> span(scan, replica))
                .reduce(Moments.Span::intersect)
                .orElse(Moments.Span.NONE));
  }

  /** Waits briefly until the replica can serve the scan's moment, if it has one. */
  CompletableFuture<Void> await(LocatedScan scan, PartitionReplica replica) {
    return scan.moment()
        .map(moment -> moments().await(moment, replica, () -> span(scan, replica)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Whether the scan has a moment for which the replica must wait. */
  boolean isAhead(LocatedScan scan, PartitionReplica replica) {
    return scan.moment().filter(moment -> moment.isAfter(span(scan, replica).safe())).isPresent();
  }

  /**
   * Refuses a moment that the replica can't serve. Each replica has its own history, so another one
   * may be able to serve it. The refusal therefore sends the caller to the rows' home, if they have
   * a single one in another region. Otherwise a follower sends the caller to its leader. Only a
   * leader that knows no better region gives its own reason.
   *
   * <p>A strong scan of the present can need history too. While a staged commit writes its patch,
   * the scan must not see that patch, and so reads the former versions of the patched rows. {@code
   * hiddenFrom} is present in that case, and the scan is refused if the replica's history begins
   * after the patch did.
   */
  Optional<Refusal> check(LocatedScan scan, PartitionReplica replica) {
    if (new Visibility(scan.table()).hiddenFrom(scan.level()).isPresent()) {
      return Moments.checkPatchHidden(scan.table(), replica);
    }
    return scan.moment()
        .flatMap(moment -> span(scan, replica).check(moment))
        .map(own -> staleness.redirectHome(scan).or(() -> toLeader(scan, replica)).orElse(own));
  }

  /** The time as of which a scan reads the store. Call it after {@link #check}. */
  ReadTime storedAt(LocatedScan scan) {
    return scan.moment()
        .map(moment -> new Visibility(staleness.rows(scan).table()).storedAt(moment))
        .or(() -> new Visibility(scan.table()).hiddenFrom(scan.level()))
        .orElse(ReadTime.NEWEST);
  }

  private Optional<Refusal> toLeader(LocatedScan scan, PartitionReplica replica) {
    return replica.isLeader()
        ? Optional.empty()
        : Optional.of(context.gateway().notLeader(scan.partition()));
  }

  private Moments.Span span(LocatedScan scan, PartitionReplica replica) {
    return moments().span(staleness.rows(scan), replica);
  }

  private Moments moments() {
    return context.gateway().moments();
  }
}
