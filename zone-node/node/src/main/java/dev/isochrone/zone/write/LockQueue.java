package dev.isochrone.zone.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.rows.Mutation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  /** The owners that have kept another one from a row, with the id of its table. */
  @GuardedBy("this") private final Map<TransactionId, Integer> blockers = new HashMap<>();

  @GuardedBy("this") private final Set<TransactionId> plainWrites = new HashSet<>();

  @GuardedBy("this") private final Queue<Runnable> wakeUps = new ArrayDeque<>();

  @GuardedBy("this") private boolean isWaking;

  private final Supplier<TransactionId> newOwner;

  /** Creates a queue whose plain writes get their names from {@code newOwner}. */
  LockQueue(Supplier<TransactionId> newOwner) {
    this.newOwner = newOwner;
  }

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

  /** The id of the table in which an owner has last kept another one from a row. */
  public synchronized Optional<Integer> findBlockedTable(TransactionId owner) {
    return Optional.ofNullable(blockers.get(owner));
  }

  /** Gives up all locks and places of an owner. */
  public void release(TransactionId owner) {
    synchronized (this) {
      plainWrites.remove(owner);
      blockers.remove(owner);
      for (Turn turn : Objects.requireNonNullElse(byOwner.remove(owner), List.<Turn>of())) {
        Map<TransactionId, Turn> queue = Objects.requireNonNull(queues.get(turn.key()));
        queue.remove(owner);
        wakeUps.add(() -> turn.isGranted().complete(false));
        if (queue.isEmpty()) {
          queues.remove(turn.key());
        } else {
          Turn next = queue.values().iterator().next();
          wakeUps.add(() -> next.isGranted().complete(true));
        }
      }
      if (isWaking) {
        return;
      }
      isWaking = true;
    }
    // In a loop, because an owner that wakes up may release its locks at once.
    for (Runnable next = nextWakeUp(); next != null; next = nextWakeUp()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable nextWakeUp() {
    isWaking = !wakeUps.isEmpty();
    return wakeUps.poll();
  }

  /**
   * Runs a plain write after the transactions that wait for one of its rows. It holds at most one
   * lock, so it is in no deadlock. No coordinator knows it, so recovery ends its wait within a
   * second, and its client repeats it.
   */
  <T> CompletableFuture<Outcome<T>> inTurn(
      List<Mutation> mutations, Supplier<CompletableFuture<Outcome<T>>> write) {
    Optional<StoredKey> locked =
        mutations.stream().map(Mutation::key).filter(this::hasTransaction).findFirst();
    if (locked.isEmpty()) {
      return write.get();
    }
    TransactionId owner = newOwner.get();
    return acquireForPlainWrite(owner, locked.get())
        .thenCompose(
            isGranted ->
                isGranted
                    ? write.get()
                    : CompletableFuture.completedFuture(Outcome.<T>refused(LOCKED)))
        .whenComplete((outcome, failure) -> release(owner));
  }

  /**
   * Plain writes don't queue behind each other, or a busy row would never return to group commit.
   */
  private synchronized boolean hasTransaction(StoredKey key) {
    return queues.containsKey(key) && !plainWrites.containsAll(queues.get(key).keySet());
  }

  private synchronized CompletableFuture<Boolean> acquireForPlainWrite(
      TransactionId owner, StoredKey key) {
    plainWrites.add(owner);
    return acquire(owner, List.of(key))
        .map(Turn::isGranted)
        .orElseGet(() -> CompletableFuture.completedFuture(true));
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

  /** Also notes the other owner as a blocker. */
  private synchronized boolean isHeldByOther(TransactionId owner, StoredKey key) {
    Optional<TransactionId> other = holder(key).filter(holder -> !holder.equals(owner));
    other.ifPresent(holder -> blockers.put(holder, key.tableId()));
    return other.isPresent();
  }
}
