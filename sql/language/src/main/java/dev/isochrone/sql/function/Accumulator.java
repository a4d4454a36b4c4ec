package dev.isochrone.sql.function;

import org.jspecify.annotations.Nullable;

/** The state of an aggregate over the rows of one group. */
public interface Accumulator {
  /** Adds a row. The caller may reuse the array. */
  void add(@Nullable Object[] arguments);

  /** The result so far. More rows may follow. */
  @Nullable Object result();

  /** Estimates the memory of a state that grows with its rows. */
  default long bytes() {
    return 0;
  }
}
