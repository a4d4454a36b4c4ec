package dev.isochrone.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * A function of a collection that can take values in and out in any order, such as a sum or an
 * index. The values of a {@link SharedMap} remember its result, and another version updates that by
 * the {@link Delta}. So keep a summary in a constant. Thread-safe.
 *
 * @param <R> immutable
 */
public final class Summary<V, R> {
  record Known<V, R>(List<List<V>> chunks, R result) {}

  private final Known<V, R> none;
  private final BiFunction<R, V, R> add;
  private final BiFunction<R, V, R> remove;

  Summary(R empty, BiFunction<R, V, R> add, BiFunction<R, V, R> remove) {
    this.none = new Known<>(List.of(), empty);
    this.add = add;
    this.remove = remove;
  }

  /** A sum, which may overflow. */
  public static <V> Summary<V, Long> sum(ToLongFunction<V> term) {
    return new Summary<>(
        0L,
        (sum, value) -> sum + term.applyAsLong(value),
        (sum, value) -> sum - term.applyAsLong(value));
  }

  /**
   * A map with an entry for each value that has an image. {@link #of} throws an {@code
   * IllegalArgumentException} if two of them have the same id.
   */
  public static <V, T> Summary<V, SharedMap<Integer, T>> byId(
      ToIntFunction<V> id, Function<V, Optional<T>> image) {
    return new Summary<>(
        SharedMap.empty(),
        (map, value) ->
            image.apply(value).map(its -> addNew(map, id.applyAsInt(value), its)).orElse(map),
        (map, value) -> image.apply(value).isPresent() ? map.without(id.applyAsInt(value)) : map);
  }

  private static <T> SharedMap<Integer, T> addNew(SharedMap<Integer, T> map, int id, T value) {
    if (map.containsKey(id)) {
      throw new IllegalArgumentException("two tables have the id " + id);
    }
    return map.with(id, value);
  }

  @SuppressWarnings("unchecked") // Only this summary stores results under itself.
  public R of(Collection<V> all) {
    if (!(all instanceof SharedMap.Values<V> values)) {
      return update(none, List.of(List.copyOf(all))).result();
    }
    Known<V, R> known = (Known<V, R>) values.summaries.get(this);
    if (known == null) {
      known = update((Known<V, R>) values.latest.getOrDefault(this, none), values.chunks);
      values.summaries.put(this, known);
      values.latest.put(this, known);
    }
    return known.result();
  }

  private Known<V, R> update(Known<V, R> known, List<List<V>> chunks) {
    Delta<V> delta = Delta.ofChunks(known.chunks(), chunks);
    R result = known.result();
    for (V value : delta.removed()) {
      result = remove.apply(result, value);
    }
    for (V value : delta.added()) {
      result = add.apply(result, value);
    }
    return new Known<>(chunks, result);
  }
}
