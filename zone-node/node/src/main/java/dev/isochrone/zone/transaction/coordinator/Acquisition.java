package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.StoredLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Takes the row locks of one request. It asks the leaders for one batch of keys after the other, in
 * the order that all transactions use.
 *
 * <p>A leader waits only briefly for a locked row, for the call's <b>patience</b>, and then answers
 * with the transactions that hold the lock. This class then registers the wait in {@link Waits},
 * which searches for deadlocks, and asks again. If the request fails before its deadline, it gives
 * back the locks that it has taken.
 *
 * <p>Only {@link #cancel} may be called from another thread.
 */
final class Acquisition {
  /**
   * The patience of a batch's first call. After it, other transactions can see the wait, and the
   * search for a deadlock begins.
   */
  private static final Duration FIRST_PATIENCE = Duration.ofMillis(100);

  private static final Duration PATIENCE = Duration.ofMillis(250);
  private static final Duration PATIENCE_MIN = Duration.ofMillis(1);

  /**
   * The wait ends this long before the deadline. With less time left, the caller would not learn
   * why its statement failed.
   */
  private static final Duration TIME_LEFT_MIN = Duration.ofMillis(100);

  private final Statements statements;
  private final HeldLocks locks;
  private final Waits waits;
  private final SortedMap<StoredKey, PlacedKey> keys;
  private final LockRequest request;

  /** The answers for the batches that are locked. Its size is the index of the next batch. */
  private final List<Reply.Locked> replies = new ArrayList<>();

  /** Empty if the rows must be routed again. */
  private List<Routes.Batch> batches = List.of();

  /**
   * The request's limit for the wait, which starts again with each batch. It has no meaning if the
   * request's timeout is zero, which stands for no limit. The request's deadline applies in any
   * case.
   */
  private TimeLimit timeout;

  private volatile boolean isCancelled;

  Acquisition(
      Statements statements,
      HeldLocks locks,
      Waits waits,
      SortedMap<StoredKey, PlacedKey> keys,
      LockRequest request) {
    this.statements = statements;
    this.locks = locks;
    this.waits = waits;
    this.keys = keys;
    this.request = request;
    this.timeout = statements.calls().in(request.timeout());
  }

  /**
   * Locks all rows. After a refusal, it forgets the grants of this request, and tells the leaders
   * to go back to the modes that the transaction held before ({@code weaken}). It does so for all
   * keys of the request, also for those whose grant it has not seen. If the deadline is near, it
   * returns the refusal at once, and the locks stay.
   */
  Step<List<Reply.Locked>> run() {
    int mark = locks.mark();
    return (keys.isEmpty() ? Step.done(replies) : next(FIRST_PATIENCE))
        .always(waits::end)
        .orElse(refusal -> {
          if (isOutOfTime()) {
            return Step.refused(refusal);
          }
          SortedSet<StoredKey> asked = locks.dropSince(mark);
          asked.addAll(keys.keySet());
          return locks.weaken(asked).then(any -> Step.refused(refusal));
        });
  }

  Optional<Locking.Wanted> wanted() {
    return keys.values().stream()
        .findFirst()
        .map(key -> new Locking.Wanted(key.table(), request.mode()));
  }

  /** Ends the wait at the leader's next answer. */
  void cancel() {
    isCancelled = true;
  }

  /**
   * Asks for the next batch, and goes on until all batches are locked. It repeats a call that had
   * no effect and may succeed when it is routed again, with two exceptions: only a node in the
   * rows' residency domain can serve the caller, or the request was cancelled.
   */
  private Step<List<Reply.Locked>> next(Duration patience) {
    TimeLimit deadline = request.deadline().get();
    return statements
        .calls()
        .repeatUnlessAway(
            refusal ->
                Refusals.isTransient(refusal)
                    && !Refusals.isForOtherDomain(refusal)
                    && !isCancelled,
            deadline,
            () -> ask(patience, deadline))
        .then(reply ->
            reply instanceof Reply.Waiting waiting
                ? keepWaiting(waiting.holders())
                : onLocked((Reply.Locked) reply));
  }

  /**
   * Asks for the next batch once. A table that a load or staged commit has closed counts as a wait
   * without known holders. After other refusals, the next attempt routes all rows again, and starts
   * with the first batch.
   */
  private Step<Reply> ask(Duration patience, TimeLimit deadline) throws RefusedException {
    if (batches.isEmpty()) {
      statements.admit(List.copyOf(keys.values()));
      batches = statements.calls().routes().batches(keys);
      replies.clear();
    }
    return locks
        .acquire(batches.get(replies.size()), request, limit(patience), deadline)
        .orElse(refusal -> {
          if (Refusals.isClosed(refusal)) {
            return statements.calls().pauseAfter(refusal).map(any -> new Reply.Waiting(List.of()));
          } else if (refusal.code() == RefusalCode.LOCKED) {
            return Step.done(new Reply.Waiting(List.of())); // The holder is committing.
          }
          waits.end();
          batches = List.of();
          return Step.refused(refusal);
        });
  }

  private boolean isOutOfTime() {
    return request.deadline().get().remainingNanos() < TIME_LEFT_MIN.toNanos();
  }

  /**
   * How long the leader may wait in one call: the patience, shortened to what is left of the
   * request's timeout. Zero has a meaning of its own: the leader then skips the locked rows, and
   * lists them in its reply. So a request that may wait gets at least {@code PATIENCE_MIN}.
   */
  private Duration limit(Duration patience) {
    if (request.onLocked().neverWaits()) {
      return Duration.ZERO;
    }
    return request.timeout().isZero()
        ? patience
        : Comparators.min(patience, Comparators.max(PATIENCE_MIN, timeout.remaining()));
  }

  private Step<List<Reply.Locked>> onLocked(Reply.Locked reply) {
    Origin region = batches.get(replies.size()).partition().origin();
    // A lock also reads the rows. The commit must know in which region it has read versions, and
    // how new they are, so that no failover keeps its writes and reverts what it has read.
    statements.reads().sources().add(region, reply.rows().since());
    replies.add(reply);
    waits.end();
    timeout = statements.calls().in(request.timeout());
    return replies.size() == batches.size() ? Step.done(replies) : next(FIRST_PATIENCE);
  }

  private Step<List<Reply.Locked>> keepWaiting(List<TransactionId> holders) {
    TimeLimit deadline = request.deadline().get();
    if (isCancelled || isOutOfTime() || (!request.timeout().isZero() && timeout.isExpired())) {
      String by = holders.isEmpty() ? "" : " by transaction " + holders.get(0);
      return Step.refused(Refusal.of(RefusalCode.LOCKED, "the row is locked" + by));
    }
    return leaveStored(holders)
        .then(any -> waits.await(holders, deadline))
        .then(any -> next(PATIENCE));
  }

  /**
   * Gives back the batch's locks if a holder is a large transaction with stored locks in one of the
   * batch's tables. Such a transaction frees a row in the leader's memory once it has stored its
   * lock. The leader then grants the lock in memory to this request, although the row is still
   * locked by the stored lock. This request must not keep that grant while it waits.
   */
  private Step<Step.Ok> leaveStored(List<TransactionId> holders) {
    List<StoredKey> asked = batches.get(replies.size()).keys();
    Directory directory = statements.calls().routes().directory();
    return asked.stream()
            .anyMatch(key ->
                StoredLocks.holder(directory, key.tableId()).filter(holders::contains).isPresent())
        ? locks.weaken(new TreeSet<>(asked))
        : Step.OK;
  }
}
