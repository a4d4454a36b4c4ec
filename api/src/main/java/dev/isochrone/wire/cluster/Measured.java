package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Round-trip times and clock offsets to other nodes, as measured by one node in the last 30 s.
 *
 * @param roundTrips to each region including the node's own: to the nearest node measured there
 * @param offsets of other nodes' clocks
 * @param apart present while the node's own clock differs from most others
 * @param suspected the nodes that have probably failed, by the gossip among nodes
 */
public record Measured(
    SortedMap<Region, Duration> roundTrips,
    SortedMap<NodeId, Offset> offsets,
    Optional<Apart> apart,
    List<NodeId> suspected) {
  public static final Measured NOTHING =
      new Measured(new TreeMap<>(), new TreeMap<>(), Optional.empty());

  /** Measurements without suspected nodes. */
  public Measured(
      SortedMap<Region, Duration> roundTrips,
      SortedMap<NodeId, Offset> offsets,
      Optional<Apart> apart) {
    this(roundTrips, offsets, apart, List.of());
  }

  /** A copy with these suspected nodes. */
  public Measured suspecting(List<NodeId> nodes) {
    return new Measured(roundTrips, offsets, apart, nodes);
  }

  public Measured {
    suspected = List.copyOf(suspected);
    roundTrips = Collections.unmodifiableSortedMap(new TreeMap<>(roundTrips));
    offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
  }

  /**
   * The offset of another node's clock.
   *
   * @param ahead how far it is ahead of the measuring node's clock; negative: behind
   * @param error maximum measurement error of {@code ahead}
   */
  public record Offset(Duration ahead, Duration error) {}

  /**
   * How far the node's own clock differs from most others, and for how long.
   *
   * @param ahead how far it is ahead of the others; negative: behind
   * @param lasted time since the difference was detected
   */
  public record Apart(Duration ahead, Duration lasted) {}
}
