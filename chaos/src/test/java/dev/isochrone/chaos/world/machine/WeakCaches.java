package dev.isochrone.chaos.world.machine;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import java.util.concurrent.ConcurrentMap;

/**
 * Stands in for Guava's maps with weak keys, which the product uses as caches. All identity hashes
 * are equal here, so a large one would take a fifth of a seed's time.
 */
public final class WeakCaches {
  private static final int ENTRIES_MAX = 4;

  private WeakCaches() {}

  public static <K, V> ConcurrentMap<K, V> create(MapMaker unusedOptions) {
    return CacheBuilder.newBuilder()
        .weakKeys()
        .concurrencyLevel(1)
        .maximumSize(ENTRIES_MAX)
        .<K, V>build()
        .asMap();
  }
}
