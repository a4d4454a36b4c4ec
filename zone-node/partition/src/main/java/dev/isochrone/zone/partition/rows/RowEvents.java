package dev.isochrone.zone.partition.rows;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Remembers in memory when commits have done things that the versions of a row don't show.
 * Thread-safe.
 *
 * <ul>
 *   <li>{@link #checkedAt}: a commit has checked the row, as the insert of a child checks its
 *       parent. A transaction that deletes the parent asks, to learn whether it may have missed a
 *       child.
 *   <li>{@code keyChangedAt}: an update has given the row another key. A statement that may have
 *       lost sight of that row runs again.
 *   <li>{@link #writtenAt}: a commit has written any row of a table. The holder of a table lock
 *       asks for that.
 * </ul>
 *
 * <p>The times are upper bounds, and cover only what this replica has applied since it got the row.
 * Replicas differ in them, so apply must not read them.
 */
public final class RowEvents {
  private static final int KEY_CHANGES_MAX = 1_024;
  private static final int WATCHED_PER_SWEEP = 1_000;

  /** By the hashes of the former keys, the oldest first. */
  @GuardedBy("this") private final Map<Integer, HlcTimestamp> keyChanges = new LinkedHashMap<>();

  /**
   * The latest time that was evicted from {@code keyChanges}. It is the answer for all other keys.
   */
  @GuardedBy("this") private HlcTimestamp forgottenKeyChange = HlcTimestamp.MIN;

  /**
   * The last check of each watched row. Checks are frequent, so all other rows share {@code
   * lastCheck}.
   */
  private final Map<StoredKey, HlcTimestamp> watched = new ConcurrentHashMap<>();

  private final Map<Integer, HlcTimestamp> tableWrites = new ConcurrentHashMap<>();

  private volatile HlcTimestamp lastCheck = HlcTimestamp.MIN;

  /**
   * Grows by 1,000 with each call of {@code watchOnly}, until it pays for a look at all watched
   * rows.
   */
  private final AtomicInteger sweepCredit = new AtomicInteger();

  /** Notes a commit for {@link #writtenAt}. */
  void onWrites(List<Mutation> mutations, HlcTimestamp at) {
    for (Mutation mutation : mutations) {
      if (!mutation.isCheck() && mutation.effect() != Mutation.Effect.ERASURE) {
        tableWrites.put(mutation.key().tableId(), at);
      }
    }
  }

  /** Notes a check or a change of a key. Call it before readers can see the mutation. */
  void onCommit(Mutation mutation, HlcTimestamp at) {

    if (mutation.effect() == Mutation.Effect.KEY_CHANGE) {
      onKeyChange(mutation.key().hashCode(), at);
    } else if (mutation.isCheck()) {
      synchronized (this) {
        lastCheck = at;
        watched.replace(mutation.key(), at);
      }
    }
  }

  private synchronized void onKeyChange(int hash, HlcTimestamp at) {
    keyChanges.remove(hash);
    keyChanges.put(hash, at);
    if (keyChanges.size() > KEY_CHANGES_MAX) {
      Iterator<HlcTimestamp> oldest = keyChanges.values().iterator();
      forgottenKeyChange = oldest.next();
      oldest.remove();
    }
  }

  /** An upper bound of the time at which an update last moved a row away from this key. */
  public synchronized HlcTimestamp keyChangedAt(StoredKey key) {
    return keyChanges.getOrDefault(key.hashCode(), forgottenKeyChange);
  }

  /** The last commit that has written any row of a table. Expiry and erasures don't count. */
  public HlcTimestamp writtenAt(int tableId) {
    return tableWrites.getOrDefault(tableId, HlcTimestamp.MIN);
  }

  /**
   * An upper bound of the time at which a commit last checked this row. Unless the row is watched,
   * it is the time of the last check of any row.
   */
  public HlcTimestamp checkedAt(StoredKey key) {
    HlcTimestamp own = watched.get(key);
    return own == null ? lastCheck : own;
  }

  /**
   * Keeps the checks of other rows from raising {@link #checkedAt} for this one. The leader calls
   * it when a transaction locks the row to delete it or to change a unique column. That transaction
   * will ask for {@code checkedAt}, and the checks of unrelated rows would be false alarms.
   */
  public synchronized void watch(StoredKey key) {
    watched.putIfAbsent(key, lastCheck);
  }

  /**
   * Stops watching the rows that are no longer needed. Call it regularly. With many watched rows,
   * most calls do nothing, so that a call examines about 1,000 rows on average.
   */
  public void watchOnly(Predicate<StoredKey> isNeeded) {
    if (sweepCredit.addAndGet(WATCHED_PER_SWEEP) >= watched.size()) {
      sweepCredit.set(0);
      watched.keySet().removeIf(isNeeded.negate());
    }
  }
}
