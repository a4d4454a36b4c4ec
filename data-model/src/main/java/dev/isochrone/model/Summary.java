package dev.isochrone.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * A result that is computed from all values of a collection, such as a sum or an index, and is
 * updated instead of computed again. It is defined by how to add a value and how to remove one, in
 * any order.
 *
 * <p>Each version of a {@link SharedMap} remembers the result for its values. The result for a new
 * version starts from that of a similar version, and applies only their {@link Delta}. So if one of
 * 10,000 tables changes, an index of the tables removes one value and adds one. Results are
 * remembered for each summary object, so keep a summary in a constant. Thread-safe.
 *
 * @param <R> the result; immutable
 */
public final class Summary<V, R> {
  /**
   * How many lines keep a result to start from. A <i>line</i> is a series of versions of the map,
   * each similar to the one before it. For example, each open migration has its own line.
   */
  private static final int LINES_MAX = 8;

  /** A version that differs in at most so many values continues the line of another one. */
  private static final int STEP_VALUES_MAX = 32;

  /** The result for the version of the map that has these chunks of values. */
  record Known<V, R>(List<List<V>> chunks, R result) {}

  private record Step<V, R>(Known<V, R> from, Delta<V> delta) {
    Step(Known<V, R> from, List<List<V>> to) {
      this(from, Delta.ofChunks(from.chunks(), to));
    }

    int values() {
      return delta.removed().size() + delta.added().size();
    }
  }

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
   * A map from each value's id to its {@code image}. Values with an empty image are left out.
   * {@link #of} throws an {@code IllegalArgumentException} if two entries have the same id.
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
      return resultAfter(new Step<>(none, List.of(List.copyOf(all))));
    }
    Known<V, R> known = (Known<V, R>) values.summaries.get(this);
    return (known == null ? compute(values) : known).result();
  }

  private Known<V, R> compute(SharedMap.Values<V> values) {
    Step<V, R> step = shortestStep(values.lines.getOrDefault(this, List.of()), values.chunks);
    Known<V, R> known = new Known<>(values.chunks, resultAfter(step));
    values.summaries.put(this, known);
    values.lines.merge(this, List.of(known), (lines, only) -> continued(lines, step, known));
    return known;
  }

  /**
   * Chooses the known result to start from: the most recent one that is similar enough, or else the
   * one with the smallest difference.
   */
  @SuppressWarnings("unchecked")
  private Step<V, R> shortestStep(List<Known<V, ?>> lines, List<List<V>> to) {
    Step<V, R> best = new Step<>(lines.isEmpty() ? none : (Known<V, R>) lines.get(0), to);
    for (int i = 1; i < lines.size() && best.values() > STEP_VALUES_MAX; i++) {
      Step<V, R> other = new Step<>((Known<V, R>) lines.get(i), to);
      best = other.values() < best.values() ? other : best;
    }
    return best;
  }

  /**
   * The lines with a new result in front. It replaces the result that it started from if the step
   * was small, and otherwise begins a new line.
   */
  @SuppressWarnings("ReferenceEquality") // Equality would compare all values.
  private List<Known<V, ?>> continued(List<Known<V, ?>> lines, Step<V, R> step, Known<V, R> last) {
    List<Known<V, ?>> next = new ArrayList<>(lines);
    next.removeIf(each -> each == step.from() && step.values() <= STEP_VALUES_MAX);
    next.add(0, last);
    return List.copyOf(next.subList(0, Math.min(next.size(), LINES_MAX)));
  }

  private R resultAfter(Step<V, R> step) {
    R result = step.from().result();
    for (V value : step.delta().removed()) {
      result = remove.apply(result, value);
    }
    for (V value : step.delta().added()) {
      result = add.apply(result, value);
    }
    return result;
  }
}
