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
 * @param statements empty if the node's release does not count them
 */
public record NodeSample(
    long atMillis,
    double requestsPerSecond,
    double meanLatencyMillis,
    Optional<Duration> lag,
    int diskUsedPermille,
    Map<Region, Double> linkBytesPerSecond,
    Optional<Statements> statements) {
  /**
   * The numbers of queries and writes of SQL that have needed no other region, and that have needed
   * one.
   */
  public record Statements(long local, long remote) {
    public static final Statements NONE = new Statements(0, 0);

    public Statements plus(Statements other) {
      return new Statements(local + other.local, remote + other.remote);
    }

    public Statements minus(Statements other) {
      return new Statements(local - other.local, remote - other.remote);
    }
  }

  public NodeSample {
    linkBytesPerSecond = Map.copyOf(linkBytesPerSecond);
  }

  /** A sample without counts of statements, as in release 0.3.0. */
  public NodeSample(
      long atMillis,
      double requestsPerSecond,
      double meanLatencyMillis,
      Optional<Duration> lag,
      int diskUsedPermille,
      Map<Region, Double> linkBytesPerSecond) {
    this(
        atMillis,
        requestsPerSecond,
        meanLatencyMillis,
        lag,
        diskUsedPermille,
        linkBytesPerSecond,
        Optional.empty());
  }
}
