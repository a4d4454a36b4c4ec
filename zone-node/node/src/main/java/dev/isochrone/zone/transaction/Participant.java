package dev.isochrone.zone.transaction;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.write.LockQueue;
import dev.isochrone.zone.write.ReplicatedWrites;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves the calls of transactions on the leaders of this node. Thread-safe; never blocks. */
final class Participant {
  /** After this wait for a lock, the coordinator looks for a deadlock. */
  private static final Duration LOCK_WAIT = Duration.ofMillis(250);

  private static final Reply DONE = new Reply.Done(HlcTimestamp.MIN);
  private static final Refusal HELD =
      Refusals.conflict("another transaction has locked a row that this one writes");
  private static final Refusal FENCED =
      Refusal.of(
          RefusalCode.OUTCOME_UNKNOWN,
          "the commit was logged, but its region may have been failed over meanwhile");

  private final Homes homes;
  private final LocalReplicas replicas;
  private final Transactions.Environment environment;
  private final SnapshotReads reads;
  private final LockQueue locks;

  Participant(Homes homes, LocalReplicas replicas, Transactions.Environment environment) {
    this.homes = homes;
    this.replicas = replicas;
    this.environment = environment;
    this.reads = new SnapshotReads(homes, replicas, environment);
    this.locks = homes.gateway().writes().locks();
  }

  Step<Reply> serve(int partition, Call call, TimeLimit deadline) {
    Optional<PartitionReplica> leader = replicas.findLeader(partition);
    return leader.isEmpty()
        ? Step.refused(homes.gateway().notLeader(partition))
        : Step.run(() -> serve(leader.get(), call, deadline));
  }

  private Step<Reply> serve(PartitionReplica leader, Call call, TimeLimit deadline)
      throws RefusedException {
    if (call instanceof Call.Get get) {
      return reads.get(leader, get);
    } else if (call instanceof Call.Scan scan) {
      return reads.scan(leader, scan);
    } else if (call instanceof Call.Recheck recheck) {
      return reads.recheck(leader, recheck);
    } else if (call instanceof Call.Lock lock) {
      return lock(leader, lock, deadline);
    } else if (call instanceof Call.Unlock unlock) {
      locks.release(unlock.id());
      return Step.done(DONE);
    } else if (call instanceof Call.Write write) {
      return write(leader, write, deadline);
    } else if (call instanceof Call.Prepare prepare) {
      return prepare(leader, prepare, deadline);
    } else if (call instanceof Call.Conclude conclude) {
      return conclude(leader, conclude.command());
    } else if (call instanceof Call.Replicate replicate) {
      LocatedRow row = homes.routes().locate(replicate.key());
      ReplicatedWrites writes = homes.gateway().writes().replicated();
      return new Step<>(
              writes.await(
                  leader,
                  row,
                  replicate.concern(),
                  replicate.version(),
                  Answers.timeToAnswer(deadline)))
          .map(any -> DONE);
    }
    return inquire(leader, ((Call.Inquire) call).id());
  }

  private Step<Reply> lock(PartitionReplica leader, Call.Lock lock, TimeLimit deadline)
      throws RefusedException {
    for (StoredKey key : lock.keys()) {
      LocatedRow unused = homes.admit(key, leader);
    }
    Optional<LockQueue.Turn> turn = locks.acquire(lock.id(), lock.keys());
    if (turn.isPresent()) {
      Duration wait = Comparators.min(LOCK_WAIT, deadline.remaining().dividedBy(2));
      CompletableFuture<Outcome<Boolean>> isGranted =
          turn.get()
              .isGranted()
              .applyToEither(environment.after(wait).thenApply(any -> false), Outcome::done);
      return new Step<>(isGranted)
          .then(
              granted ->
                  granted
                      ? lock(leader, lock, deadline)
                      : Step.done(new Reply.Waiting(locks.holder(turn.get().key()))));
    }
    List<OpenTransactions.Prepared> prepares =
        lock.keys().stream().flatMap(key -> leader.transactions().locking(key).stream()).toList();
    Step<Step.Ok> decided =
        prepares.isEmpty() ? Step.OK : Step.unless(leader.awaitDecided(prepares));
    return decided.then(any -> reads.newest(leader, lock.keys()));
  }

