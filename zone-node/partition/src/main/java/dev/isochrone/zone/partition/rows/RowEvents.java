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
 * When commits have done what the versions of a row don't show: checked it, or given it another
 * key. The times are upper bounds, and cover only what this replica has applied since it got the
 * row. Apply must not read them. Thread-safe.
 */
public final class RowEvents {
  private static final int KEY_CHANGES_MAX = 1_024;
  private static final int WATCHED_PER_SWEEP = 1_000;

  /** By the hashes of the former keys, the oldest first. */
  @GuardedBy("this") private final Map<Integer, HlcTimestamp> keyChanges = new LinkedHashMap<>();

  @GuardedBy("this") private HlcTimestamp forgottenKeyChange = HlcTimestamp.MIN;

  /** Checks are frequent, so only watched rows have times of their own. */
  private final Map<StoredKey, HlcTimestamp> watched = new ConcurrentHashMap<>();

  private final Map<Integer, HlcTimestamp> tableWrites = new ConcurrentHashMap<>();

  private volatile HlcTimestamp lastCheck = HlcTimestamp.MIN;

  private final AtomicInteger sweepCredit = new AtomicInteger();

  /** Notes a commit for {@link #writtenAt}. */
  void onWrites(List<Mutation> mutations, HlcTimestamp at) {
    for (Mutation mutation : mutations) {
      if (!mutation.isCheck() && mutation.effect() != Mutation.Effect.ERASURE) {
        tableWrites.put(mutation.key().tableId(), at);
      }
    }
  }

  /** Call it before readers can see the mutation. */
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

  public synchronized HlcTimestamp keyChangedAt(StoredKey key) {
    return keyChanges.getOrDefault(key.hashCode(), forgottenKeyChange);
  }

  /** The last commit that has written any row of a table. Expiry and erasures don't count. */
  public HlcTimestamp writtenAt(int tableId) {
    return tableWrites.getOrDefault(tableId, HlcTimestamp.MIN);
  }

  public HlcTimestamp checkedAt(StoredKey key) {
    HlcTimestamp own = watched.get(key);
    return own == null ? lastCheck : own;
  }

  /** Keeps the checks of other rows from raising {@link #checkedAt} for this one. */
  public synchronized void watch(StoredKey key) {
    watched.putIfAbsent(key, lastCheck);
  }

  /**
   * Call it regularly. With many watched rows most calls do nothing, which bounds their mean cost.
   */
  public void watchOnly(Predicate<StoredKey> isNeeded) {
    if (sweepCredit.addAndGet(WATCHED_PER_SWEEP) >= watched.size()) {
      sweepCredit.set(0);
      watched.keySet().removeIf(isNeeded.negate());
    }
  }
}
