package dev.isochrone.zone.write;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.SharedMemory;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.zone.partition.rows.Mutation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The row locks of a node's leaders. They make the writers of a hot row wait instead of fail. As in
 * PostgreSQL, a request waits only for holders, and waiters are served in the order of arrival.
 *
 * <p>Each locked row has a queue with one <b>place</b> for each owner that holds the row or waits
 * for it. A waiting request is a <b>turn</b>. An owner is a transaction, or a <b>plain write</b>
 * outside any transaction that has met a locked row. A large commit locks its rows as one sorted
 * <b>block</b>, without a place for each.
 *
 * <p>Safety never depends on these locks: they are only in memory, and apply validates each commit.
 * Thread-safe; never blocks.
 */
public final class LockQueue {
  private static final Refusal LOCKED =
      Refusal.later(RefusalCode.LOCKED, "an open transaction has locked the row", Duration.ZERO);

  /** The objects of a lock, without the content of its key. */
  private static final int LOCK_BYTES = 224;

  private static final int MEMORY_BLOCK_BYTES = 8 << 10;

  /** Each request searches all blocks, so only large commits get one. */
  private static final int BLOCK_WRITES_MIN = 1_000;

  /**
   * A request that waits.
   *
   * @param isGranted false if the owner has lost its place
   */
  public record Turn(StoredKey key, RowLockMode mode, CompletableFuture<Boolean> isGranted) {}

  /** What one owner holds of a row, and what it waits for. */
  private static final class Place {
    final TransactionId owner;
    @Nullable RowLockMode held;
    @Nullable Turn turn;

    Place(TransactionId owner) {
      this.owner = owner;
    }

    void grant(RowLockMode mode) {
      held = held == null ? mode : held.and(mode);
    }

    boolean blocks(TransactionId other, RowLockMode wanted) {
      return held != null && wanted.waitsFor(held) && !owner.equals(other);
    }
  }

  /** The places of one owner, and their memory. */
  private static final class Places {
    final Map<StoredKey, Place> byKey = new LinkedHashMap<>();
    final SharedMemory.Share memory;
    long bytes;

    Places(SharedMemory.Share memory) {
      this.memory = memory;
    }

    void add(StoredKey key, Place place) {
      byKey.put(key, place);
      bytes += sizeOf(key);
      memory.resize(bytes);
    }

    void remove(StoredKey key) {
      byKey.remove(key);
      bytes -= sizeOf(key);
      memory.resize(bytes);
    }

    boolean reserve(List<StoredKey> keys) {
      long wanted = bytes;
      for (StoredKey key : keys) {
        wanted += byKey.containsKey(key) ? 0 : sizeOf(key);
      }
      return memory.tryResize(wanted);
    }

    private static int sizeOf(StoredKey key) {
      return LOCK_BYTES + key.bytes().length();
    }
  }

  @GuardedBy("this") private final Map<StoredKey, List<Place>> queues = new HashMap<>();

  @GuardedBy("this") private final Map<TransactionId, Places> byOwner = new LinkedHashMap<>();

  /**
   * The ascending writes of large commits, by their owners. They are locked, but get a place only
   * when a request meets them.
   */
  @GuardedBy("this") private final ListMultimap<TransactionId, List<Mutation>> blocks = LinkedListMultimap.create();

  /** The owners that have kept another one from a row, with the id of its table. */
  @GuardedBy("this") private final Map<TransactionId, Integer> blockers = new HashMap<>();

  @GuardedBy("this") private final Set<TransactionId> plainWrites = new HashSet<>();

  /** Completions of ended turns, which {@code wakeUp} runs outside the lock. */
  @GuardedBy("this") private final Queue<Runnable> wakeUps = new ArrayDeque<>();

  /** Whether a thread is running the {@code wakeUps}. */
  @GuardedBy("this") private boolean isWaking;

  private final SharedMemory memory;
  private final Supplier<TransactionId> newOwner;

