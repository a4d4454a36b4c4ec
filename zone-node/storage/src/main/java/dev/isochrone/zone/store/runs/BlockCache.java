package dev.isochrone.zone.store.runs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Caches parts of a store's runs, within one size limit. There are two kinds. A <b>section</b> is
 * the index and the Bloom filter of a group of data blocks. Sections come first, because a get
 * needs one of each run; <b>data blocks</b>, which have the entries, take the rest. Thread-safe.
 */
final class BlockCache {
  /** Estimated size of a part's objects and map entries, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 220;

  /**
   * Only one in this many hits is reported to Caffeine as a <b>use</b>, which protects the block
   * from eviction. Caffeine relinks an old object for each reported hit, which costs the garbage
   * collector more than the lookup.
   */
  private static final int HITS_PER_USE = 8;

  private record Place(long run, long offset) {}

  /**
   * The size of a cached section, and how to evict it. The run itself points to the section,
   * because a lookup in this cache would cost more than the section's filter saves.
   */
  private record Held(int bytes, Runnable release) {}

  private final Cache<Place, Block> blocks =
      Caffeine.newBuilder()
          .maximumWeight(0)
          .<Place, Block>weigher((place, block) -> OVERHEAD_BYTES + block.memoryBytes())
          .executor(Runnable::run)
          .build();

  // Caffeine sees only the loads of a section. It keeps those that are loaded again and again.
  private final Cache<Place, Held> sections =
      Caffeine.newBuilder()
          .maximumWeight(0)
          .<Place, Held>weigher((place, held) -> OVERHEAD_BYTES + held.bytes())
          .<Place, Held>removalListener(
              (place, held, cause) -> Objects.requireNonNull(held).release().run())
          .executor(Runnable::run)
          .build();

  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  @Nullable Block find(long run, BlockHandle handle) {
    Place place = new Place(run, handle.offset());
    Block block = blocks.policy().getIfPresentQuietly(place);
    (block == null ? misses : hits).increment();
    if (block != null && block.countHit() % HITS_PER_USE == 0) {
      var _ = blocks.getIfPresent(place);
    }
    return block;
  }

  /** Unlike {@link #find}, it counts neither as a hit nor as a use. */
  boolean contains(long run, BlockHandle handle) {
    return blocks.asMap().containsKey(new Place(run, handle.offset()));
  }

  /** Unlike {@link #find}, it counts neither as a hit nor as a use, so gets can evict the block. */
  @Nullable Block findQuietly(long run, BlockHandle handle) {
    return blocks.policy().getIfPresentQuietly(new Place(run, handle.offset()));
  }

  /** Whether a long scan may add blocks. Such scans leave a quarter of the cache free. */
  boolean hasRoomForScans() {
    return bytesOf(blocks) < limitOf(blocks).getMaximum() / 4 * 3;
  }

  void add(long run, BlockHandle handle, Block block) {
    blocks.put(new Place(run, handle.offset()), block);
  }

  /** Counts a section that a run keeps, and tells the run when to let go of it. */
  void hold(long run, BlockHandle handle, int bytes, Runnable release) {
    sections.put(new Place(run, handle.offset()), new Held(bytes, release));
    fitBlocks();
  }

  /** Forgets the parts of all other runs, whose past use would keep new ones out. */
  void retain(Set<Long> runs) {
    blocks.asMap().keySet().removeIf(place -> !runs.contains(place.run()));
    sections.asMap().keySet().removeIf(place -> !runs.contains(place.run()));
    fitBlocks();
  }

  void resize(long bytesMax) {
    limitOf(sections).setMaximum(bytesMax);
    fitBlocks();
  }

  /**
   * Gives the data blocks what the sections leave. The sections' limit is that of the whole cache.
   */
  private void fitBlocks() {
    limitOf(blocks).setMaximum(Math.max(0, limitOf(sections).getMaximum() - bytesOf(sections)));
  }

  ReplicaStatus.RowCache counts() {
    return new ReplicaStatus.RowCache(
        hits.sum(), misses.sum(), bytesOf(blocks) + bytesOf(sections));
  }

  private static long bytesOf(Cache<Place, ?> cache) {
    return limitOf(cache).weightedSize().orElse(0);
  }

  private static Policy.Eviction<Place, ?> limitOf(Cache<Place, ?> cache) {
    return cache.policy().eviction().orElseThrow();
  }
}
