package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.write.LockQueue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Ends the transactions that their coordinators have left on this node. Every half second, it
 * checks each lock, prepare and verdict that has lasted so long:
 *
 * <pre>
 *   what                       asks             then
 *   a lock                     the coordinator  releases it if the transaction has ended, or the coordinator is silent
 *   a prepare at the primary   the coordinator  aborts it in the same cases, and after a minute
 *   any other prepare          the primary      follows the verdict
 *   a verdict                  the others       forgets it once all have followed it
 * </pre>
 *
 * A wrong suspicion costs only the transaction, because the primary's log orders the abort and the
 * commit. Call {@link #tick} from one thread; it never blocks.
 */
final class Recovery {
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
  private static final Duration PREPARED_MAX = Duration.ofMinutes(1);
  private static final Duration CALL_MAX = Duration.ofSeconds(2);

  /** The locks of a transaction on this node, or its records in a partition. */
  private record Subject(
      TransactionId id, Optional<OriginPartition> partition, OpenTransaction.State state) {}

  /** What is known of a subject since this node first saw it. */
  private final class Watch {
    final TimeLimit preparedLimit = calls.in(PREPARED_MAX);
    volatile TimeLimit next = calls.in(PAUSE);
    volatile TimeLimit silenceLimit = calls.in(SILENCE_MAX);
    volatile boolean isAsking;

    /** Why the last attempt failed; empty if it did not. */
    volatile String obstacle = "";

    Duration age() {
      return PREPARED_MAX.minus(preparedLimit.remaining());
    }
  }

  private final Calls calls;
  private final LocalNode self;
  private final LocalReplicas replicas;
  private final LockQueue locks;
  private final Map<Subject, Watch> watches = new ConcurrentHashMap<>();
  private final LongAdder settled = new LongAdder();

  Recovery(Calls calls, LocalNode self, LocalReplicas replicas, LockQueue locks) {
    this.calls = calls;
    this.self = self;
    this.replicas = replicas;
    this.locks = locks;
  }

  /** The prepares that recovery has ended. */
  long settled() {
    return settled.sum();
  }

  /** The prepares and verdicts of this node's leaders, as of the last tick. */
  Stream<OpenTransaction> list() {
    return watches.entrySet().stream()
        .filter(entry -> entry.getKey().partition().isPresent())
        .map(
            entry -> {
              Subject subject = entry.getKey();
              String obstacle = entry.getValue().obstacle;
              return new OpenTransaction(
                  subject.id(),
                  entry.getValue().age(),
                  obstacle.isEmpty() ? subject.state() : OpenTransaction.State.IN_DOUBT,
                  OptionalInt.of(subject.partition().orElseThrow().partition()),
                  obstacle);
            });
  }

  void tick() {
    Map<Subject, Function<Watch, Step<?>>> present = new LinkedHashMap<>();
    for (TransactionId id : locks.owners()) {
      present.put(
          new Subject(id, Optional.empty(), OpenTransaction.State.OPEN),
          watch -> release(id, watch));
    }
    for (PartitionEntry partition : self.region().layout().partitions()) {
      Optional<OriginPartition> own =
          Optional.of(new OriginPartition(self.region().origin(), partition.id()));
      replicas
          .findLeader(partition.id())
          .map(PartitionReplica::transactions)
          .ifPresent(
              open -> {
                open.prepares()
                    .forEach(
                        prepared ->
                            present.put(
                                new Subject(prepared.id(), own, OpenTransaction.State.PREPARED),
                                watch -> settle(own.get(), prepared.command(), watch)));
                open.verdicts()
                    .forEach(
                        verdict ->
                            present.put(
                                new Subject(
                                    verdict.command().id(), own, OpenTransaction.State.COMMITTED),
                                watch -> spread(own.get(), verdict)));
              });
    }
    watches.keySet().retainAll(present.keySet());
    present.forEach(
        (subject, attempt) ->
            runIfDue(watches.computeIfAbsent(subject, any -> new Watch()), attempt));
  }

  private void runIfDue(Watch watch, Function<Watch, Step<?>> attempt) {
    if (!watch.isAsking && watch.next.isExpired()) {
      watch.isAsking = true;
      var unused =
          attempt
              .apply(watch)
              .future()
              .whenComplete(
                  (outcome, failure) -> {
                    watch.obstacle =
                        outcome instanceof Outcome.Refused<?> refused
                            ? refused.refusal().message()
                            : "";
                    watch.next = calls.in(PAUSE);
                    watch.isAsking = false;
                  });
    }
  }

  private Step<?> release(TransactionId id, Watch watch) {
    return isAbandoned(id, watch)
        .then(
            isAbandoned -> {
              if (isAbandoned) {
                locks.release(id);
              }
              return Step.OK;
            });
  }

  private Step<Boolean> isAbandoned(TransactionId id, Watch watch) {
    return calls
        .status(id, calls.in(CALL_MAX))
        .handle(
            reply -> {
              watch.silenceLimit = calls.in(SILENCE_MAX);
              return Step.done(reply instanceof Reply.Unknown);
            },
            unreachable -> Step.done(watch.silenceLimit.isExpired()));
  }

  private Step<?> settle(OriginPartition own, TransactionCommand.Prepare prepare, Watch watch) {
    TransactionId id = prepare.id();
    Step<Reply> verdict =
        prepare.primary().equals(own)
            ? isAbandoned(id, watch)
                .map(
                    isAbandoned ->
                        isAbandoned || watch.preparedLimit.isExpired()
                            ? new Reply.Aborted()
                            : new Reply.Waiting(Optional.empty()))
            : sendUnlessLost(prepare.primary(), new Call.Inquire(id));
    return verdict.then(
        reply -> {
          if (reply instanceof Reply.Waiting) {
            return Step.OK;
          }
          Optional<HlcTimestamp> committedAt =
              reply instanceof Reply.Done done ? Optional.of(done.at()) : Optional.empty();
          return send(own, new Call.Conclude(new TransactionCommand.Decide(id, committedAt)))
              .map(
                  any -> {
                    settled.increment();
                    return Step.Ok.OK;
                  });
        });
  }

  private Step<?> spread(OriginPartition own, OpenTransactions.Verdict verdict) {
    TransactionId id = verdict.command().id();
    Call decide = new Call.Conclude(new TransactionCommand.Decide(id, Optional.of(verdict.at())));
    return Step.all(verdict.command().others().stream().map(other -> sendUnlessLost(other, decide)))
        .then(any -> send(own, new Call.Conclude(new TransactionCommand.Forget(id))));
  }

  /**
   * A region that is failed over and away has lost its part of a transaction, like its other
   * writes.
   */
  private Step<Reply> sendUnlessLost(OriginPartition to, Call call) {
    Step<Reply> lost = Step.done(new Reply.Aborted());
    return calls.routes().isGone(to)
        ? lost
        : send(to, call)
            .orElse(
                refusal -> calls.routes().isFailedOver(to.origin()) ? lost : Step.refused(refusal));
  }

  private Step<Reply> send(OriginPartition to, Call call) {
    return calls
        .toLeader(to, call, calls.in(CALL_MAX))
        .orElse(
            refusal ->
                Step.refused(
                    Refusal.of(
                        refusal.code(),
                        "it needs " + calls.routes().describe(to) + ": " + refusal.message())));
  }
}
