package dev.isochrone.sql.lock;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.syntax.LockMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Takes a session's table and advisory locks, and knows how long it keeps each. A lock of the
 * transaction ends with that transaction, or with a rollback to a savepoint before it. A lock of
 * the session ends when it was unlocked as often as locked. Not thread-safe.
 */
public final class SessionLocks {
  private static final int LOCKS_MAX = 20_000;

  /** What a lock takes in the session and at its node. */
  private static final int LOCK_BYTES = 1_024;

  private static final int UNDO_BYTES = 64;
  private static final int BACK_OFFS_MAX = 50;
  private static final Duration GENTLE_WAIT_STEP = Duration.ofMillis(100);
  private static final Duration GENTLE_WAIT_MAX = Duration.ofSeconds(1);

  private static final int GENTLE_WAITS_PER_PAUSE = 10;

  private final StoreLocks store;
  private final Supplier<Duration> timeout;
  private final Budget budget;
  private final Runnable checkCancelled;
  private final Set<NamedLock> ofTransaction = new HashSet<>();

  /**
   * The locks of {@code ofTransaction} in the order in which they were taken. A savepoint is a
   * length of this list.
   */
  private final List<NamedLock> inOrder = new ArrayList<>();

  private final Multiset<NamedLock> ofSession = HashMultiset.create();

  /**
   * The locks that were added to {@link #ofSession} since the last unlock, the newest first. A
   * statement that runs again after a conflict must first give back its session locks, or it would
   * hold them twice; see {@code undoSince}.
   */
  private final Deque<NamedLock> undoable = new ArrayDeque<>();

  /**
   * How often the session has taken or released a lock of the session. A mark is a value of this
   * count.
   */
  private long changeCount;

  public SessionLocks(
      StoreLocks store, Supplier<Duration> timeout, Budget budget, Runnable checkCancelled) {
    this.budget = budget;
    this.store = store;
    this.timeout = timeout;
    this.checkCancelled = checkCancelled;
  }

  public long keptBytes() {
    return (long) LOCK_BYTES * (ofTransaction.size() + ofSession.elementSet().size())
        + (long) UNDO_BYTES * undoable.size();
  }

  /** Waits for the lock of a table, and keeps it for the transaction. */
  public void lockTable(TableSpec table, LockMode mode) {
    var _ =
        lockForTransaction(new NamedLock(LockName.ofTable(table.id()), mode), /* waits= */ true);
  }

  /** Whether the transaction holds a table in a mode that keeps all other writers out. */
  public boolean excludesWriters(TableSpec table) {
    return Stream.of(LockMode.SHARE_ROW_EXCLUSIVE, LockMode.EXCLUSIVE, LockMode.ACCESS_EXCLUSIVE)
        .anyMatch(mode -> isHeld(new NamedLock(LockName.ofTable(table.id()), mode)));
  }

  /**
   * Raises the weaker lock of DDL to EXCLUSIVE. Call it before the transaction writes or locks rows
   * of a table that it has changed. The transaction takes no row locks in such a table, so no other
   * transaction may have any. The two weaker modes of DDL still let other transactions lock rows;
   * ACCESS EXCLUSIVE does not, and needs no raise.
   */
  public void excludeRowLocks(LockName table) {
    Predicate<LockMode> holds = mode -> isHeld(new NamedLock(table, mode));
    if ((holds.test(LockMode.SHARE_UPDATE_EXCLUSIVE) || holds.test(LockMode.SHARE_ROW_EXCLUSIVE))
        && !holds.test(LockMode.ACCESS_EXCLUSIVE)) {
      var _ = lockForTransaction(new NamedLock(table, LockMode.EXCLUSIVE), /* waits= */ true);
    }
  }

  /**
   * Like {@link #lockTable}, but it leaves the queue after short waits, and then asks again. A
   * waiting request holds up later ones, and these can pass in between.
   */
  public void lockGently(TableSpec table, LockMode mode) {
    lockGently(new NamedLock(LockName.ofTable(table.id()), mode), () -> {});
  }

  private void lockGently(NamedLock lock, Runnable meanwhile) {
    Duration waited = Duration.ZERO;
    for (int attempt = 1; !isHeld(lock); attempt++) {
      Duration wait = Comparators.min(GENTLE_WAIT_STEP.multipliedBy(attempt), GENTLE_WAIT_MAX);
      waited = waited.plus(wait);
      try {
        var _ =
            store.acquire(lock, new StoreLocks.Patience(/* waits= */ true, wait), checkCancelled);
        ofTransaction.add(lock);
        inOrder.add(lock);
      } catch (SqlException e) {
        // The end of a short wait is reported like a lock timeout. It is a real one only if the
        // session has a timeout (zero means none), and the waits together have reached it.
        if (e.state() != SqlState.LOCK_NOT_AVAILABLE
            || (!timeout.get().isZero() && waited.compareTo(timeout.get()) >= 0)) {
          throw e;
        } else if (attempt % GENTLE_WAITS_PER_PAUSE == 0) {
          meanwhile.run();
        }
      }
    }
  }

  /**
   * Takes all these locks for the transaction, or none. If one is busy, it releases the others
   * while it waits, because their holders may lock in any order. Only after many such rounds does
   * it keep them, and risk a deadlock.
   */
  public boolean lockAll(List<NamedLock> locks, boolean waits) {
    return lockAll(locks, busy -> waits && lockForTransaction(busy, /* waits= */ true));
  }