  /** Creates a queue whose plain writes get their names from {@code newOwner}. */
  LockQueue(long bytesMax, Supplier<TransactionId> newOwner) {
    this.memory = new SharedMemory(bytesMax, MEMORY_BLOCK_BYTES);
    this.newOwner = newOwner;
  }

  /**
   * Reserves memory for further locks. If there is none, it returns the owner with the most memory,
   * for which this one must wait. An owner's first request always fits.
   */
  public synchronized Optional<TransactionId> reserve(TransactionId owner, List<StoredKey> keys) {
    Places places = byOwner.get(owner);
    return places == null || places.reserve(keys)
        ? Optional.empty()
        : byOwner.entrySet().stream()
            .max(Comparator.comparingLong(each -> each.getValue().memory.bytes()))
            .map(Map.Entry::getKey);
  }

  /**
   * Locks rows in this order, up to the first that has to wait, and returns the place in that row's
   * queue. Calling it again keeps the place.
   */
  public synchronized Optional<Turn> acquire(
      TransactionId owner, List<StoredKey> keys, RowLockMode mode) {
    for (StoredKey key : keys) {
      Place place = place(owner, key);
      if (isBlocked(owner, key, mode)) {
        if (place.turn == null || place.turn.mode() != mode) {
          place.turn = new Turn(key, mode, new CompletableFuture<>());
        }
        return Optional.of(place.turn);
      }
      place.grant(mode);
    }
    return Optional.empty();
  }

  /** Locks the rows that need no wait, and returns the others. */
  public synchronized List<StoredKey> acquireFree(
      TransactionId owner, List<StoredKey> keys, RowLockMode mode) {
    List<StoredKey> skipped = new ArrayList<>();
    for (StoredKey key : keys) {
      if (holders(owner, key, mode).isEmpty()) {
        place(owner, key).grant(mode);
      } else {
        skipped.add(key);
      }
    }
    return skipped;
  }

  /**
   * Locks all rows that a commit writes, or none if one would have to wait. It skips the rows that
   * the commit only checks, or already holds for writing. The others become one block if they are
   * many and ascending, because a block is searched by bisection. Otherwise each gets a place.
   */
  public synchronized boolean tryAcquire(TransactionId owner, List<Mutation> mutations) {
    List<Mutation> missing = new ArrayList<>(mutations);
    missing.removeIf(each -> each.isCheck() || holds(owner, each.key(), RowLockMode.WRITE));
    if (Iterables.any(missing, each -> isBlocked(owner, each.key(), modeOf(each)))) {
      return false;
    }
    if (missing.size() >= BLOCK_WRITES_MIN
        && Comparators.isInStrictOrder(missing, Comparator.comparing(Mutation::key))) {
      blocks.put(owner, missing);
    } else {
      missing.forEach(each -> restore(owner, each.key(), modeOf(each)));
    }
    return true;
  }

  /**
   * The places of a row; null if there are none. If a block has the row, this method first gives
   * the block's owner a place.
   */
  private synchronized @Nullable List<Place> queueOf(StoredKey key) {
    if (!blocks.isEmpty()) {
      for (Map.Entry<TransactionId, List<Mutation>> block : blocks.entries()) {
        List<StoredKey> keys = Lists.transform(block.getValue(), Mutation::key);
        int found =
            key.compareTo(keys.get(keys.size() - 1)) > 0 ? -1 : Collections.binarySearch(keys, key);
        if (found >= 0) {
          restore(block.getKey(), key, modeOf(block.getValue().get(found)));
        }
      }
    }
    return queues.get(key);
  }

  /**
   * The lock that a write needs: a deletion takes the stronger mode, as it also removes the key.
   */
  private static RowLockMode modeOf(Mutation write) {
    return write.document().isPresent() ? RowLockMode.WRITE : RowLockMode.KEY_WRITE;
  }

  /**
   * Grants a lock whatever others hold, because a former leader has granted it. This class also
   * calls it for locks that are known to be free, or that a block already holds.
   */
  public synchronized void restore(TransactionId owner, StoredKey key, RowLockMode mode) {
    place(owner, key).grant(mode);
  }

