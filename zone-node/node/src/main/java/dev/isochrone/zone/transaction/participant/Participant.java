package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.partition.replica.JointWrites;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import dev.isochrone.zone.write.LockQueue;
import dev.isochrone.zone.write.ReplicatedWrites;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Serves the calls of transactions on the leaders of this node. Thread-safe; never blocks.
 *
 * <p>It passes reads, locks, commits in one phase, bulk rows and sequences on to other classes. It
 * handles the steps of a two-phase commit itself, and the waits for standbys. In such a commit, the
 * <b>primary</b> is the participant that keeps the <b>verdict</b>: the record that the transaction
 * has committed. Over regions, a participant in another region, the <b>deputy</b>, keeps it too.
 * These two are the <b>deciders</b>.
 *
 * <p>Each step is a command in a partition's log. PREPARE stores a participant's writes, COMMIT
 * stores the verdict at a decider, and DECIDE commits or drops a participant's prepared writes. A
 * decider whose partner is silent logs a PROMISE, before it asks the global directory to decide.
 *
 * <p>A commit that may be repeated has another id than its transaction. The <b>owner</b> of a call
 * is then the transaction, under whose id the locks are held.
 */
public final class Participant {

  private static final Reply DONE = new Reply.Done(HlcTimestamp.MIN);