  /**
   * Like {@link #lockAll}, but it waits as {@link #lockGently} does, and does other work every few
   * seconds.
   */
  public void lockAllGently(Collection<TableSpec> tables, LockMode mode, Runnable meanwhile) {
    boolean _ =
        lockAll(
            tables.stream()
                .map(table -> new NamedLock(LockName.ofTable(table.id()), mode))
                .toList(),
            busy -> {
              lockGently(busy, meanwhile);
              return true;
            });
  }

  /**
   * Tries all locks without waiting. If one is busy, it gives back those of this call, and waits
   * for the busy lock. The next round begins with that lock held.
   *
   * @param await waits for a lock and takes it; false if the caller may not wait
   */
  private boolean lockAll(List<NamedLock> locks, Predicate<NamedLock> await) {
    int before = savepoint();
    for (int round = 0; ; round++) {
      Optional<NamedLock> busy =
          locks.stream().filter(lock -> !lockForTransaction(lock, /* waits= */ false)).findFirst();
      if (busy.isEmpty()) {
        return true;
      } else if (round < BACK_OFFS_MAX) {
        rollBackTo(before);
      }
      if (!await.test(busy.get())) {
        return false;
      }
    }
  }

  /** Returns false if it would have to wait, and may not. */
  public boolean lockForTransaction(NamedLock lock, boolean waits) {
    // A temporary table belongs to this session alone, so it needs no lock.
    if (lock.name().isTable() && Temporary.hasId(lock.name().key())) {
      return true;
    }
    boolean isGranted = acquire(lock, waits);
    if (isGranted && ofTransaction.add(lock)) {
      inOrder.add(lock);
    }
    return isGranted;
  }

  /** Returns false if it would have to wait, and may not. */
  public boolean lockForSession(NamedLock lock, boolean waits) {
    boolean isGranted = acquire(lock, waits);
    if (isGranted) {
      ofSession.add(lock);
      changeCount++;
      undoable.push(lock);
      if (undoable.size() > LOCKS_MAX) {
        undoable.removeLast();
      }
    }
    return isGranted;
  }

  private boolean acquire(NamedLock lock, boolean waits) {
    if (isHeld(lock)) {
      return true;
    } else if (!lock.name().isTable()
        && ofTransaction.size() + ofSession.elementSet().size() >= LOCKS_MAX) {
      throw SqlState.OUT_OF_MEMORY
          .error("a session holds at most %s locks", LOCKS_MAX)
          .withHint("Release advisory locks that are no longer needed.");
    } else if (!lock.name().isTable()) {
      budget.keep(LOCK_BYTES);
    }
    return store.acquire(lock, new StoreLocks.Patience(waits, timeout.get()), checkCancelled);
  }

  private boolean isHeld(NamedLock lock) {
    return ofTransaction.contains(lock) || (!lock.name().isTable() && ofSession.contains(lock));
  }

  /** Takes back one {@link #lockForSession}. Returns false if there was none. */
  public boolean unlock(NamedLock lock) {
    boolean wasHeld = ofSession.remove(lock);
    if (wasHeld) {
      onUnlocked(List.of(lock));
    }
    return wasHeld;
  }

  /** Ends the locks of the session, and leaves those of the transaction. */
  public void unlockAll() {
    List<NamedLock> all = List.copyOf(ofSession.elementSet());
    ofSession.clear();
    if (!all.isEmpty()) {
      onUnlocked(all);
    }
  }

  private void onUnlocked(List<NamedLock> locks) {
    changeCount++;
    undoable.clear();
    releaseUnheld(locks);
  }

  /** Names the present moment for {@link #rollBackTo}. A transaction begins at 0. */
  public int savepoint() {
    return inOrder.size();
  }

  /** Ends the locks that the transaction has taken after a savepoint. */
  public void rollBackTo(int savepoint) {
    List<NamedLock> later = inOrder.subList(savepoint, inOrder.size());
    later.forEach(ofTransaction::remove);
    releaseUnheld(later);
    later.clear();
  }

  /** Names the present moment for {@link #undoSince}. */
  public long mark() {
    return changeCount;
  }

  /**
   * Takes back the locks that the session has taken since a mark, so that its statements can run
   * again. Returns false, and does nothing, if the statements have released a lock, which another
   * session may have by now.
   */
  public boolean undoSince(long mark) {
    // Each lock since the mark has raised the count and added an element. An unlock raises the
    // count too, but empties the list. So the list is too short after an unlock, and also if it has
    // dropped old elements at its limit.
    if (changeCount - mark > undoable.size()) {
      return false;
    }
    List<NamedLock> undone = new ArrayList<>();
    for (; changeCount > mark; changeCount--) {
      undone.add(undoable.pop());
    }
    undone.forEach(ofSession::remove);
    releaseUnheld(undone);
    return true;
  }

  /** Whether it has locked the writers of a table out. */
  public boolean excludesWriters() {
    return inOrder.stream()
        .anyMatch(lock -> lock.name().isTable() && lock.mode().excludesWriters());
  }

  public boolean hasAdvisoryLocks() {
    return hasSessionLocks() || Iterables.any(inOrder, lock -> !lock.name().isTable());
  }

  /** Whether a lock would outlast a rollback. */
  public boolean hasSessionLocks() {
    return !ofSession.isEmpty();
  }

  /**
   * Releases at the store those of these locks that neither the transaction nor the session still
   * holds. The store has each lock only once, even if both have taken it.
   */
  private void releaseUnheld(List<NamedLock> locks) {
    if (!locks.isEmpty()) {
      store.release(
          Iterables.any(locks, this::isHeld)
              ? locks.stream().filter(lock -> !isHeld(lock)).toList()
              : locks);
    }
  }
}