  /** The owners for which this request must wait. */
  public synchronized List<TransactionId> holders(
      TransactionId owner, StoredKey key, RowLockMode mode) {
    List<Place> queue = queueOf(key);
    if (queue == null || holds(owner, key, mode)) {
      return List.of();
    }
    List<TransactionId> holders = new ArrayList<>();
    for (Place place : queue) {
      if (place.blocks(owner, mode)) {
        holders.add(place.owner);
      }
    }
    return holders;
  }

  public synchronized boolean isLocked(StoredKey key) {
    return queueOf(key) != null;
  }

  /** All that hold a lock or wait for one. */
  public synchronized List<TransactionId> owners() {
    return List.copyOf(Sets.union(byOwner.keySet(), blocks.keySet()));
  }

  /** The id of the table in which an owner has last kept another one from a row. */
  public synchronized Optional<Integer> findBlockedTable(TransactionId owner) {
    return Optional.ofNullable(blockers.get(owner));
  }

  /** Ends an owner's waits for these rows, and leaves it at most these modes. */
  public void weaken(TransactionId owner, Map<StoredKey, RowLockMode> kept) {
    kept.forEach((key, mode) -> weaken(owner, key, mode));
    wakeUp();
  }

  /**
   * Ends an owner's wait for one row, and lowers its lock to {@code kept}; it never raises a lock.
   * The place goes if {@code kept} is NONE, or if the owner has only waited. The caller must call
   * {@code wakeUp} afterwards, outside the lock.
   */
  private synchronized void weaken(TransactionId owner, StoredKey key, RowLockMode kept) {
    Place place = placesOf(owner).get(key);
    if (place == null) {
      return;
    }
    List<Place> queue = Objects.requireNonNull(queueOf(key));
    endTurn(place, /* isGranted= */ false);
    if (kept == RowLockMode.NONE || place.held == null) {
      queue.remove(place);
      Objects.requireNonNull(byOwner.get(owner)).remove(key);
    } else if (place.held.covers(kept)) {
      place.held = kept;
    }
    if (queue.isEmpty()) {
      queues.remove(key);
    }
    if (placesOf(owner).isEmpty()) {
      byOwner.remove(owner);
      blockers.remove(owner);
      plainWrites.remove(owner);
    }
    serve(queue);
  }

  /**
   * Grants each waiting request in a row's queue that no holder blocks, in the order of arrival.
   */
  private synchronized void serve(List<Place> queue) {
    for (Place next : queue) {
      Turn turn = next.turn;
      if (turn != null && !Iterables.any(queue, other -> other.blocks(next.owner, turn.mode()))) {
        next.grant(turn.mode());
        endTurn(next, /* isGranted= */ true);
      }
    }
  }

  /**
   * Removes the places that requests of the mode NONE have left; real locks stay. Such a request
   * takes no lock, and only waits for the row's writer. Once granted, its place holds the mode
   * NONE, so that a repeated request passes at once instead of waiting for a later writer. This
   * call ends that. {@code KEY_SHARE} is the weakest real lock, so a place that does not cover it
   * has none.
   */
  public void leave(TransactionId owner, List<StoredKey> keys) {
    keys.stream()
        .filter(key -> !holds(owner, key, RowLockMode.KEY_SHARE))
        .forEach(key -> weaken(owner, key, RowLockMode.NONE));
    wakeUp();
  }

  /** Gives up all locks and places of an owner. */
  public void release(TransactionId owner) {
    remove(owner, any -> true);
    wakeUp();
  }

  /** Drops all locks and places of some rows. */
  public void clear(Predicate<StoredKey> rows) {
    owners().forEach(owner -> remove(owner, rows));
    wakeUp();
  }

