package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the calls of one fragment, a part of a query's plan that runs at the partitions. The calls
 * read at the snapshot of a view, and this class notes what they have read, so that the commit can
 * validate it. Fragments and their outputs are only bytes here. Not thread-safe.
 */
public final class FragmentCalls {
  private final Transaction transaction;
  private final Transaction.View view;
  private final Reads reads;
  private final RoundTrips trips;
  private final Call.FragmentId id;

  FragmentCalls(
      Transaction transaction, Transaction.View view, RoundTrips trips, Call.FragmentId id) {
    this.transaction = transaction;
    this.view = view;
    this.reads = view.statements.reads();
    this.trips = trips;
    this.id = id;
  }

  public Call.FragmentId id() {
    return id;
  }

  public Calls calls() {
    return view.statements.calls();
  }

  /** The present state of a table that a plan reads. Refused if the table is gone. */
  public TableSpec current(TableSpec planned) throws RefusedException {
    return view.statements.current(planned);
  }

  /** Refuses a range whose rows must not pass through this region. */
  public void requireResident(TableSpec table, List<RegionEntry> homes) throws RefusedException {
    view.statements.requireResident(table, homes);
  }

  /** The region of this node. */
  public Region region() {
    return view.statements.gateway().localRegion();
  }

  /** Runs work that uses the methods below as one statement of the transaction. */
  public <T> CompletableFuture<Outcome<T>> statement(Step.Start<T> work) {
    return transaction.readRanges(view, work);
  }

  public boolean isWorthRepeating(Refusal refusal) {
    return reads.isWorthRepeating(refusal);
  }

  /**
   * The time at which to read these partitions. If there are several, it first asks their leaders
   * for their times, so that no answer lies above the returned time.
   */
  public Step<HlcTimestamp> survey(Set<OriginPartition> partitions, TimeLimit deadline) {
    return reads.survey(partitions, deadline);
  }

  /**
   * Runs the fragment over some <b>pieces</b>, which are ranges of rows that it has yet to read.
   * All pieces are in one region, and the call goes to the leader of the first. In this region,
   * that node returns after one round, which is a page of several pieces. In another region, it
   * runs rounds until their output is large, or seconds have passed.
   *
   * @param job what all calls of the fragment share
   * @param fragment can be empty if the node has kept it from an earlier call
   */
  public Step<Reply> send(
      Origin region,
      Call.Job job,
      Optional<Bytes> fragment,
      List<Piece> pieces,
      HlcTimestamp at,
      TimeLimit deadline) {
    OriginPartition first = new OriginPartition(region, pieces.get(0).partition());
    Call.Compute.Scope scope =
        calls().isLocal(region) ? Call.Compute.Scope.ROUND : Call.Compute.Scope.ROUNDS;
    // A digest is a hash of the rows that were read, with which the commit can validate the ranges.
    // The call asks for none if it reads copies, if it looks up rows in other (colocated) tables,
    // or if the transaction has read more rows than it remembers, so that it can only read anyway.
    boolean needsDigests =
        !job.readsCopies()
            && job.colocated().isEmpty()
            && reads.count() <= TransactionLimits.ROWS_MAX;
    // At the home, the moment says whether the time is known to cover all acknowledged writes. If
    // not, the leader confirms that it leads, and may read at a later time. Copies are read at
    // exactly this time on any replica, so their moment claims to cover the partition.
    Call.Moment moment =
        job.readsCopies()
            ? new Call.Moment(at, Call.Moment.Covers.PARTITION)
            : reads.moment(first, at);
    Call call = new Call.Compute(job, fragment, pieces, moment, needsDigests, scope);
    return trips.send(first, call, deadline);
  }

  /**
   * Whether the view's snapshot has advanced beyond the time of a reply, which is then worthless.
   * That happens when another read finds a newer version.
   */
  public boolean isOutdated(Reply.Computed reply) {
    return reads.snapshot().isAfter(reply.at());
  }

  /** Adds the rows that a reply covers to the reads of the view. */
  public Step<?> remember(
      Origin region, HomesVersion homes, Reply.Computed reply, TimeLimit deadline) {
    return reads.remember(region, homes, reply, deadline);
  }
}