  private static final Refusal FAILED_OVER =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "a region that is failed over takes no part in a commit over several partitions",
          Duration.ofMillis(100));
  private static final Refusal CUT = Refusals.conflict("its region has been failed over meanwhile");
  static final Refusal FENCED =
      Refusal.of(
          RefusalCode.OUTCOME_UNKNOWN,
          "the commit was logged, but its region may have been failed over meanwhile");

  /**
   * Bounds the wait before a prepare, because the primary stays prepared while another participant
   * waits for its standbys.
   */
  private static final Duration STANDBY_WAIT_MAX = Duration.ofSeconds(3);

  private final Homes homes;
  private final LocalReplicas replicas;
  private final SnapshotReads reads;
  private final LockQueue locks;
  private final LockCalls lockCalls;
  private final OnePhaseCalls onePhaseCalls;
  private final HoldCalls holdCalls;
  private final BulkCalls bulkCalls;
  private final SequenceCalls sequenceCalls;

  /** The standbys of this region. Cached, because finding them takes a pass over all tables. */
  private final Function<Directory, List<RegionEntry>> standbysBy;

  public Participant(
      Homes homes,
      LocalReplicas replicas,
      HybridClock clock,
      TransactionEnvironment environment,
      LockRecovery recovery,
      LongSupplier random) {
    this.homes = homes;
    this.replicas = replicas;
    this.reads = new SnapshotReads(homes, replicas, environment);
    this.locks = homes.gateway().writes().locks();
    this.lockCalls = new LockCalls(homes, locks, recovery, reads, environment);
    this.onePhaseCalls =
        new OnePhaseCalls(homes, replicas, clock, lockCalls, environment.disk(), new JointWrites());
    this.holdCalls = new HoldCalls(homes, environment.disk());
    this.bulkCalls = new BulkCalls(homes, environment);
    this.standbysBy =
        new LastResult<>(
            directory -> new Standbys(directory).awaitedBy(homes.gateway().localRegion()));
    this.sequenceCalls = new SequenceCalls(homes, environment, random);
  }

  public Step<Reply> serve(int partition, Call call, TimeLimit deadline) {
    Optional<PartitionReplica> leader = replicas.findLeader(partition);
    return leader.isEmpty()
        ? Step.refused(homes.gateway().notLeader(partition))
        : Step.run(() -> serve(leader.get(), call, deadline));
  }

  private Step<Reply> serve(PartitionReplica leader, Call call, TimeLimit deadline)
      throws RefusedException {
    return switch (call) {
      // A read is refused if this node knows a later patch of the tables than the caller, because
      // the patched rows may need definitions that the caller lacks.
      case Call.Get get ->
          reads
              .get(leader, get)
              .then(rows ->
                  homes.routes().lastPatch(get.keys()).isAfter(get.lastPatch())
                      ? Step.refused(Refusals.OTHER_DIRECTORY)
                      : Step.done(rows));
      case Call.Scan scan -> reads.scan(leader, scan);
      case Call.Recheck recheck -> reads.recheck(leader, recheck);
      case Call.Lock lock -> lockCalls.lock(leader, lock, deadline);
      case Call.Acquire acquire -> lockCalls.acquire(leader, acquire, deadline);
      case Call.Weaken weaken -> lockCalls.weaken(leader, weaken, deadline).map(any -> DONE);
      case Call.LastWrite last -> lockCalls.lastWrite(leader, last);
      case Call.Unlock unlock -> {
        locks.release(unlock.id());
        yield Step.done(DONE);
      }
      case Call.Write write -> onePhaseCalls.write(leader, write, deadline);
      case Call.Joint joint -> onePhaseCalls.writeJointly(leader, joint, deadline);
      case Call.Draw draw -> sequenceCalls.draw(leader, draw);
      // Waits for the standbys, and then for the other possible heirs that are within reach.
      case Call.AwaitHeirs await ->
          serve(leader, new Call.AwaitStandbys(await.upTo()), deadline)
              .then(any ->
                  sequenceCalls.awaitHeirs(leader, await.upTo(), Answers.timeToAnswer(deadline)));
      case Call.Bulk bulk -> bulkCalls.serve(leader, bulk, deadline);
      case Call.Prepare prepare ->
          awaitReads(leader, prepare.awaited(), deadline)
              .then(any -> prepare(leader, prepare, deadline));
      case Call.Hold hold -> holdCalls.serve(leader, hold, deadline);
      case Call.Intend intend ->
          logged(leader.prepare(intend.command(), deadline)).map(any -> DONE);
      case Call.AwaitStandbys await ->
          awaitStandbys(leader, await.upTo(), Answers.timeToAnswer(deadline));
      case Call.AwaitSurvival await -> awaitSurvival(leader, await, Answers.timeToAnswer(deadline));
      case Call.Conclude conclude -> conclude(leader, conclude.command(), conclude.owner());
      case Call.Replicate replicate -> replicate(leader, replicate, Answers.timeToAnswer(deadline));
      default -> inquire(leader, (Call.Inquire) call);
    };
  }

  /**
   * Waits until no cut can take away what a transaction has read: the standbys have the region's
   * versions up to {@code upTo}. MIN means that there is nothing to wait for. This comes before the
   * prepare, because a prepare holds the resolved timestamp back: two transactions that waited
   * after preparing could wait for each other.
   */
  private Step<Reply> awaitReads(PartitionReplica leader, HlcTimestamp upTo, TimeLimit deadline) {
    if (upTo.equals(HlcTimestamp.MIN)) {
      return Step.done(DONE);
    }
    Duration wait = Comparators.min(STANDBY_WAIT_MAX, Answers.timeToAnswer(deadline).remaining());
    TimeLimit limit = TimeLimit.in(wait, deadline.ticker());
    return awaitStandbys(leader, upTo, limit)
        .mapRefusal(refusal -> limit.isExpired() ? Refusals.gaveUp(refusal.message()) : refusal);
  }

  /**
   * Checks that this leader serves the rows and ranges, takes the locks of the written rows in
   * memory, logs PREPARE, and then validates the reads. It refuses if this region or that of the
   * primary is failed over.
   */
  private Step<Reply> prepare(PartitionReplica leader, Call.Prepare prepare, TimeLimit deadline)
      throws RefusedException {
    TransactionCommand.Prepare command = prepare.command();
    homes.admit(command.mutations(), leader);
    for (Call.RangeRead read : prepare.ranges()) {
      var _ = homes.admit(read.range(), leader);
    }
    Routes routes = homes.routes();
    if (routes.isFailedOver(command.deciders().primary().origin())
        || routes.isFailedOver(homes.self().region().origin())) {
      return Step.refused(FAILED_OVER); // Recovery would not wait for that region.
    }
    return lockCalls
        .lockWrites(leader, prepare.owner(), command.mutations())
        .then(any -> logged(leader.prepare(command, deadline)))
        .then(at -> validate(leader, prepare, at.orElseThrow()));
  }

  /**
   * Makes two checks, now that the prepare has locked its rows. No other commit may have checked a
   * foreign key against a parent row that this one removes, since this one searched for that row's
   * children. And the ranges that the transaction has scanned must be unchanged. Every refusal is a
   * conflict, because a transient one would make the caller send the prepare again.
   */
  private Step<Reply> validate(
      PartitionReplica leader, Call.Prepare prepare, HlcTimestamp preparedAt)
      throws RefusedException {
    Checks.require(lockCalls.checkUnchecked(leader, prepare.unchecked()));
    return reads
        .validate(leader, prepare.ranges())
        .mapRefusal(Refusals::asConflict)
        .map(any -> new Reply.Done(preparedAt));
  }

  /** Waits until a version that the partition has written meets a write concern. */
  private Step<Reply> replicate(PartitionReplica leader, Call.Replicate call, TimeLimit answerBy)
      throws RefusedException {
    LocatedRow row = homes.routes().locate(call.key());
    // The log has frozen a home version that this node's directory does not have yet.
    if (leader.metadata().parts().freeze().homeVersion() > row.homeVersion()) {
      return Step.refused(Refusals.OTHER_DIRECTORY); // It may name former standbys.
    }
    ReplicatedWrites writes = homes.gateway().writes().replicated();
    return new Step<>(writes.await(leader, row, call.concern(), call.version(), answerBy))
        .map(any -> DONE);
  }

  /**
   * Waits until every standby of this region has its versions up to a time, and refuses if one has
   * not in time. It also refuses if the standbys may have changed in a way that their confirmation
   * does not cover; see {@code bindsNextStandbys}.
   */
  private Step<Reply> awaitStandbys(
      PartitionReplica leader, HlcTimestamp upTo, TimeLimit answerBy) {
    Routes routes = homes.routes();
    if (routes.isFailedOver(homes.self().region().origin())) {
      return Step.refused(FAILED_OVER); // Without rows it has no standbys, but its cut may be open.
    }
    List<RegionEntry> standbys = standbysBy.apply(routes.directory());
    PeerQuorum all = PeerQuorum.resolvedBy(Lists.transform(standbys, RegionEntry::origin), upTo);
    return new Step<>(leader.awaitPeers(all, answerBy).thenApply(Outcome::done))
        .then(reached ->
            standbys.stream()
                .filter(standby -> !reached.contains(standby.origin()))
                .findFirst()
                .map(late -> Step.<Reply>refused(lags(late.region())))
                .orElse(Step.done(DONE)))
        .then(done ->
            (standbys.isEmpty() || bindsNextStandbys(leader, routes, upTo))
                ? Step.done(done)
                : Step.refused(Refusals.OTHER_DIRECTORY));
  }

  /**
   * Waits for the standbys, and refuses if the region has had a cut since the commit was routed.
   * The standbys' answer does not show that: after a failback they confirm any time, although that
   * cut may have reverted the commit. So the cuts are checked after the wait, whatever its result.
   */
  private Step<Reply> awaitSurvival(
      PartitionReplica leader, Call.AwaitSurvival call, TimeLimit answerBy) {
    Origin region = homes.self().region().origin();
    BooleanSupplier isCut = () -> !homes.routes().cutsAfter(region, call.homeVersion()).isEmpty();
    closeLog(leader, call.upTo());
    return awaitStandbys(leader, call.upTo(), answerBy)
        .handle(
            done -> isCut.getAsBoolean() ? Step.refused(CUT) : Step.done(done),
            refusal -> Step.refused(isCut.getAsBoolean() ? CUT : refusal));
  }

  /**
   * Makes all partitions of a leader's log close a time now; idle ones would wait for their timers.
   */
  private void closeLog(PartitionReplica leader, HlcTimestamp upTo) {
    Layout layout = homes.self().region().layout();
    List<PartitionReplica> sharing =
        layout.partitions().stream()
            .flatMap(partition -> replicas.findLeader(partition.id()).stream())
            .filter(replica -> replica.groupId().equals(leader.groupId()))
            .toList();
    if (sharing.stream().anyMatch(replica -> upTo.isAfter(replica.metadata().time().closed()))) {
      PartitionReplica.closeTimestamps(sharing);
    }
  }

  /**
   * Whether the standbys' confirmation also holds after any later change of standbys. That needs
   * three things: the log has closed the time; the log has frozen no home version that this node's
   * directory lacks; and that directory still has the standbys of {@code routes}.
   *
   * <p>So no change that the routes lack has frozen this log yet. Any such change freezes it after
   * the time. The next standbys must receive that freeze before they take over, and so have all
   * versions up to the time too.
   */
  private boolean bindsNextStandbys(PartitionReplica leader, Routes routes, HlcTimestamp upTo) {
    PartitionMetadata log = leader.metadata();
    HomeVersions now = homes.routes().versions();
    return !upTo.isAfter(log.time().closed())
        && log.parts().freeze().homeVersion() <= now.current()
        && now.standbys().equals(routes.versions().standbys());
  }

  private Refusal lags(Region standby) {
    return Refusal.of(
        RefusalCode.NOT_READY,
        "%s lacks writes of %s, whose standby it is, so a failover could tear a commit over regions; see 'isochrone status', or waive the standbys"
            .formatted(standby, homes.gateway().localRegion()));
  }

  /**
   * Logs a step that ends a transaction, releases its locks, and builds the reply of {@code
   * Call.Conclude}. If the region may have been failed over meanwhile, a successful COMMIT is
   * reported as {@code OUTCOME_UNKNOWN}, and a successful DECIDE as {@code Reply.Unknown}; see
   * {@code isTooLate}.
   */
  private Step<Reply> conclude(
      PartitionReplica leader, TransactionCommand command, Optional<TransactionId> owner) {
    return switch (command) {
      case TransactionCommand.Commit commit ->
          logged(leader.log(commit, commit.after()))
              .map(at -> committed(leader, commit.id(), owner, at))
              .then(reply -> isTooLate(reply) ? Step.refused(FENCED) : Step.done(reply))
              .map(reply -> isAbortInFailedRegion(reply) ? new Reply.Unknown() : reply);
      case TransactionCommand.Decide decide ->
          logged(leader.log(decide, decide.committedAt().orElse(HlcTimestamp.MIN)))
              .map(at -> concluded(leader, decide.id(), owner, at))
              .map(reply -> isTooLate(reply) ? new Reply.Unknown() : reply);
      case TransactionCommand.Promise promise ->
          logged(leader.log(promise, HlcTimestamp.MIN)).map(any -> verdict(leader, promise.id()));
      default -> logged(leader.log(command, HlcTimestamp.MIN)).map(any -> DONE);
    };
  }

  /**
   * The reply to a COMMIT. A primary that still waits for its deputy stays prepared: it keeps its
   * locks, and writes its rows only later.
   */
  private Reply committed(
      PartitionReplica leader,
      TransactionId id,
      Optional<TransactionId> owner,
      Optional<HlcTimestamp> at) {
    if (at.isPresent() && leader.transactions().prepares(id).isEmpty()) {
      locks.release(owner.orElse(id));
    }
    return at.isPresent() ? new Reply.Done(at.get()) : concluded(leader, id, owner, at);
  }

  /**
   * Releases the locks and tells how the transaction has ended. If the command found nothing to do
   * ({@code at} is empty), an earlier one may have ended it, which this replica remembers for a
   * while. Without either, the reply is {@code Unknown}.
   *
   * <p>The locks of the owner are released only if the transaction has committed, because it may
   * otherwise try again under another id. After any other end, only the locks under the command's
   * own id go.
   */
  private Reply concluded(
      PartitionReplica leader,
      TransactionId id,
      Optional<TransactionId> owner,
      Optional<HlcTimestamp> at) {
    Optional<OpenTransactions.Decision> decision = leader.transactions().decision(id);
    boolean isCommitted = decision.filter(OpenTransactions.Decision::isCommitted).isPresent();
    locks.release(isCommitted ? owner.orElse(id) : id);
    if (decision.isPresent()) {
      return isCommitted ? new Reply.Done(decision.get().at()) : new Reply.Aborted();
    }
    return at.<Reply>map(Reply.Done::new).orElseGet(Reply.Unknown::new);
  }

  /**
   * Whether the command has succeeded although this region may be failed over: the directory says
   * so, or the region's lease no longer rules it out. No freeze refuses a decision, so its rows can
   * reach the heir too late.
   */
  private boolean isTooLate(Reply reply) {
    Routes routes = homes.routes();
    return reply instanceof Reply.Done
        && (routes.isFailedOver(homes.self().region().origin())
            || homes.checkFence(routes).isPresent());
  }

  /**
   * An abort in a failed-over region proves nothing: the heir may have completed the transaction.
   */
  private boolean isAbortInFailedRegion(Reply reply) {
    return reply instanceof Reply.Aborted
        && homes.routes().isFailedOver(homes.self().region().origin());
  }

  /**
   * Tells how a transaction has ended at this decider. Since "no record" means aborted, the log
   * must have frozen the home version that the caller names, so that no PREPARE can follow the
   * answer. A partition is <i>departing</i> if its region is leaving the cluster.
   */
  private static Step<Reply> inquire(PartitionReplica decider, Call.Inquire inquire) {
    if (decider.metadata().parts().freeze().homeVersion() < inquire.frozen()
        && !decider.metadata().isDeparting()) {
      return Step.refused(Refusals.OTHER_DIRECTORY);
    }
    // A departing partition confirms no reads, but it has no transactions left.
    Step<Step.Ok> confirmed =
        decider.metadata().isDeparting()
            ? Step.OK
            : Step.unless(decider.confirmLeadership(Consistency.STRONG));
    return confirmed.map(any -> verdict(decider, inquire.id()));
  }

  /**
   * Answers {@code Waiting} while this partition is prepared as a decider, {@code Done} if it has
   * the verdict, and else {@code Aborted}. A prepare as an ordinary participant does not count,
   * because the partition also answers for a decider that has merged into it.
   */
  private static Reply verdict(PartitionReplica decider, TransactionId id) {
    OpenTransactions open = decider.transactions();
    OriginPartition self = decider.metadata().identity().orElseThrow().self();
    if (open.prepares(id).stream()
        .anyMatch(prepared -> prepared.command().deciders().includes(self))) {
      return new Reply.Waiting(List.of());
    }
    return open.verdict(id)
        .<Reply>map(verdict -> new Reply.Done(verdict.committedAt()))
        .orElseGet(Reply.Aborted::new);
  }

  /** The time at which a command of a transaction took effect; empty if it found nothing to do. */
  public static Step<Optional<HlcTimestamp>> logged(CompletableFuture<ApplyResult> applied) {
    return new Step<>(applied.thenApply(Participant::timeOf));
  }

  private static Outcome<Optional<HlcTimestamp>> timeOf(ApplyResult result) {
    if (result instanceof ApplyResult.Refused refused) {
      return Outcome.refused(refused.refusal());
    }
    return Outcome.done(
        result instanceof ApplyResult.At at ? Optional.of(at.time()) : Optional.empty());
  }
}
