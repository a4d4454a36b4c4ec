package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** For one key, the newest version known to clients at each time. */
final class KnownVersionTimeline {
  /**
   * A version and the operation by which a client learned it. Later reads must show at least this
   * version.
   */
  record Floor(ObservedVersion version, Operation operation) {}

  private final NavigableMap<Long, Floor> floorByNanos = new TreeMap<>();

  private KnownVersionTimeline() {}

  /** Builds the timeline from operations that have ended. */
  static KnownVersionTimeline of(List<Floor> floors) {
    KnownVersionTimeline timeline = new KnownVersionTimeline();
    floors.stream()
        .sorted(Comparator.comparingLong(KnownVersionTimeline::endedNanos))
        .forEach(floor -> {
          Map.Entry<Long, Floor> last = timeline.floorByNanos.lastEntry();
          if (last == null || last.getValue().version().compareTo(floor.version()) < 0) {
            timeline.floorByNanos.put(endedNanos(floor), floor);
          }
        });
    return timeline;
  }

  /** Returns the greatest version known strictly before this time. */
  Optional<Floor> before(long nanos) {
    return Optional.ofNullable(floorByNanos.lowerEntry(nanos)).map(Map.Entry::getValue);
  }

  private static long endedNanos(Floor floor) {
    return floor.operation().endedNanos().orElseThrow();
  }
}
