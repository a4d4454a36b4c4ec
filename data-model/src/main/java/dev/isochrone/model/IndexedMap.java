package dev.isochrone.model;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable sorted map that carries an <i>index</i>: any object that is computed from its
 * values, at the first use. A record can't have a field for a cache. With this map as a component,
 * it has quick look-ups all the same. Thread-safe.
 */
@SuppressWarnings("JdkObsolete") // Released records have components of the type SortedMap.
public final class IndexedMap<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
  private final SortedMap<K, V> entries;
  private final Function<Collection<V>, ?> indexer;
  private volatile @Nullable Object index;

  /** Copies the map. The index is a function of its values. */
  public IndexedMap(SortedMap<K, V> map, Function<Collection<V>, ?> indexer) {
    this.entries = Collections.unmodifiableSortedMap(new TreeMap<>(map));
    this.indexer = indexer;
  }

  /**
   * The index of a map, which must be an {@code IndexedMap}. The caller must know the index's type.
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The caller knows its indexer.
  public static <I> I indexOf(SortedMap<?, ?> map) {
    return (I) ((IndexedMap<?, ?>) map).index();
  }

  private Object index() {
    Object known = index;
    if (known == null) {
      known = indexer.apply(entries.values());
      index = known;
    }
    return known;
  }

  @Override
  public @Nullable V get(Object key) {
    return entries.get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return entries.containsKey(key);
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return entries.entrySet();
  }

  @Override
  public Set<K> keySet() {
    return entries.keySet();
  }

  @Override
  public Collection<V> values() {
    return entries.values();
  }

  @Override
  public @Nullable Comparator<? super K> comparator() {
    return entries.comparator();
  }

  @Override
  public SortedMap<K, V> subMap(K from, K to) {
    return entries.subMap(from, to);
  }

  @Override
  public SortedMap<K, V> headMap(K to) {
    return entries.headMap(to);
  }

  @Override
  public SortedMap<K, V> tailMap(K from) {
    return entries.tailMap(from);
  }

  @Override
  public K firstKey() {
    return entries.firstKey();
  }

  @Override
  public K lastKey() {
    return entries.lastKey();
  }
}
