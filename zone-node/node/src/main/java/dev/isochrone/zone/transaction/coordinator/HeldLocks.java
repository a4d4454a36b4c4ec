package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The row locks of one transaction. It takes them in one order, and looks for deadlocks while it
 * waits: it asks the coordinator of the holder what that transaction waits for, and so on. The
 * youngest transaction of a cycle gives up. Thread-safe.
 */
final class HeldLocks {

  /** The members of a longer cycle wait until one of their statements is out of time. */
  private static final int CYCLE_MAX = 64;

  /** With less time, the caller would not learn why its statement failed. */
  private static final Duration TIME_LEFT_MIN = Duration.ofMillis(100);

  private static final Refusal DEADLOCK =
      Refusal.of(
          RefusalCode.DEADLOCK,
          "the transaction was the youngest of several that waited for each other");

  private final TransactionId id;
  private final Calls calls;
  private final RoundTrips trips;
  private final NavigableSet<OriginPartition> asked = new ConcurrentSkipListSet<>();
  private volatile Optional<TransactionId> awaited = Optional.empty();
  private volatile boolean isReleased;
  private final AtomicLong count = new AtomicLong();

  HeldLocks(TransactionId id, Calls calls, RoundTrips trips) {
    this.id = id;
    this.calls = calls;
    this.trips = trips;
  }

  /** The holder of the lock that the transaction waits for. A short wait does not show. */
  Optional<TransactionId> awaited() {
    return awaited;
  }

  /** The rows that were asked for, also by statements that failed. */
  long count() {
    return count.get();
  }

  boolean isEmpty() {
    return asked.isEmpty();
  }

  /** Notes that a commit locks rows in this partition. */
  void add(OriginPartition partition) {
    asked.add(partition);
  }

  /** Notes that a commit has released the locks in this partition. */
  void remove(OriginPartition partition) {
    asked.remove(partition);
  }

  /** Releases all locks, without waiting, and takes no more. */
  void release() {
    isReleased = true;
    for (OriginPartition next = asked.pollFirst(); next != null; next = asked.pollFirst()) {
      calls.tell(next, new Call.Unlock(id));
    }
  }

  /** Locks rows, and returns their newest versions. */
  Step<List<Reply.Rows>> lock(SortedMap<StoredKey, PlacedKey> keys, TimeLimit deadline) {
    count.addAndGet(keys.size());
    return calls.repeat(Refusals::isTransient, deadline, () -> lockInOrder(keys, deadline));
  }

  private Step<List<Reply.Rows>> lockInOrder(
      SortedMap<StoredKey, PlacedKey> keys, TimeLimit deadline) throws RefusedException {
    List<Reply.Rows> replies = new ArrayList<>();
    Step<?> previous = Step.OK;
    for (Routes.Batch batch : calls.routes().batches(keys)) {
      previous = previous.then(any -> lock(batch, deadline)).map(replies::add);
    }
    return previous.map(any -> replies);
  }

  private Step<Reply.Rows> lock(Routes.Batch batch, TimeLimit deadline) {
    if (isReleased) {
      return Step.refused(Refusals.ENDED);
    }
    asked.add(batch.partition());
    return trips
        .send(batch.partition(), new Call.Lock(id, batch.keys()), calls.attempt(deadline))
        .then(
            reply ->
                reply instanceof Reply.Waiting waiting
                    ? keepWaiting(batch, waiting.holder(), deadline)
                    : Step.done((Reply.Rows) reply));
  }

  private Step<Reply.Rows> keepWaiting(
      Routes.Batch batch, Optional<TransactionId> holder, TimeLimit deadline) {
    if (deadline.remainingNanos() < TIME_LEFT_MIN.toNanos()) {
      String by = holder.map(other -> " by transaction " + other).orElse("");
      return Step.refused(Refusal.of(RefusalCode.LOCKED, "the row is locked" + by));
    }
    awaited = holder.filter(other -> !other.equals(id));
    return checkDeadlock(awaited, 1, deadline)
        .then(any -> lock(batch, deadline))
        .always(() -> awaited = Optional.empty());
  }

  /** A cycle with a younger transaction is left to that one. */
  private Step<Step.Ok> checkDeadlock(
      Optional<TransactionId> holder, int length, TimeLimit deadline) {
    if (holder.isEmpty() || holder.get().compareTo(id) > 0 || length > CYCLE_MAX) {
      return Step.OK;
    } else if (holder.get().equals(id)) {
      return Step.refused(DEADLOCK);
    }
    return calls
        .status(holder.get(), calls.attempt(deadline))
        .handle(
            reply ->
                reply instanceof Reply.Waiting waiting
                    ? checkDeadlock(waiting.holder(), length + 1, deadline)
                    : Step.OK,
            unreachable -> Step.OK);
  }
}
