package dev.isochrone.sql.function;

import org.jspecify.annotations.Nullable;

/** The state of an aggregate over the rows of one group. */
public interface Accumulator {
  /** Adds a row. The caller may reuse the array. */
  void add(@Nullable Object[] arguments);

  /**
   * Adds a row whose only argument is the decimal {@code unscaled / 10^scale}, without creating
   * objects. Returns false if the caller must use {@link #add} instead.
   */
  default boolean tryAdd(long unscaled, int scale) {
    return false;
  }

  /** The result so far. More rows may follow. */
  @Nullable Object result();

  /** Estimates the memory of a state that grows with its rows. */
  default long bytes() {
    return 0;
  }

  /** An aggregate that gets its rows in order, and is told their number before the first. */
  interface Ranked extends Accumulator {
    void expect(long rows);
  }

  /** An aggregate whose rows can be divided among accumulators. Its state does not grow. */
  interface Mergeable extends Accumulator {
    /** The partial result for {@code merge}: a value, or a list of values. */
    @Nullable Object state();

    /** Adds the rows behind the state of another accumulator. */
    void merge(Object state);
  }
}
