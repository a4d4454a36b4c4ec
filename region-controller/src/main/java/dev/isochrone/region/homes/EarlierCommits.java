package dev.isochrone.region.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.Arrived;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds out from successive surveys whether a failover to a region would keep all commits that
 * directories before a home version have routed. Not thread-safe.
 *
 * <p>The version's freeze brings the rows of these commits. But they may have committed after the
 * freeze, so a cut could revert them until all that had arrived by then is resolved.
 */
final class EarlierCommits {
  private record Question(Region heir, Region home, int version) {}

  /** None of the commits is later than its barrier. */
  private final Map<Question, HlcTimestamp> barriers = new HashMap<>();

  boolean areIn(RegionEntry heir, Region home, int version, List<NodeStatus> nodes) {
    if (FailoverEnder.findLacking(heir, home, from -> from.receivedFreeze() >= version, nodes)
            .isPresent()
        || arrived(home, heir.region(), nodes).anyMatch(Arrived::isFreezeWithheld)) {
      return false;
    }
    HlcTimestamp latest =
        arrived(home, heir.region(), nodes)
            .map(Arrived::frontier)
            .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    HlcTimestamp barrier =
        barriers.merge(new Question(heir.region(), home, version), latest, HlcTimestamp::min);
    return FailoverEnder.findLacking(heir, home, from -> !barrier.isAfter(from.resolved()), nodes)
        .isEmpty();
  }

  void clear() {
    barriers.clear();
  }

  /** What each replica of the receiver has of the sender's partitions. */
  static Stream<Arrived> arrived(Region sender, Region receiver, List<NodeStatus> nodes) {
    return nodes.stream()
        .filter(node -> node.region().equals(receiver))
        .flatMap(node -> node.replicas().stream())
        .flatMap(replica -> replica.arrived().stream())
        .filter(from -> from.region().equals(sender));
  }
}
