package dev.isochrone.cli.region;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Round-trip times from this machine to the nodes.
 *
 * @param trips measured round-trip times of each node that responded, ascending
 */
record NodeRoundTrips(SortedMap<NodeId, List<Duration>> trips) {
  private static final int ROUNDS = 5;

  NodeRoundTrips {
    SortedMap<NodeId, List<Duration>> ascending = new TreeMap<>();
    trips.forEach((node, all) -> ascending.put(node, all.stream().sorted().toList()));
    trips = Collections.unmodifiableSortedMap(ascending);
  }

  /**
   * Measures every node several times, excluding the first call, which has to open a connection.
   */
  static NodeRoundTrips measure(IsochroneClient client) {
    boolean allAnswered =
        client.roundTrips().values().stream().allMatch(Outcome.Done.class::isInstance);
    SortedMap<NodeId, List<Duration>> trips = new TreeMap<>();
    // A node that does not respond delays every round, so then one round is enough.
    for (int round = 0; round < (allAnswered ? ROUNDS : 1); round++) {
      client
          .roundTrips()
          .forEach((node, trip) ->
              trip.map(
                  duration -> trips.computeIfAbsent(node, id -> new ArrayList<>()).add(duration)));
    }
    return new NodeRoundTrips(trips);
  }

  /** Returns the median round-trip time to a node; empty if it did not respond. */
  Optional<Duration> to(NodeId node) {
    return median(trips.getOrDefault(node, List.of()));
  }

  /** Returns the median round-trip time to a group of nodes. */
  Optional<Duration> to(Collection<NodeId> nodes) {
    return median(
        nodes.stream()
            .flatMap(node -> trips.getOrDefault(node, List.of()).stream())
            .sorted()
            .toList());
  }

  static Optional<Duration> median(List<Duration> ascending) {
    return ascending.isEmpty()
        ? Optional.empty()
        : Optional.of(ascending.get(ascending.size() / 2));
  }
}
