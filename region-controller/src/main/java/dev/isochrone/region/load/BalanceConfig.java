package dev.isochrone.region.load;

import java.time.Duration;

/**
 * When the controllers of a region answer uneven load.
 *
 * @param after for how long a step must have been worthwhile, which is also the least time between
 *     two steps; zero: never
 * @param requestsPerSecondMin a node or partition that serves fewer is left alone
 * @param maySplit whether busy partitions are split. That pauses rows, and only an operator undoes
 *     it
 */
public record BalanceConfig(Duration after, int requestsPerSecondMin, boolean maySplit) {
  public static final BalanceConfig DEFAULT =
      new BalanceConfig(Duration.ofMinutes(10), 1_000, /* maySplit= */ false);

  public BalanceConfig {
    if (after.isNegative() || after.compareTo(Duration.ofDays(365)) > 0) {
      throw new IllegalArgumentException("balance.after must be 0s to a year");
    } else if (requestsPerSecondMin < 1) {
      throw new IllegalArgumentException("balance.min-requests must be at least 1");
    }
  }
}
