package dev.isochrone.sql.function;

import org.jspecify.annotations.Nullable;

/** The state of an aggregate over the rows of one group. */
public interface Accumulator {
  /** Adds a row. The caller may reuse the array. */
  void add(@Nullable Object[] arguments);

  /** Adds a row whose argument is this exact number, unless it needs {@link #add} for that. */
  default boolean tryAdd(long unscaled, int scale) {
    return false;
  }

  /** The result so far. More rows may follow. */
  @Nullable Object result();

  /** Estimates the memory of a state that grows with its rows. */
  default long bytes() {
    return 0;
  }

  /** An aggregate that gets its rows in order, and their number first. */
  interface Ranked extends Accumulator {
    void expect(long rows);
  }

  /** An aggregate whose rows can be divided among accumulators. Its state does not grow. */
  interface Mergeable extends Accumulator {
    /** A value, or a list of values. */
    @Nullable Object state();

    /** Adds the rows behind the state of another accumulator. */
    void merge(Object state);
  }
}
