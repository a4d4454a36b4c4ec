package dev.isochrone.wire.cluster;

import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A node's load during a few seconds.
 *
 * @param atMillis the end of that time, by the node's clock
 * @param requestsPerSecond gets, writes and scans of clients, and statements of SQL
 * @param lag that of the slowest link that the node leads; empty if it knows none
 * @param linkBytesPerSecond by the receiving region
 */
public record NodeSample(
    long atMillis,
    double requestsPerSecond,
    double meanLatencyMillis,
    Optional<Duration> lag,
    int diskUsedPermille,
    Map<Region, Double> linkBytesPerSecond) {
  public NodeSample {
    linkBytesPerSecond = Map.copyOf(linkBytesPerSecond);
  }
}
