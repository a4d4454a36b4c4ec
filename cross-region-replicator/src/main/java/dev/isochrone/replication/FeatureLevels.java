package dev.isochrone.replication;

import java.util.OptionalInt;

/**
 * The range of versions of the link protocol (<b>feature levels</b>) that a server supports, with
 * both ends included. When a link connects, the receiver chooses the highest level that both sides
 * support.
 */
public record FeatureLevels(int min, int max) {
  /** The feature levels of this release. */
  public static final FeatureLevels SUPPORTED = new FeatureLevels(1, 1);

  public FeatureLevels {
    if (min < 1 || max < min) {
      throw new IllegalArgumentException("feature levels " + min + " to " + max);
    }
  }

  /** The highest level that both sides support. */
  public OptionalInt highestCommon(FeatureLevels other) {
    int greatest = Math.min(max, other.max);
    return greatest >= Math.max(min, other.min) ? OptionalInt.of(greatest) : OptionalInt.empty();
  }

  @Override
  public String toString() {
    return min + " to " + max;
  }
}
