package dev.isochrone.zone.transaction.participant;

import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.zone.partition.replica.JointWrites;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.transaction.TransactionHandler;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Serves the commits of transactions that take one log entry, on the leaders of this node: a write
 * in one partition, or a <b>joint write</b> in several partitions that share a Raft log. Each
 * partition has its <b>share</b> of a joint write's rows. Thread-safe; blocks only a {@link
 * WaitingThread}, a thread that would otherwise just wait for this request.
 *
 * <p>Two unrelated fences occur here. {@code checkFences} refuses a writer whose gateway did not
 * know of a lock on the table. {@code checkFence} tests that the region's lease still holds.
 */
record OnePhaseCalls(
    Homes homes,
    LocalReplicas replicas,
    HybridClock clock,
    LockCalls lockCalls,
    Executor disk,
    JointWrites jointWrites) {
  private static final Refusal OUTDATED =
      Refusal.of(RefusalCode.CONDITION_FAILED, "a read is outdated");

  Step<Reply> write(PartitionReplica leader, Call.Write write, TimeLimit deadline)
      throws RefusedException {
    Routes routes = homes.routes();
    homes.admit(write.command().mutations(), leader);
    moveClockPast(write.after());
    // A write is repeated if the answer to its first attempt was lost. That attempt may have been
    // applied and have freed its locks, and another transaction may hold them by now. So a repeated
    // write takes no locks, which could refuse it although it has committed.
    Step<?> locked =
        write.isRepeated()
            ? lockCalls.checkFences(leader, write.id(), write.command().mutations())
            : lockCalls.lockWrites(leader, write.id(), write.command().mutations());
    // Replace the refusal of a failed condition, which would carry the row to the coordinator.
    return locked
        .then(any -> new Step<>(leader.write(write.command(), deadline)))
        .mapRefusal(refusal -> refusal.code() == RefusalCode.CONDITION_FAILED ? OUTDATED : refusal)
        .then(version -> written(write.id(), version.stamp().at(), routes));
  }

  /**
   * Logs a joint write. The checks read the disk, so they run on the {@code disk} pool, unless the
   * calling thread is a {@link WaitingThread} that may block.
   *
   * <p>A refusal that certainly had no effect becomes {@code Reply.Aborted}, so that the
   * coordinator tries two phases. Two refusals stay as they are. With an unknown outcome, the write
   * may have been applied. With a failed condition, a read of the transaction is outdated, which
   * two phases can't mend.
   */
  Step<Reply> writeJointly(PartitionReplica first, Call.Joint call, TimeLimit deadline) {
    Routes routes = homes.routes();
    JointWrites.Checked write = new JointWrites.Checked(call.command(), first);
    Step.Start<Optional<HlcTimestamp>> log =
        () -> check(call, write).then(any -> Participant.logged(jointWrites.log(write, deadline)));
    return (WaitingThread.admitRead() ? Step.run(log) : Step.on(disk, log))
        .always(write::close)
        .handle(
            at -> written(call.owner(), at.orElseThrow(), routes),
            refusal ->
                refusal.kind() == RefusalKind.UNKNOWN
                        || refusal.code() == RefusalCode.CONDITION_FAILED
                    ? Step.refused(refusal)
                    : Step.done(new Reply.Aborted()));
  }

  /**
   * Checks and locks the share of each partition. The order in the loop matters. {@code
   * write.check} begins to watch the partition, and only then does {@code lockWrites} test the
   * fences of table locks. That test finds a fence that was raised before it. Raising a fence later
   * voids all joint writes whose checks have begun, so that the partitions refuse them. In the
   * other order, a fence that is raised between the two steps would be missed.
   */
  private Step<?> check(Call.Joint call, JointWrites.Checked write) throws RefusedException {
    moveClockPast(call.after());
    Step<?> locked = Step.OK;
    for (int partition : call.command().shares().keySet()) {
      PartitionReplica leader =
          replicas
              .findLeader(partition)
              .orElseThrow(() -> homes.gateway().notLeader(partition).asException());
      List<Mutation> share = call.command().mutations(partition);
      homes.admit(share, leader);
      Checks.require(write.check(leader, share));
      locked = locked.then(any -> lockCalls.lockWrites(leader, call.owner(), share));
    }
    return locked;
  }

  /**
   * Moves the clock so that the write gets a later time than this one. Refuses if the time is too
   * far ahead of this node's clock.
   */
  private void moveClockPast(HlcTimestamp time) throws RefusedException {
    if (time.isAfter(clock.latest())
        && clock.observe(new ClockReading(time)) instanceof ObserveResult.TooFarAhead) {
      throw TransactionHandler.CLOCK_BEHIND.asException();
    }
  }

  /**
   * Releases the locks of an applied write, and answers. If the region may have been failed over
   * meanwhile, the answer is that the outcome is unknown.
   */
  private Step<Reply> written(TransactionId owner, HlcTimestamp at, Routes routes) {
    lockCalls.locks().release(owner);
    return homes.checkFence(routes).isPresent()
        ? Step.refused(Participant.FENCED)
        : Step.done(new Reply.Done(at));
  }
}
