package dev.isochrone.wire.traffic;

/**
 * Requests per second, estimated from a sample.
 *
 * @param error three standard deviations of {@link #total}; 0 if every request was counted
 */
public record Rate(double reads, double writes, double error) {
  public static final Rate NONE = new Rate(0, 0, 0);

  public Rate {
    if (!(reads >= 0 && writes >= 0 && error >= 0)) {
      throw new IllegalArgumentException("a rate can't be negative");
    }
  }

  public double total() {
    return reads + writes;
  }

  /** The sum with an estimate from another sample. */
  public Rate plus(Rate other) {
    return new Rate(reads + other.reads, writes + other.writes, Math.hypot(error, other.error));
  }
}
