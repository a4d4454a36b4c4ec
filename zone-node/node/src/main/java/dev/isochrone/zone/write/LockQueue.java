package dev.isochrone.zone.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.rows.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The row locks of a node's leaders, granted in the order of arrival. They make the writers of a
 * hot row wait instead of fail. Safety never depends on them: they are only in memory, and apply
 * validates each commit. Thread-safe; never blocks.
 */
public final class LockQueue {
  private static final Refusal LOCKED =
      Refusal.later(RefusalCode.LOCKED, "an open transaction has locked the row", Duration.ZERO);

  /**
   * A place in the queue of a row.
   *
   * @param isGranted false if the owner gave up its place
   */
  public record Turn(StoredKey key, CompletableFuture<Boolean> isGranted) {}

  /** The first owner in a queue holds the row. */
  @GuardedBy("this") private final Map<StoredKey, LinkedHashMap<TransactionId, Turn>> queues = new HashMap<>();

  @GuardedBy("this") private final Map<TransactionId, List<Turn>> byOwner = new LinkedHashMap<>();

  /**
   * Locks rows in this order, up to the first that another owner holds, and returns the place in
   * that row's queue. Calling it again keeps the place.
   */
  public synchronized Optional<Turn> acquire(TransactionId owner, List<StoredKey> keys) {
    for (StoredKey key : keys) {
      Turn turn = enqueue(owner, key);
      if (isHeldByOther(owner, key)) {
        return Optional.of(turn);
      }
    }
    return Optional.empty();
  }

  /** Locks all rows, or none if another owner holds one. */
  public synchronized boolean tryAcquire(TransactionId owner, List<StoredKey> keys) {
    return keys.stream().noneMatch(key -> isHeldByOther(owner, key))
        && acquire(owner, keys).isEmpty();
  }

  public synchronized Optional<TransactionId> holder(StoredKey key) {
    Map<TransactionId, Turn> queue = queues.get(key);
    return queue == null ? Optional.empty() : Optional.of(queue.keySet().iterator().next());
  }

  /** All that hold a lock or wait for one. */
  public synchronized List<TransactionId> owners() {
    return List.copyOf(byOwner.keySet());
  }

  /** Gives up all locks and places of an owner. The next owners continue on this thread. */
  public void release(TransactionId owner) {
    List<Turn> own;
    List<Turn> first = new ArrayList<>();
    synchronized (this) {
      own = Objects.requireNonNullElse(byOwner.remove(owner), List.of());
      for (Turn turn : own) {
        Map<TransactionId, Turn> queue = Objects.requireNonNull(queues.get(turn.key()));
        queue.remove(owner);
        if (queue.isEmpty()) {
          queues.remove(turn.key());
        } else {
          first.add(queue.values().iterator().next());
        }
      }
    }
    own.forEach(turn -> turn.isGranted().complete(false));
    first.forEach(turn -> turn.isGranted().complete(true));
  }

  /**
   * Runs a write that is no transaction after the owners of its first locked row. It holds at most
   * one lock, so it is in no deadlock. Its owner is not open, so a long wait ends like that of a
   * dead transaction.
   */
  <T> CompletableFuture<Outcome<T>> inTurn(
      List<Mutation> mutations,
      Supplier<TransactionId> newOwner,
      Supplier<CompletableFuture<Outcome<T>>> write) {
    Optional<StoredKey> locked =
        mutations.stream().map(Mutation::key).filter(key -> holder(key).isPresent()).findFirst();
    if (locked.isEmpty()) {
      return write.get();
    }
    TransactionId owner = newOwner.get();
    return acquire(owner, List.of(locked.get()))
        .map(Turn::isGranted)
        .orElseGet(() -> CompletableFuture.completedFuture(true))
        .thenCompose(
            isGranted ->
                isGranted
                    ? write.get()
                    : CompletableFuture.completedFuture(Outcome.<T>refused(LOCKED)))
        .whenComplete((outcome, failure) -> release(owner));
  }

  private synchronized Turn enqueue(TransactionId owner, StoredKey key) {
    Map<TransactionId, Turn> queue = queues.computeIfAbsent(key, any -> new LinkedHashMap<>(2));
    Turn turn = queue.get(owner);
    if (turn == null) {
      turn = new Turn(key, new CompletableFuture<>());
      queue.put(owner, turn);
      byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(turn);
    }
    return turn;
  }

  private boolean isHeldByOther(TransactionId owner, StoredKey key) {
    return holder(key).filter(holder -> !holder.equals(owner)).isPresent();
  }
}
