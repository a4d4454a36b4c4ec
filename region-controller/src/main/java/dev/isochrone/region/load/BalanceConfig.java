package dev.isochrone.region.load;

import java.time.Duration;

/**
 * When the controllers of a region even out its load. They do so one <b>step</b> at a time, such as
 * a split or a merge of partitions.
 *
 * @param after for how long a step must have been worthwhile, which is also the least time between
 *     two steps; zero: no step is ever taken
 * @param requestsPerSecondMin a node or partition that serves fewer is left alone
 * @param maySplit whether partitions are split and merged
 * @param partitionBytesMax a larger partition is split
 */
public record BalanceConfig(
    Duration after, int requestsPerSecondMin, boolean maySplit, long partitionBytesMax) {
  public static final BalanceConfig DEFAULT =
      new BalanceConfig(Duration.ofMinutes(10), 1_000, /* maySplit= */ true);

  /** Creates a configuration with partitions of up to 8 GiB. */
  public BalanceConfig(Duration after, int requestsPerSecondMin, boolean maySplit) {
    this(after, requestsPerSecondMin, maySplit, 8L << 30);
  }

  public BalanceConfig {
    if (after.isNegative() || after.compareTo(Duration.ofDays(365)) > 0) {
      throw new IllegalArgumentException("balance.after must be 0s to a year");
    } else if (requestsPerSecondMin < 1) {
      throw new IllegalArgumentException("balance.min-requests must be at least 1");
    } else if (partitionBytesMax < 1 << 20) {
      throw new IllegalArgumentException("balance.partition-size must be at least 1MiB");
    }
  }
}
