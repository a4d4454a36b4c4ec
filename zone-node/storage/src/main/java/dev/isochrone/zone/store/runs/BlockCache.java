package dev.isochrone.zone.store.runs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The decoded blocks and filters of a store that were used most, within a size limit. Thread-safe.
 */
final class BlockCache {
  /** Estimated size of a block's objects and map entries, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 220;

  private record Place(long run, long offset) {}

  private final Cache<Place, Object> blocks =
      Caffeine.newBuilder()
          .maximumWeight(0)
          .<Place, Object>weigher((place, block) -> weigh(block))
          .executor(Runnable::run)
          .recordStats()
          .build();

  /** Returns a block from the cache, or reads it. Readers don't wait for each other. */
  <T> T get(long run, BlockHandle handle, Class<T> type, Supplier<T> read) {
    Place place = new Place(run, handle.offset());
    Object block = blocks.getIfPresent(place);
    if (block == null) {
      block = read.get();
      blocks.put(place, block);
    }
    return type.cast(block);
  }

  /** Forgets the blocks of all other runs, whose past use would keep new blocks out. */
  void retain(Set<Long> runs) {
    blocks.asMap().keySet().removeIf(place -> !runs.contains(place.run()));
  }

  void resize(long bytesMax) {
    blocks.policy().eviction().orElseThrow().setMaximum(bytesMax);
  }

  ReplicaStatus.RowCache counts() {
    return new ReplicaStatus.RowCache(
        blocks.stats().hitCount(),
        blocks.stats().missCount(),
        blocks.policy().eviction().orElseThrow().weightedSize().orElse(0));
  }

  private static int weigh(Object cached) {
    return OVERHEAD_BYTES
        + (cached instanceof Block block
            ? block.memoryBytes()
            : ((BloomFilter) cached).words().length());
  }
}