  private Step<Reply> write(PartitionReplica leader, Call.Write write, TimeLimit deadline)
      throws RefusedException {
    Routes routes = homes.routes();
    homes.admit(write.command().mutations(), leader);
    if (!write.isRepeated()) {
      lockWrites(write.id(), write.command().mutations());
    }
    return new Step<>(leader.write(write.command(), deadline))
        .handle(
            version -> {
              locks.release(write.id());
              return homes.checkFence(routes).isPresent()
                  ? Step.refused(FENCED)
                  : Step.done(new Reply.Done(version.stamp().at()));
            },
            refusal ->
                Step.refused(
                    refusal.code() == RefusalCode.CONDITION_FAILED
                        ? Refusal.of(refusal.code(), "a read is outdated")
                        : refusal));
  }

  private Step<Reply> prepare(PartitionReplica leader, Call.Prepare prepare, TimeLimit deadline)
      throws RefusedException {
    TransactionCommand.Prepare command = prepare.command();
    homes.admit(command.mutations(), leader);
    for (Call.RangeRead read : prepare.ranges()) {
      Routes unused = homes.admit(read.range(), leader);
    }
    lockWrites(command.id(), command.mutations());
    return logged(leader.prepare(command, deadline))
        .then(
            at ->
                reads
                    .validate(leader, prepare.ranges())
                    // The part is prepared, so no refusal may invite the caller to send it again.
                    .orElse(refusal -> Step.refused(Refusals.conflict(refusal.message())))
                    .map(any -> new Reply.Done(at.orElseThrow())));
  }

  /** A commit does not wait for a lock: its reads would be outdated by then. */
  private void lockWrites(TransactionId id, List<Mutation> mutations) throws RefusedException {
    if (!locks.tryAcquire(
        id, mutations.stream().filter(each -> !each.isCheck()).map(Mutation::key).toList())) {
      throw HELD.asException();
    }
  }

  private Step<Reply> conclude(PartitionReplica leader, TransactionCommand command) {
    if (command instanceof TransactionCommand.Commit commit) {
      return conclude(leader, command, commit.id(), commit.after())
          .then(
              reply ->
                  reply instanceof Reply.Done && isFenced()
                      ? Step.refused(FENCED)
                      : Step.done(reply));
    } else if (command instanceof TransactionCommand.Decide decide) {
      return conclude(leader, command, decide.id(), decide.committedAt().orElse(HlcTimestamp.MIN))
          .map(reply -> reply instanceof Reply.Done && isFenced() ? new Reply.Unknown() : reply);
    }
    return logged(leader.log(command, HlcTimestamp.MIN)).map(any -> DONE);
  }

  private Step<Reply> conclude(
      PartitionReplica leader, TransactionCommand command, TransactionId id, HlcTimestamp after) {
    return logged(leader.log(command, after))
        .map(
            at -> {
              locks.release(id);
              Optional<OpenTransactions.Decision> decision = leader.transactions().decision(id);
              if (decision.filter(any -> !any.isCommitted()).isPresent()) {
                return new Reply.Aborted();
              }
              return at.or(() -> decision.map(OpenTransactions.Decision::at))
                  .<Reply>map(Reply.Done::new)
                  .orElseGet(Reply.Unknown::new);
            });
  }

  /** Routing does not refuse a decision, so its rows can reach an heir too late. */
  private boolean isFenced() {
    Routes routes = homes.routes();
    return routes.isFailedOver(homes.self().region().origin())
        || homes.checkFence(routes).isPresent();
  }

  private static Step<Reply> inquire(PartitionReplica primary, TransactionId id) {
    // A departing partition confirms no reads, but it has no transactions left.
    Step<Step.Ok> confirmed =
        primary.metadata().isDeparting()
            ? Step.OK
            : Step.unless(primary.confirmLeadership(Consistency.STRONG));
    return confirmed.map(
        any -> {
          OpenTransactions open = primary.transactions();
          if (!open.prepares(id).isEmpty()) {
            return new Reply.Waiting(Optional.empty());
          }
          return open.verdict(id)
              .<Reply>map(verdict -> new Reply.Done(verdict.at()))
              .orElseGet(Reply.Aborted::new);
        });
  }

  /** The time at which a command of a transaction took effect; empty if it found nothing to do. */
  static Step<Optional<HlcTimestamp>> logged(CompletableFuture<ApplyResult> applied) {
    return new Step<>(
        applied.thenApply(
            result ->
                result instanceof ApplyResult.Refused refused
                    ? Outcome.refused(refused.refusal())
                    : Outcome.done(
                        result instanceof ApplyResult.At at
                            ? Optional.of(at.time())
                            : Optional.<HlcTimestamp>empty())));
  }
}
