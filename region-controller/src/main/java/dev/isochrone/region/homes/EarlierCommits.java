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
 * Finds out whether a region could inherit a home's rows without losing any commit from before a
 * home version, that is, any commit that an older directory has routed. The controllers ask this
 * before they end a failover or a change of standbys. It needs successive <b>surveys</b>, each with
 * the status of the nodes. Not thread-safe.
 *
 * <p>Once the heir has received the home's freeze of that version, it has the rows of these
 * commits. But they may have committed with a time after the freeze, so a cut could still revert
 * them. So the first survey that shows the freeze sets a <b>barrier</b>: the heir's latest frontier
 * of the home. The commits are safe once the heir has resolved the home's transactions up to the
 * barrier.
 */
final class EarlierCommits {
  private record Question(Region heir, Region home, int version) {}

  /** The barrier for each question that was asked. None of the commits is later than it. */
  private final Map<Question, HlcTimestamp> barriers = new HashMap<>();

  /**
   * Whether all partitions of the heir are known to have the home's commits from before a version.
   */
  boolean areIn(RegionEntry heir, Region home, int version, List<NodeStatus> nodes) {
    // Each partition needs the freeze. And no sender may be withholding a freeze, as it does until
    // its disks are verified.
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
