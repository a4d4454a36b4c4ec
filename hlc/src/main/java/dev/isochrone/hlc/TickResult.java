package dev.isochrone.hlc;

/** The result of asking a hybrid clock for its next timestamp. */
public sealed interface TickResult {
  /** The clock issued this reading. It is unique. */
  record Issued(ClockReading reading) implements TickResult {}

  /**
   * The clock issued nothing and did not advance. The caller may retry a little later, except after
   * CLOSED.
   */
  record Stalled(StallReason reason, long millisAhead) implements TickResult {}

  /** Why the clock did not issue a timestamp. */
  enum StallReason {
    /**
     * The clock is further ahead of the wall clock than the maximum offset. {@code millisAhead} is
     * the difference.
     */
    AHEAD_OF_WALL,
    /**
     * The clock issues no reading above a bound that is stored on disk, and that bound was not
     * extended in time. {@code millisAhead} says how far the reading would have been above it.
     */
    BEYOND_BOUND,
    /** The clock was closed and issues no more readings. {@code millisAhead} is 0. */
    CLOSED
  }
}
