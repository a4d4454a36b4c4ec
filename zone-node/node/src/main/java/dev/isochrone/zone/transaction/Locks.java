package dev.isochrone.zone.transaction;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.record.KeyedRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The row locks of one transaction. It takes them in one order, and looks for deadlocks while it
 * waits: it asks the coordinator of the holder what that transaction waits for, and so on. The
 * youngest transaction of a cycle gives up. Thread-safe.
 */
final class Locks {
  /** So many of the longest keys fit into a message. */
  private static final int KEYS_PER_CALL = 512;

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
  private final Set<OriginPartition> asked = new ConcurrentSkipListSet<>();
  private volatile Optional<TransactionId> awaited = Optional.empty();
  private volatile boolean isReleased;

  Locks(TransactionId id, Calls calls, RoundTrips trips) {
    this.id = id;
    this.calls = calls;
    this.trips = trips;
  }

  /** The holder of the lock that the transaction has been waiting for since a moment. */
  Optional<TransactionId> awaited() {
    return awaited;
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
    for (OriginPartition partition : asked) {
      asked.remove(partition);
      calls.tell(partition, new Call.Unlock(id));
    }
  }

  /** Locks rows, and returns their newest versions. */
  Step<List<KeyedRow>> lock(SortedSet<StoredKey> keys, TimeLimit deadline) {
    Step<List<KeyedRow>> locked =
        calls.repeat(
            Refusals::isTransient,
            deadline,
            () -> {
              List<KeyedRow> rows = new ArrayList<>();
              Step<?> previous = Step.OK;
              for (Map.Entry<OriginPartition, List<StoredKey>> group :
                  calls.routes().group(keys).entrySet()) {
                for (List<StoredKey> some : Lists.partition(group.getValue(), KEYS_PER_CALL)) {
                  previous =
                      previous.then(any -> lock(group.getKey(), some, deadline).map(rows::addAll));
                }
              }
              return previous.map(any -> rows);
            });
    return new Step<>(
        locked.future().whenComplete((outcome, failure) -> awaited = Optional.empty()));
  }

  private Step<List<KeyedRow>> lock(
      OriginPartition partition, List<StoredKey> keys, TimeLimit deadline) {
    if (isReleased) {
      return Step.refused(Refusals.ENDED);
    }
    asked.add(partition);
    return trips
        .send(partition, new Call.Lock(id, keys), calls.attempt(deadline))
        .then(
            reply -> {
              if (reply instanceof Reply.Rows rows) {
                awaited = Optional.empty();
                return Step.done(rows.rows());
              }
              awaited = ((Reply.Waiting) reply).holder().filter(holder -> !holder.equals(id));
              if (deadline.remainingNanos() < TIME_LEFT_MIN.toNanos()) {
                throw Refusal.of(
                        RefusalCode.LOCKED,
                        "the row is locked"
                            + awaited.map(holder -> " by transaction " + holder).orElse(""))
                    .asException();
              }
              return checkDeadlock(awaited, 1, deadline)
                  .then(any -> lock(partition, keys, deadline));
            });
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
