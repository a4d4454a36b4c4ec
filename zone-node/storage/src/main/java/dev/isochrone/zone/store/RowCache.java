package dev.isochrone.zone.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.memory.RowTable;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/**
 * Caches single rows of the engine, and the absence of rows, within a size limit. It sits between
 * memtables and engine, and has two parts. The rows of the latest flushes stay as they are, so that
 * a frequently written row is not read back after each flush. Behind them are the rows that readers
 * fetched from the engine. A {@link KeyFilter} answers for most rows that a new table lacks.
 * Thread-safe.
 *
 * <p>If a reader did not find a row in the memtables, the cached row is never older than the
 * engine's. <em>Why:</em> a flush first commits the engine's transaction, then increments the
 * generation, forgets the fetched rows that it replaced and adds its own ({@link #putFlushed}), and
 * then removes the memtable from the view. The flushes that stay are always the latest ones, and
 * are searched newest first. A reader notes the generation before it takes its engine snapshot.
 *
 * <ul>
 *   <li>If the reader's snapshot is older than the transaction, so is the generation it noted. It
 *       caches its row under the read lock, and only if the generation is unchanged. So either the
 *       row is dropped, or it is cached before the flush gets the write lock, and the flush then
 *       forgets it.
 *   <li>If the reader noted the new generation, its snapshot contains the transaction.
 *   <li>Between the transaction and the flush's update, the cache may still have an old row. Only a
 *       reader that missed the new row in memory can find it. The new row stays in memory until
 *       after the update, so this reader took its view before the row was written, and the old row
 *       is a correct result.
 * </ul>
 *
 * <p>The generation must not change before the transaction: a reader could then note the new
 * generation and still take a snapshot without the transaction.
 */
final class RowCache {
  /** Estimated size of a fetched row's objects and map entries, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 280;

  /** Each flush that stays costs every miss another search. */
  private static final int FLUSHES_MAX = 3;

  /** A filter gets this part of the limit. It is dropped when the limit has halved. */
  private static final int FILTERS_PER_CACHE = 16;

  private volatile long bytesMax;
  private final Cache<StoredKey, Optional<StoredRow>> fetched;
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /** Incremented under the write lock. */
  private final AtomicLong generation = new AtomicLong();

  /** Newest first. Changed under this object's lock. */
  private volatile List<RowTable> flushes = List.of();

  /** Changed under this object's lock. */
  private volatile Optional<KeyFilter> filter = Optional.empty();

  /**
   * Creates an empty cache.
   *
   * @param bytesMax the size limit, of which flushes take up to three quarters; 0 disables the
   *     cache
   */
  RowCache(long bytesMax) {
    this.bytesMax = bytesMax;
    this.fetched =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher(RowCache::weigh)
            .executor(Runnable::run) // Maintenance is short and needs no thread pool.
            .build();
  }

  /**
   * The row from the cache or else from {@code engine}, which must take its snapshot inside the
   * call.
   *
   * @param keep whether a row from the engine is cached
   */
  Optional<StoredRow> newest(
      StoredKey key, boolean keep, Function<StoredKey, Optional<StoredRow>> engine) {
    if (bytesMax == 0) {
      return engine.apply(key);
    } else if (filter.filter(keys -> keys.excludes(key)).isPresent()) {
      hits.increment();
      return Optional.empty();
    }
    for (RowTable flush : flushes) {
      StoredRow written = flush.newest(key);
      if (written != null) {
        hits.increment();
        return written.isRemoved() ? Optional.empty() : Optional.of(written);
      }
    }
    Optional<StoredRow> cached = fetched.getIfPresent(key);
    if (cached != null) {
      hits.increment();
      return cached;
    }
    misses.increment();
    long generationBefore = generation.get();
    Optional<StoredRow> row = engine.apply(key);
    if (keep) {
      put(key, row, generationBefore);
    }
    return row;
  }

  private void put(StoredKey key, Optional<StoredRow> row, long expectedGeneration) {
    lock.readLock().lock();
    try {
      if (expectedGeneration == generation.get()) {
        fetched.put(key, row);
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Notes the keys of rows that the engine is about to receive. */
  void beforeFlush(RowTable rows, KvEngine engine) {
    if (!rows.isEmpty()) {
      rows.forEachKey(filterWithRoom(engine)::add);
    }
  }

  private synchronized KeyFilter filterWithRoom(KvEngine engine) {
    KeyFilter next =
        filter
            .filter(keys -> !keys.isFull())
            .orElseGet(() -> new KeyFilter(engine, bytesMax / FILTERS_PER_CACHE));
    filter = Optional.of(next);
    return next;
  }

  /** Caches the rows that the engine has just received. They must still be in the memtables. */
  void putFlushed(RowTable written) {
    if (written.isEmpty()) {
      return;
    }
    advanceGeneration();
    written.forEachKey(fetched::invalidate);
    synchronized (this) {
      List<RowTable> latest = new ArrayList<>(flushes);
      latest.add(0, written);
      keepLatest(latest);
    }
  }

  /** Changes the size limit, and evicts what exceeds it. */
  synchronized void resize(long newBytesMax) {
    if (newBytesMax != bytesMax) {
      bytesMax = newBytesMax;
      keepLatest(new ArrayList<>(flushes));
    }
  }

  /**
   * Removes all rows, because the engine's content was replaced. Readers must not use the new
   * content before this returns.
   */
  void clear() {
    advanceGeneration();
    fetched.invalidateAll();
    synchronized (this) {
      filter = Optional.empty();
      keepLatest(new ArrayList<>());
    }
  }

  private synchronized void keepLatest(List<RowTable> latest) {
    while (latest.size() > FLUSHES_MAX || bytesOf(latest) > bytesMax / 4 * 3) {
      latest.remove(latest.size() - 1);
    }
    flushes = List.copyOf(latest);
    filter = filter.filter(keys -> keys.bytes() <= 2 * bytesMax / FILTERS_PER_CACHE);
    fetched.policy().eviction().orElseThrow().setMaximum(Math.max(0, bytesMax - keptBytes()));
  }

  private long keptBytes() {
    return bytesOf(flushes) + filter.map(KeyFilter::bytes).orElse(0L);
  }

  private void advanceGeneration() {
    lock.writeLock().lock();
    try {
      long unused = generation.incrementAndGet();
    } finally {
      lock.writeLock().unlock();
    }
  }

  ReplicaStatus.RowCache counts() {
    long fetchedBytes = fetched.policy().eviction().orElseThrow().weightedSize().orElse(0);
    return new ReplicaStatus.RowCache(hits.sum(), misses.sum(), fetchedBytes + keptBytes());
  }

  private static long bytesOf(List<RowTable> tables) {
    return tables.stream().mapToLong(RowTable::bytes).sum();
  }

  private static int weigh(StoredKey key, Optional<StoredRow> row) {
    return OVERHEAD_BYTES
        + key.bytes().length()
        + row.map(storedRow -> storedRow.record().length()).orElse(0);
  }
}
