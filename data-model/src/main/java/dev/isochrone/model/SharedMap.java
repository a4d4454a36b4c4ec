package dev.isochrone.model;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose versions share what they have in common. It keeps its entries in
 * chunks, and a change copies one chunk and the list of chunks. That suits up to about 100,000
 * entries. Thread-safe.
 *
 * <p>Two versions have most chunks in common, so {@link Delta} finds their differences without a
 * look at most values. A {@link Summary}, such as a sum or an index of all values, uses these
 * differences to derive its result for one version from that for another.
 */
@SuppressWarnings("JdkObsolete") // Released records have components of the type SortedMap.
public final class SharedMap<K extends Comparable<K>, V> extends AbstractMap<K, V>
    implements SortedMap<K, V> {
  private static final int CHUNK_MAX = 64;

  // The keys in ascending chunks, none of them empty. The values are in chunks of the same lengths.
  private final List<List<K>> keys;
  private final Values<V> values;

  private SharedMap(List<List<K>> keys, Values<V> values) {
    this.keys = keys;
    this.values = values;
  }

  public static <K extends Comparable<K>, V> SharedMap<K, V> empty() {
    return new SharedMap<K, V>(List.of(), new Values<>(List.of(), 0, new ConcurrentHashMap<>()));
  }

  /** Returns a shared map as it is, and copies any other one. */
  public static <K extends Comparable<K>, V> SharedMap<K, V> copyOf(Map<K, V> map) {
    if (map instanceof SharedMap<K, V> shared) {
      return shared;
    }
    Map<K, V> sorted = new TreeMap<>(map);
    return new SharedMap<>(
        cut(List.copyOf(sorted.keySet()), CHUNK_MAX),
        new Values<>(
            cut(List.copyOf(sorted.values()), CHUNK_MAX), map.size(), new ConcurrentHashMap<>()));
  }

  /** A version in which the key has this value. */
  public SharedMap<K, V> with(K key, V value) {
    return isEmpty() ? copyOf(Map.of(key, value)) : edit(key, List.of(key), List.of(value));
  }

  public SharedMap<K, V> without(K key) {
    return containsKey(key) ? edit(key, List.of(), List.of()) : this;
  }

  /**
   * Removes the key's entry, if there is one, and inserts the new entries, one or none, in its
   * place.
   */
  private SharedMap<K, V> edit(K key, List<K> newKeys, List<V> newValues) {
    int chunk = chunkOf(key);
    int found = Collections.binarySearch(keys.get(chunk), key);
    int from = found < 0 ? ~found : found;
    int to = found < 0 ? from : from + 1;
    return new SharedMap<>(
        spliceChunk(keys, chunk, from, to, newKeys),
        new Values<>(
            spliceChunk(values.chunks, chunk, from, to, newValues),
            size() + newKeys.size() - (to - from),
            values.lines));
  }

  private static <T> List<List<T>> spliceChunk(
      List<List<T>> chunks, int chunk, int from, int to, List<T> items) {
    List<T> edited = splice(chunks.get(chunk), from, to, items);
    boolean fits = !edited.isEmpty() && edited.size() <= CHUNK_MAX;
    return splice(
        chunks, chunk, chunk + 1, fits ? List.of(edited) : cut(edited, CHUNK_MAX / 2 + 1));
  }

  private static <T> List<T> splice(List<T> list, int from, int to, List<T> items) {
    List<T> copy = new ArrayList<>(list);
    copy.subList(from, to).clear();
    copy.addAll(from, items);
    return copy;
  }

  private static <T> List<List<T>> cut(List<T> items, int length) {
    List<List<T>> chunks = new ArrayList<>();
    for (int from = 0; from < items.size(); from += length) {
      chunks.add(new ArrayList<>(items.subList(from, Math.min(from + length, items.size()))));
    }
    return chunks;
  }

  /** The last chunk that does not begin after the key, or else the first one. */
  private int chunkOf(K key) {
    int low = 0;
    for (int high = keys.size() - 1; low < high; ) {
      int middle = (low + high + 1) / 2;
      if (keys.get(middle).get(0).compareTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  @Override
  @SuppressWarnings("unchecked") // Another type fails in the comparison, as in a TreeMap.
  public @Nullable V get(Object key) {
    int chunk = chunkOf((K) key);
    int found = isEmpty() ? -1 : Collections.binarySearch(keys.get(chunk), (K) key);
    return found < 0 ? null : values.chunks.get(chunk).get(found);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return values.size();
  }

  @Override
  public List<V> values() {
    return values;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return new Cursor<>(keys, 0, 0, SharedMap.this::entry);
      }

      @Override
      public int size() {
        return values.size();
      }
    };
  }

  /** The entries from this key on. */
  public Iterable<Entry<K, V>> from(K key) {
    int chunk = chunkOf(key);
    int found = isEmpty() ? 0 : Collections.binarySearch(keys.get(chunk), key);
    return () -> new Cursor<>(keys, chunk, found < 0 ? ~found : found, this::entry);
  }

  private Entry<K, V> entry(int chunk, int index) {
    return Map.entry(keys.get(chunk).get(index), values.chunks.get(chunk).get(index));
  }

  @Override
  public @Nullable Comparator<K> comparator() {
    return null;
  }

  @Override
  public SortedMap<K, V> subMap(K from, K to) {
    return copyWhile(from(from), key -> key.compareTo(to) < 0);
  }

  @Override
  public SortedMap<K, V> headMap(K to) {
    return copyWhile(entrySet(), key -> key.compareTo(to) < 0);
  }

  @Override
  public SortedMap<K, V> tailMap(K from) {
    return copyWhile(from(from), key -> true);
  }

  private SortedMap<K, V> copyWhile(Iterable<Entry<K, V>> entries, Predicate<K> isInside) {
    SortedMap<K, V> copy = new TreeMap<>();
    for (Entry<K, V> entry : entries) {
      if (!isInside.test(entry.getKey())) {
        break;
      }
      copy.put(entry.getKey(), entry.getValue());
    }
    return Collections.unmodifiableSortedMap(copy);
  }

  @Override
  public K firstKey() {
    return keySet().iterator().next();
  }

  @Override
  public K lastKey() {
    return Collections.max(isEmpty() ? List.<K>of() : keys.get(keys.size() - 1));
  }

  /** The values of one version, with their summaries. */
  static final class Values<V> extends AbstractList<V> {
    final List<List<V>> chunks;

    /** The result of each summary that was computed for this version. */
    final Map<Summary<V, ?>, Summary.Known<V, ?>> summaries = new ConcurrentHashMap<>();

    /**
     * For each summary, recent results from which the result of another version can be computed,
     * newest first. There is one for each <i>line</i> of versions that differ only a little from
     * one to the next. All versions of the map share this field.
     */
    final Map<Summary<V, ?>, List<Summary.Known<V, ?>>> lines;

    private final int size;

    Values(List<List<V>> chunks, int size, Map<Summary<V, ?>, List<Summary.Known<V, ?>>> lines) {
      this.chunks = chunks;
      this.size = size;
      this.lines = lines;
    }

    @Override
    public V get(int index) {
      int chunk = 0;
      int rest = index;
      while (rest >= chunks.get(chunk).size()) {
        rest -= chunks.get(chunk++).size();
      }
      return chunks.get(chunk).get(rest);
    }

    @Override
    public Iterator<V> iterator() {
      return new Cursor<>(chunks, 0, 0, (chunk, index) -> chunks.get(chunk).get(index));
    }

    @Override
    public int size() {
      return size;
    }
  }

  private static final class Cursor<T> implements Iterator<T> {
    interface Reader<T> {
      T at(int chunk, int index);
    }

    private final List<? extends List<?>> chunks;
    private final Reader<T> reader;
    private int chunk;
    private int index;

    Cursor(List<? extends List<?>> chunks, int chunk, int index, Reader<T> reader) {
      this.chunks = chunks;
      this.chunk = chunk;
      this.index = index;
      this.reader = reader;
    }

    @Override
    public boolean hasNext() {
      if (chunk < chunks.size() && index == chunks.get(chunk).size()) {
        chunk++;
        index = 0;
      }
      return chunk < chunks.size();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return reader.at(chunk, index++);
    }
  }
}
