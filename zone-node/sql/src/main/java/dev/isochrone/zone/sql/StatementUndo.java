package dev.isochrone.zone.sql;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.zone.transaction.coordinator.LockedRows;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Undoes the failed attempts of one statement, so that it can run again after a conflict. Not
 * thread-safe.
 *
 * <p>The rows that an attempt has locked stay locked, so other writers can't fail the statement
 * forever. Locks on keys without a row are freed, because a row may be about to move to such a key.
 * At the end, the rows that only the failed attempts have locked are freed too.
 */
final class StatementUndo {

  private static final String SAVEPOINT = "statement";

  private final Transaction transaction;
  private final Waiter waiter;

  /** See {@code lockMark()}. */
  private final int lockMark;

  /** How many tables' definitions the transaction depended on before the statement. */
  private final int tableCount;

  /** The rows that the present attempt has locked. */
  private final List<StoredKey> locked = new ArrayList<>();

  /** The rows that only earlier attempts have locked. */
  private final Set<StoredKey> kept = new HashSet<>();

  /**
   * Whether a lock request has found that another writer changed rows which the transaction had
   * read. No further attempt can then succeed.
   */
  private boolean hasLostLock;

  StatementUndo(Transaction transaction, Waiter waiter) {
    this.transaction = transaction;
    this.waiter = waiter.uncancellable();
    this.lockMark = transaction.locking().mark();
    this.tableCount = transaction.tableCount();
    SqlErrors.throwIfRefused(transaction.savepoint(SAVEPOINT));
  }

  /** The position in the transaction's locks after which those of all attempts come. */
  int lockMark() {
    return lockMark;
  }

  /**
   * Notes the result of an attempt's request to lock these keys. A key counts as locked by this
   * attempt if it has a row, or if an earlier attempt has kept its lock. Any other key is in
   * neither collection, so {@code undo} frees it.
   */
  void onLocked(List<PlacedKey> keys, Outcome<LockedRows> outcome) {
    if (outcome instanceof Outcome.Refused<?> refused) {
      hasLostLock |= Refusals.is(Refusals.CHANGED, refused.refusal());
    } else if (outcome instanceof Outcome.Done<LockedRows> done) {
      for (int i = 0; i < keys.size(); i++) {
        StoredKey key = keys.get(i).stored();
        if (kept.remove(key) || done.value().rows().get(i).document().isPresent()) {
          locked.add(key);
        }
      }
    }
  }

  /**
   * Call it when the transaction's row locks have become stored locks, which are never given back.
   */
  void onStored() {
    locked.clear();
    kept.clear();
  }

  /**
   * Undoes the present attempt. Returns false if the transaction can't commit any more: it has lost
   * a lock, or the rollback to the savepoint is refused.
   *
   * <p>Otherwise it drops the dependencies on the tables that only this statement has added, and
   * frees all locks of the statement except those on the rows in {@code kept}.
   */
  boolean undo() {
    if (hasLostLock || transaction.rollBackTo(SAVEPOINT).isPresent()) {
      return false;
    }
    transaction.keepTables(tableCount);
    kept.addAll(locked);
    locked.clear();
    unlock(key -> !kept.contains(key));
    return true;
  }

  /**
   * Ends the statement, and frees the rows that only its failed attempts have locked. It frees
   * nothing if the release of the savepoint is refused, as it is once the transaction has ended.
   */
  void end() {
    if (transaction.release(SAVEPOINT).isEmpty() && !kept.isEmpty()) {
      unlock(kept::contains);
    }
  }

  private void unlock(Predicate<StoredKey> isUnwanted) {
    var _ = waiter.await(transaction.locking().unlockSince(lockMark, isUnwanted));
  }
}
