package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The regions in which a transaction has read, each with the time of the newest version that it has
 * read there. A failover must never keep the transaction's writes while it reverts what the
 * transaction has read. Not thread-safe.
 *
 * <p>A failover reverts the failed region's versions after its cut, and the cut depends on what the
 * region's standbys have received. So a read is safe once these standbys have its versions. The
 * commit ensures that as follows, where a participant is a region in which the commit has
 * participants:
 *
 * <pre>
 *   it has read in a region that   the commit
 *   is its only participant        takes a later time, so a cut that keeps it keeps its reads
 *   is one of its participants     lets the prepares there wait for that region's standbys
 *   takes no part                  asks for that wait first; only READ COMMITTED has such regions
 *   has been failed over since     fails, unless the cut has kept what it has read
 * </pre>
 *
 * <p>For example, a transaction copies a new payment in us-east into a shipment in eu-west. It
 * commits once the standby of us-east has the payment. A commit that waives the standbys, to be
 * faster, skips all this.
 */
final class ReadSources {
  private final Calls calls;
  private final RoundTrips trips;
  private final ConcurrentMap<Origin, HlcTimestamp> promised;

  /** The home version before the transaction's first read. Only later cuts can revert its reads. */
  private int homeVersion;

  /** By region, the time of the latest change on which the reads there depend. */
  private final SortedMap<Origin, HlcTimestamp> times = new TreeMap<>();

  /**
   * Begins without reads.
   *
   * @param promised the latest time that each region's standbys have confirmed to this node. All
   *     transactions share it, so old rows seldom cost a call
   */
  ReadSources(Calls calls, RoundTrips trips, ConcurrentMap<Origin, HlcTimestamp> promised) {
    this.calls = calls;
    this.trips = trips;
    this.promised = promised;
    this.homeVersion = calls.routes().homeVersion();
  }

  /** Adds a read that may have preceded the transaction's begin. */
  void add(Origin region, HlcTimestamp since, int homeVersionThen) {
    homeVersion = Math.min(homeVersion, homeVersionThen);
    add(region, since);
  }

  void add(Origin region, HlcTimestamp since) {
    if (since.isAfter(HlcTimestamp.MIN)) {
      times.merge(region, since, HlcTimestamp::max);
    }
  }

  /**
   * Waits until no cut can revert what the transaction has read outside the regions of its
   * participants. It first refuses the commit if a failover since the first read has reverted a
   * read in any region, or has yet to decide its cut.
   *
   * <p>A read needs no wait here in three cases. Its region is a participant, which the commit
   * covers in other ways. Or its region is failed over, so that the cut is known, and has kept the
   * rows. Or the region's standbys have already confirmed that time to this node.
   */
  Step<?> awaitSafe(Routes routes, Set<Origin> participants, TimeLimit deadline)
      throws RefusedException {
    SortedMap<Origin, HlcTimestamp> unsafe = new TreeMap<>();
    for (Map.Entry<Origin, HlcTimestamp> read : times.entrySet()) {
      Origin region = read.getKey();
      for (Cut cut : routes.cutsAfter(region, homeVersion)) {
        requireKept(cut, read.getValue());
      }
      if (!participants.contains(region)
          && !routes.isFailedOver(region) // Its cut is known, and has kept the rows.
          && read.getValue().isAfter(promised.getOrDefault(region, HlcTimestamp.MIN))) {
        unsafe.put(region, read.getValue());
      }
    }
    return awaitStandbys(routes, unsafe, deadline);
  }

  /**
   * Refuses a read that the cut has reverted, or may revert. A cut at MAX keeps whatever the heirs
   * happen to have, so it proves nothing about the read.
   */
  private static void requireKept(Cut cut, HlcTimestamp read) throws RefusedException {
    HlcTimestamp at = cut.at().orElseThrow(HomeRefusals.REVERTING::asException);
    if (read.isAfter(at) || at.equals(HlcTimestamp.MAX)) {
      throw Refusals.REVERTED.asException();
    }
  }

  /** Waits until the standbys of each region have its versions up to a time. */
  Step<?> awaitStandbys(Routes routes, Map<Origin, HlcTimestamp> upTo, TimeLimit deadline) {
    if (upTo.isEmpty()) {
      return Step.OK;
    }
    TimeLimit limit = calls.attempt(deadline);
    return trips.together(
        upTo.entrySet().stream()
            .map(each -> awaitStandbys(routes, each.getKey(), each.getValue(), limit)));
  }

  private Step<Step.Ok> awaitStandbys(
      Routes routes, Origin region, HlcTimestamp upTo, TimeLimit limit) {
    Optional<OriginPartition> partition = routes.anyPartition(region);
    if (partition.isEmpty()) {
      return Step.OK; // A region that leaves hands over all its rows.
    }
    Call await = new Call.AwaitStandbys(upTo);
    return calls
        .repeat(
            Refusals::isTransientUnlessAway, limit, () -> trips.send(partition.get(), await, limit))
        .handle(
            any -> {
              promised.merge(region, upTo, HlcTimestamp::max);
              return Step.OK;
            },
            refusal -> Step.refused(explain(routes, region, refusal)));
  }

  private static Refusal explain(Routes routes, Origin region, Refusal cause) {
    String need =
        "the commit needs the standby of %s to have the rows that it has read there"
            .formatted(routes.directory().regionName(region).orElseThrow());
    return AwayRefusals.isAway(cause)
        ? AwayRefusals.naming(need, cause)
        : Refusals.gaveUp(need + ": " + cause.message());
  }
}
