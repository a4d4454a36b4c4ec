package dev.isochrone.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * An index over a collection: it finds all values that have a given key. A value can have any
 * number of keys. The index is a {@link Summary}, so for the values of a {@link SharedMap} it is
 * updated from an earlier version instead of built again.
 */
public final class Grouping<K extends Comparable<K>, V> {
  /** A key of the index. Sorting by key and then by rank keeps each group together and in order. */
  private record Place<K extends Comparable<K>>(K key, long rank) implements Comparable<Place<K>> {
    @Override
    public int compareTo(Place<K> other) {
      int order = key.compareTo(other.key);
      return order != 0 ? order : Long.compare(rank, other.rank);
    }
  }

  private final Summary<V, SharedMap<Place<K>, V>> index;

  /**
   * Defines the groups.
   *
   * @param rank orders each group; unique, and below {@code Long.MAX_VALUE}
   */
  public Grouping(ToLongFunction<V> rank, Function<V, Collection<K>> keys) {
    this.index =
        new Summary<>(
            SharedMap.empty(),
            (map, value) -> {
              for (K key : keys.apply(value)) {
                map = map.with(new Place<>(key, rank.applyAsLong(value)), value);
              }
              return map;
            },
            (map, value) -> {
              for (K key : keys.apply(value)) {
                map = map.without(new Place<>(key, rank.applyAsLong(value)));
              }
              return map;
            });
  }

  public List<V> find(Collection<V> all, K key) {
    List<V> group = new ArrayList<>();
    for (Map.Entry<Place<K>, V> entry : index.of(all).from(new Place<>(key, Long.MIN_VALUE))) {
      if (!entry.getKey().key().equals(key)) {
        break;
      }
      group.add(entry.getValue());
    }
    return group;
  }

  /** The first value of each group, by ascending keys. */
  public List<V> firsts(Collection<V> all) {
    SharedMap<Place<K>, V> map = index.of(all);
    List<V> firsts = new ArrayList<>();
    for (var rest = map.entrySet().iterator(); rest.hasNext(); ) {
      Map.Entry<Place<K>, V> first = rest.next();
      firsts.add(first.getValue());
      // No rank is this high, so the iteration continues with the next group.
      rest = map.from(new Place<>(first.getKey().key(), Long.MAX_VALUE)).iterator();
    }
    return firsts;
  }
}