  private synchronized void remove(TransactionId owner, Predicate<StoredKey> rows) {
    // A block is given up as a whole, so its rows that stay locked get places of their own.
    for (List<Mutation> block : blocks.removeAll(owner)) {
      block.stream()
          .filter(write -> !rows.test(write.key()))
          .forEach(write -> restore(owner, write.key(), modeOf(write)));
    }
    for (StoredKey key : List.copyOf(placesOf(owner).keySet())) {
      if (rows.test(key)) {
        weaken(owner, key, RowLockMode.NONE);
      }
    }
  }

  private synchronized void endTurn(Place place, boolean isGranted) {
    Turn turn = place.turn;
    place.turn = null;
    if (turn != null) {
      wakeUps.add(() -> turn.isGranted().complete(isGranted));
    }
  }

  /**
   * Completes the ended turns outside the lock. One thread does that in a loop, instead of
   * recursively, because an owner that wakes up may release its locks at once.
   */
  private void wakeUp() {
    synchronized (this) {
      if (isWaking) {
        return;
      }
      isWaking = true;
    }
    for (Runnable next = nextWakeUp(); next != null; next = nextWakeUp()) {
      WaitingThread.withhold(next);
    }
  }

  private synchronized @Nullable Runnable nextWakeUp() {
    isWaking = !wakeUps.isEmpty();
    return wakeUps.poll();
  }

  /**
   * Runs a plain write, after the transactions that hold or wait for the first of its rows that has
   * any. The write holds at most one lock, so it is in no deadlock. No coordinator knows its owner,
   * so recovery ends its wait within a second, and its client repeats it.
   */
  <T> CompletableFuture<Outcome<T>> inTurn(
      List<Mutation> mutations, Supplier<CompletableFuture<Outcome<T>>> write) {
    Optional<Mutation> locked =
        mutations.stream().filter(each -> hasTransaction(each.key())).findFirst();
    if (locked.isEmpty()) {
      return write.get();
    }
    TransactionId owner = newOwner.get();
    return acquireForPlainWrite(owner, locked.get())
        .thenCompose(isGranted ->
            isGranted ? write.get() : CompletableFuture.completedFuture(Outcome.<T>refused(LOCKED)))
        .whenComplete((outcome, failure) -> release(owner));
  }

  /**
   * Whether a transaction holds the row or waits for it. Other plain writes don't count: if they
   * queued behind each other, a busy row would never return to group commit.
   */
  private synchronized boolean hasTransaction(StoredKey key) {
    List<Place> queue = queueOf(key);
    return queue != null && !plainWrites.containsAll(Lists.transform(queue, place -> place.owner));
  }

  private synchronized CompletableFuture<Boolean> acquireForPlainWrite(
      TransactionId owner, Mutation write) {
    plainWrites.add(owner);
    return acquire(owner, List.of(write.key()), modeOf(write))
        .map(Turn::isGranted)
        .orElseGet(() -> CompletableFuture.completedFuture(true));
  }

  private synchronized Map<StoredKey, Place> placesOf(TransactionId owner) {
    Places places = byOwner.get(owner);
    return places == null ? Map.of() : places.byKey;
  }

  private synchronized boolean holds(TransactionId owner, StoredKey key, RowLockMode mode) {
    Place place = placesOf(owner).get(key);
    return place != null && place.held != null && place.held.covers(mode);
  }

  private synchronized Place place(TransactionId owner, StoredKey key) {
    Place place = placesOf(owner).get(key);
    if (place == null) {
      place = new Place(owner);
      queues.computeIfAbsent(key, any -> new ArrayList<>(1)).add(place);
      byOwner.computeIfAbsent(owner, any -> new Places(memory.newShare())).add(key, place);
    }
    return place;
  }

  /** Whether a request must wait. It also notes the holders in {@code blockers}. */
  private synchronized boolean isBlocked(TransactionId owner, StoredKey key, RowLockMode mode) {
    List<TransactionId> holders = holders(owner, key, mode);
    for (TransactionId holder : holders) {
      blockers.put(holder, key.tableId());
    }
    return !holders.isEmpty();
  }
}
