package dev.isochrone.zone.store.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The indexes of the segments that a node's readers use most. Thread-safe. */
public final class IndexCache {
  private record Key(Segments owner, long number) {}

  private record Built(Key key, SegmentIndex index) {}

  private final Cache<Key, SegmentIndex> indexes;

  /**
   * A full Caffeine cache can refuse a new entry over a hundred times. A reader that goes through
   * the rows of one segment would read the whole segment as often.
   */
  private volatile @Nullable Built last;

  public IndexCache(long bytesMax) {
    this.indexes =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher((Key key, SegmentIndex index) -> index.memoryBytes())
            .executor(Runnable::run)
            .build();
  }

  /** The index of a whole segment. If the cached one is shorter, one caller extends it. */
  SegmentIndex get(Segments owner, Segment segment, UnaryOperator<SegmentIndex> extend) {
    Key key = new Key(owner, segment.number());
    SegmentIndex cached = indexes.getIfPresent(key);
    if (cached != null && cached.end() >= segment.bytes()) {
      return cached;
    }
    Built built = last;
    SegmentIndex spare = built != null && built.key.equals(key) ? built.index : SegmentIndex.EMPTY;
    SegmentIndex whole =
        Objects.requireNonNull(
            indexes
                .asMap()
                .compute(key, (any, index) -> extend.apply(index == null ? spare : index)));
    last = new Built(key, whole);
    return whole;
  }

  void remove(Segments owner, Segment segment) {
    indexes.invalidate(new Key(owner, segment.number()));
  }
}
