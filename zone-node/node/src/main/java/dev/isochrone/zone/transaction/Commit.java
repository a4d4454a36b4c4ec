package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.write.ReplicatedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The commit of one transaction that has written or locked. Never blocks.
 *
 * <p>What fits into one partition's WRITE takes one entry. Everything else takes two phases:
 *
 * <pre>
 *   step                      if it fails
 *   PREPARE at the primary    nothing is prepared: route it again
 *   all other PREPAREs        abort
 *   COMMIT at the primary     repeat; then the outcome is unknown
 *   DECIDE at the others      repeat; then the transaction is committed, but not applied
 *   FORGET at the primary     {@link Recovery} repeats it
 * </pre>
 *
 * When COMMIT applies, all reads are current and locked. That moment orders the transaction. The
 * caller gets its answer when all participants have the writes, so stated stalenesses and session
 * tokens hold.
 */
record Commit(
    TransactionId id,
    Calls calls,
    RoundTrips trips,
    Locks locks,
    WriteSessions sessions,
    TimeLimit deadline) {
  /**
   * How long a refused prepare is repeated. The other prepares hold locks meanwhile, and may hold
   * up a split.
   */
  private static final Duration PREPARE_WAIT = Duration.ofMillis(300);

  private static final Refusal ABORTED =
      Refusals.conflict(
          "the primary partition aborted the transaction, because it did not reach the coordinator");

  /** The commit time, and the time of the command that wrote the rows of each participant. */
  private record Applied(
      CommitPlan plan, HlcTimestamp time, Map<OriginPartition, HlcTimestamp> stamps) {}

  Step<Transaction.Committed> run(Reads reads, WriteBuffer writes, WriteConcern concern) {
    return calls
        .repeat(Refusals::isTransient, deadline, () -> attempt(reads, writes, concern))
        .mapRefusal(refusal -> isOutdated(refusal) ? Refusals.CHANGED : refusal)
        .then(applied -> replicate(applied, concern));
  }

  /** Ends with a transient refusal only if its first call had no effect. */
  private Step<Applied> attempt(Reads reads, WriteBuffer writes, WriteConcern concern)
      throws RefusedException {
    Routes routes = calls.routes();
    CommitPlan plan = CommitPlan.of(routes, reads, writes, calls::isLocal);
    checkConcern(routes, plan, concern);
    plan.shares().keySet().forEach(locks::add);
    return plan.isOnePhase() ? inOnePhase(plan) : inTwoPhases(plan);
  }

  private static void checkConcern(Routes routes, CommitPlan plan, WriteConcern concern)
      throws RefusedException {
    if (!concern.equals(WriteConcern.HOME)) {
      for (CommitPlan.Share share : plan.shares().values()) {
        for (Mutation sample : share.samples()) {
          LocatedRow row = routes.locate(sample.key());
          Step.require(
              ReplicatedWrites.checkConcern(
                  routes.directory(), row.table(), row.home().region(), concern));
        }
      }
    }
  }

  private Step<Applied> inOnePhase(CommitPlan plan) {
    SessionSequence session = sessions.take();
    RowCommand.Write write =
        new RowCommand.Write(Optional.of(session), plan.share(plan.primary()).mutations());
    return trips
        .send(
            plan.primary(),
            new Call.Write(id, write, /* isRepeated= */ false),
            calls.attempt(deadline))
        .orElse(
            refusal -> {
              if (refusal.kind() == RefusalKind.UNKNOWN) {
                return repeatWrite(plan.primary(), write, refusal);
              }
              sessions.giveBack(session);
              return Step.refused(refusal);
            })
        .map(
            reply -> {
              sessions.giveBack(session);
              locks.remove(plan.primary());
              return new Applied(plan, timeOf(reply), Map.of(plan.primary(), timeOf(reply)));
            });
  }

  /**
   * The session remembers only a write and a failed condition. Other refusals say nothing about the
   * first attempt.
   */
  private Step<Reply> repeatWrite(
      OriginPartition partition, RowCommand.Write write, Refusal unknown) {
    return insist(partition, new Call.Write(id, write, /* isRepeated= */ true))
        .mapRefusal(refusal -> isOutdated(refusal) ? refusal : unknown);
  }

  private Step<Applied> inTwoPhases(CommitPlan plan) {
    List<Call.Prepare> parts = plan.prepares(id, plan.primary());
    return trips
        .send(plan.primary(), parts.get(0), deadline)
        .orElse(
            refusal ->
                Refusals.isTransient(refusal)
                    ? Step.refused(refusal)
                    : abort(List.of(plan.primary()), refusal))
        .then(first -> prepareRest(plan, parts.subList(1, parts.size()), timeOf(first)))
        .then(prepared -> commit(plan, parts.size(), prepared));
  }

  /** Returns the latest time of all prepares. */
  private Step<HlcTimestamp> prepareRest(
      CommitPlan plan, List<Call.Prepare> ofPrimary, HlcTimestamp first) {
    Stream<Step<HlcTimestamp>> others =
        plan.others().stream().map(other -> prepare(other, plan.prepares(id, other)));
    return Step.all(Stream.concat(Stream.of(prepare(plan.primary(), ofPrimary)), others))
        .orElse(refusal -> abort(plan.shares().keySet(), refusal))
        .map(times -> times.stream().reduce(first, HlcTimestamp::max));
  }

  /** Sends the parts of a participant one after another, and returns the time of the last. */
  private Step<HlcTimestamp> prepare(OriginPartition partition, List<Call.Prepare> parts) {
    Step<HlcTimestamp> previous = Step.done(HlcTimestamp.MIN);
    for (Call.Prepare part : parts) {
      previous =
          previous.then(any -> send(partition, part, calls.in(PREPARE_WAIT))).map(Commit::timeOf);
    }
    return previous;
  }

  /** Repeats a call only while it certainly had no effect. */
  private Step<Reply> send(OriginPartition to, Call call, TimeLimit lastAttempt) {
    return calls.repeat(Refusals::isTransient, lastAttempt, () -> trips.send(to, call, deadline));
  }

  /** No COMMIT was sent, so the transaction certainly has no effect. */
  private <T> Step<T> abort(Collection<OriginPartition> participants, Refusal cause) {
    participants.forEach(
        partition -> calls.tell(partition, new Call.Conclude(TransactionCommand.Decide.abort(id))));
    return Step.refused(
        Refusals.isTransientOrUnknown(cause)
            ? Refusals.conflict("a partition did not prepare the commit: " + cause.message())
            : cause);
  }

  private Step<Applied> commit(CommitPlan plan, int parts, HlcTimestamp prepared) {
    Call commit =
        new Call.Conclude(new TransactionCommand.Commit(id, parts, prepared, plan.others()));
    return insist(plan.primary(), commit)
        .mapRefusal(refusal -> unknown(refusal.message()))
        .then(
            verdict -> {
              if (verdict instanceof Reply.Done done) {
                return decide(plan, done.at());
              }
              return verdict instanceof Reply.Aborted
                  ? abort(plan.others(), ABORTED)
                  : Step.refused(unknown("the transaction has ended there"));
            });
  }

  private Step<Applied> decide(CommitPlan plan, HlcTimestamp time) {
    Call decide = new Call.Conclude(new TransactionCommand.Decide(id, Optional.of(time)));
    return Step.all(plan.others().stream().map(other -> insist(other, decide)))
        .mapRefusal(refusal -> notApplied(refusal.message()))
        .then(replies -> finish(plan, time, replies));
  }

  private Step<Applied> finish(CommitPlan plan, HlcTimestamp time, List<Reply> decisions) {
    List<OriginPartition> others = plan.others();
    if (!others.isEmpty()) {
      calls.tell(plan.primary(), new Call.Conclude(new TransactionCommand.Forget(id)));
    }
    Map<OriginPartition, HlcTimestamp> stamps = new TreeMap<>(Map.of(plan.primary(), time));
    for (int i = 0; i < others.size(); i++) {
      if (!(decisions.get(i) instanceof Reply.Done done)) {
        String other = calls.routes().describe(others.get(i));
        return Step.refused(notApplied(other + " has restarted, or met a failover"));
      }
      stamps.put(others.get(i), done.at());
    }
    stamps.keySet().forEach(locks::remove);
    return Step.done(new Applied(plan, time, stamps));
  }

  /** Repeats a call that takes effect once, however often it arrives. */
  private Step<Reply> insist(OriginPartition to, Call call) {
    return calls.repeat(
        Refusals::isTransientOrUnknown,
        deadline,
        () -> trips.send(to, call, calls.attempt(deadline)));
  }

  private Step<Transaction.Committed> replicate(Applied applied, WriteConcern concern) {
    List<Version> versions = new ArrayList<>();
    List<Step<Reply>> waits = new ArrayList<>();
    for (Map.Entry<OriginPartition, HlcTimestamp> written : applied.stamps().entrySet()) {
      CommitPlan.Share share = applied.plan().share(written.getKey());
      Version version =
          new Version(share.homeEpoch(), new Stamp(written.getValue(), written.getKey().origin()));
      versions.add(version);
      if (!concern.equals(WriteConcern.HOME)) {
        for (Mutation sample : share.samples()) {
          waits.add(
              send(written.getKey(), new Call.Replicate(sample.key(), version, concern), deadline));
        }
      }
    }
    return Step.all(waits.stream())
        .mapRefusal(Commit::unconfirmed)
        .map(any -> new Transaction.Committed(applied.time(), versions));
  }

  private static boolean isOutdated(Refusal refusal) {
    return refusal.code() == RefusalCode.CONDITION_FAILED;
  }

  private static HlcTimestamp timeOf(Reply done) {
    return ((Reply.Done) done).at();
  }

  private static Refusal unknown(String cause) {
    return Refusal.of(
        RefusalCode.OUTCOME_UNKNOWN, "the primary partition did not confirm the commit: " + cause);
  }

  private static Refusal unconfirmed(Refusal cause) {
    return cause.kind() == RefusalKind.UNKNOWN
        ? cause
        : Refusal.of(
            RefusalCode.TOO_FEW_REGIONS,
            "the transaction is committed, but its write concern is not confirmed: "
                + cause.message());
  }

  private static Refusal notApplied(String cause) {
    return Refusal.of(
        RefusalCode.COMMITTED_NOT_APPLIED,
        "the transaction is committed, but not all its writes are confirmed: " + cause);
  }
}
