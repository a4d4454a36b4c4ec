package dev.isochrone.zone.store.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Caches the indexes of the segments that a node's readers use most. A segment is a file of
 * history, and its index finds the blocks that have the former versions of a row. Readers build an
 * index by reading the segment. A segment can grow, so an index may cover only its beginning.
 * Thread-safe.
 */
public final class IndexCache {
  private record Built(long fileId, SegmentIndex index) {}

  /** By the ids of files, so replicas that share a file share its index. */
  private final Cache<Long, SegmentIndex> indexes;

  /**
   * The index that was built last, in case the cache has not admitted it. A full Caffeine cache can
   * refuse a new entry over a hundred times, and a reader that goes through the rows of one segment
   * would then read the whole segment as often.
   */
  private volatile @Nullable Built last;

  public IndexCache(long bytesMax) {
    this.indexes =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher((Long fileId, SegmentIndex index) -> index.memoryBytes())
            .executor(Runnable::run)
            .build();
  }

  /** The index of a whole segment. If the cached one is shorter, one caller extends it. */
  SegmentIndex get(Segment segment, UnaryOperator<SegmentIndex> extend) {
    long key = segment.fileId();
    SegmentIndex cached = indexes.getIfPresent(key);
    if (cached != null && cached.end() >= segment.bytes()) {
      return cached;
    }
    Built built = last;
    SegmentIndex spare = built != null && built.fileId == key ? built.index : SegmentIndex.EMPTY;
    SegmentIndex whole =
        Objects.requireNonNull(
            indexes
                .asMap()
                .compute(key, (any, index) -> extend.apply(index == null ? spare : index)));
    last = new Built(key, whole);
    return whole;
  }

  void remove(Segment segment) {
    indexes.invalidate(segment.fileId());
    last = null;
  }
}
