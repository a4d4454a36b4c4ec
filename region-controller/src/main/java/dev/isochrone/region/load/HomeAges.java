package dev.isochrone.region.load;

import dev.isochrone.model.table.HomeVersions;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers when this controller first saw each home version, to tell how long ago rows have moved.
 * The move happened before the controller saw it, so the age is never overestimated, and needs no
 * wall clock. Not thread-safe.
 */
final class HomeAges {
  /** Forgotten versions count as old as the oldest one that is left. */
  private static final int VERSIONS_MAX = 10_000;

  private final NavigableMap<Integer, Long> firstSeen = new TreeMap<>();

  void observe(int version, long nanos) {
    firstSeen.putIfAbsent(version, nanos);
    if (firstSeen.size() > VERSIONS_MAX) {
      firstSeen.pollFirstEntry();
    }
  }

  /**
   * How long it takes until the move that began this home epoch has the given age. Empty if it has
   * that age, or if the rows have never moved.
   */
  Optional<Duration> untilOlder(int epoch, Duration age, long nanos) {
    if (epoch < HomeVersions.FIRST) {
      return Optional.empty();
    }
    Map.Entry<Integer, Long> seen = firstSeen.ceilingEntry(epoch);
    long left = age.toNanos() - (seen == null ? 0 : nanos - seen.getValue());
    return left > 0 ? Optional.of(Duration.ofNanos(left)) : Optional.empty();
  }
}
