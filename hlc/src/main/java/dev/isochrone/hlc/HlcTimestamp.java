package dev.isochrone.hlc;

/**
 * A timestamp of a hybrid logical clock: 47 bits of Unix milliseconds followed by a 16-bit logical
 * counter.
 *
 * <p>The sign bit is always zero. Signed, unsigned and big-endian byte order therefore agree, and a
 * timestamp can be used directly as a key suffix.
 *
 * @param packed milliseconds shifted left by 16, plus the counter; never negative
 */
public record HlcTimestamp(long packed) implements Comparable<HlcTimestamp> {
  static final int LOGICAL_BITS = 16;
  static final long LOGICAL_MAX = (1L << LOGICAL_BITS) - 1;
  static final long MILLIS_MAX = Long.MAX_VALUE >>> LOGICAL_BITS;

  /** The smallest timestamp, in 1970. It stands for "nothing was issued yet". */
  public static final HlcTimestamp MIN = new HlcTimestamp(0);

  /** The greatest timestamp, in the year 6429. */
  public static final HlcTimestamp MAX = new HlcTimestamp(Long.MAX_VALUE);

  public HlcTimestamp {
    if (packed < 0) {
      throw new IllegalArgumentException("the timestamp is negative: " + packed);
    }
  }

  /**
   * The timestamp with these two parts.
   *
   * @param millis Unix milliseconds, 0 to 2^47 - 1
   * @param logical the logical counter, 0 to 65,535
   */
  public static HlcTimestamp of(long millis, long logical) {
    if (millis < 0 || millis > MILLIS_MAX || logical < 0 || logical > LOGICAL_MAX) {
      throw new IllegalArgumentException(
          "the timestamp is out of range: " + millis + "." + logical);
    }
    return new HlcTimestamp((millis << LOGICAL_BITS) | logical);
  }

  /** The last timestamp of a Unix millisecond. */
  public static HlcTimestamp endOf(long millis) {
    return of(millis, LOGICAL_MAX);
  }

  /** Unix milliseconds. */
  public long millis() {
    return packed >>> LOGICAL_BITS;
  }

  /** The logical counter, 0 to 65,535. */
  public long logical() {
    return packed & LOGICAL_MAX;
  }

  /** The next timestamp. A full logical counter carries into the milliseconds. */
  public HlcTimestamp next() {
    return plus(1);
  }

  /**
   * The timestamp {@code ticks} steps after this one.
   *
   * @param ticks at least 0
   * @throws ArithmeticException if the result is greater than {@link #MAX}
   */
  public HlcTimestamp plus(long ticks) {
    if (ticks < 0) {
      throw new IllegalArgumentException("ticks must not be negative: " + ticks);
    }
    return new HlcTimestamp(Math.addExact(packed, ticks));
  }

  /** The greater of the two timestamps. */
  public HlcTimestamp max(HlcTimestamp other) {
    return packed >= other.packed ? this : other;
  }

  /** The earlier of the two. */
  public HlcTimestamp min(HlcTimestamp other) {
    return isAfter(other) ? other : this;
  }

  /** Whether this timestamp is greater than the other one. */
  public boolean isAfter(HlcTimestamp other) {
    return packed > other.packed;
  }

  @Override
  public int compareTo(HlcTimestamp other) {
    return Long.compare(packed, other.packed);
  }

  @Override
  public String toString() {
    return millis() + "." + logical();
  }
}
