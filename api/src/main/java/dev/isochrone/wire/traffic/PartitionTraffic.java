package dev.isochrone.wire.traffic;

import java.util.Optional;

/**
 * The requests for the rows of one partition.
 *
 * @param busiestKey its busiest partition key; empty if none stands out
 */
public record PartitionTraffic(int partition, Rate rate, Optional<KeyTraffic> busiestKey) {
  /** The partition key that causes most of the load. A split would not spread that. */
  public Optional<KeyTraffic> dominantKey() {
    return busiestKey.filter(key -> Unevenness.isDominant(key.rate().total(), rate.total()));
  }
}
