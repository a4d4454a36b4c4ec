package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/**
 * When commits have done what the versions of a row don't show: checked it, or given it another
 * key. The times are upper bounds, and cover only what this replica has applied since it got the
 * row. Apply must not read them. Thread-safe.
 */
public final class RowEvents {
  private static final int BUCKETS = 256;

  /** By the hashes of the former keys, because such updates are rare. */
  private final AtomicLongArray keyChanges = new AtomicLongArray(BUCKETS);

  /** Checks are frequent, so only watched rows have times of their own. */
  private final Map<StoredKey, HlcTimestamp> watched = new ConcurrentHashMap<>();

  private volatile HlcTimestamp lastCheck = HlcTimestamp.MIN;

  /** Call it before readers can see the mutation. */
  void onCommit(Mutation mutation, HlcTimestamp at) {
    if (mutation.effect() == Mutation.Effect.KEY_CHANGE) {
      keyChanges.set(bucket(mutation.key()), at.packed());
    } else if (mutation.isCheck()) {
      synchronized (this) {
        lastCheck = at;
        watched.replace(mutation.key(), at);
      }
    }
  }

  public HlcTimestamp keyChangedAt(StoredKey key) {
    return new HlcTimestamp(keyChanges.get(bucket(key)));
  }

  public HlcTimestamp checkedAt(StoredKey key) {
    HlcTimestamp own = watched.get(key);
    return own == null ? lastCheck : own;
  }

  /** Keeps the checks of other rows from raising {@link #checkedAt} for this one. */
  public synchronized void watch(StoredKey key) {
    watched.putIfAbsent(key, lastCheck);
  }

  public void watchOnly(Predicate<StoredKey> isNeeded) {
    watched.keySet().removeIf(isNeeded.negate());
  }

  private static int bucket(StoredKey key) {
    return Math.floorMod(key.hashCode(), BUCKETS);
  }
}
