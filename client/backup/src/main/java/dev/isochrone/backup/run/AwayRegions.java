package dev.isochrone.backup.run;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the regions that are down or cut off from the others. The links between regions decide, so
 * it does not matter which regions the backup itself can reach. Pure.
 */
final class AwayRegions {
  /** A link that is further behind counts as broken. */
  static final Duration LAG_MAX = Duration.ofSeconds(10);

  private AwayRegions() {}

  /**
   * Finds the away regions. A region is away if its link with each other region that has answered
   * is broken, in either direction.
   *
   * <p>If the region has answered too, there must be at least two such others, because one broken
   * link does not say which end is away. For the same reason, if all regions that have answered
   * would be away, none of them is.
   *
   * @param broken for each region that has answered, the peers that its changes don't reach
   */
  static Set<Region> find(Set<Region> regions, Map<Region, Set<Region>> broken) {
    Set<Region> away = new TreeSet<>();
    for (Region region : regions) {
      Set<Region> others = Sets.difference(broken.keySet(), Set.of(region));
      Set<Region> unreached = broken.getOrDefault(region, Set.of());
      if (others.size() >= (broken.containsKey(region) ? 2 : 1)
          && others.stream()
              .allMatch(other ->
                  unreached.contains(other)
                      || broken.getOrDefault(other, Set.of()).contains(region))) {
        away.add(region);
      }
    }
    if (away.containsAll(broken.keySet())) {
      away.removeAll(broken.keySet());
    }
    return away;
  }

  /** The argument of {@link #find}, from the nodes that have answered. */
  static Map<Region, Set<Region>> brokenLinks(List<NodeStatus> nodes) {
    Map<Region, Set<Region>> broken = new TreeMap<>();
    for (NodeStatus node : nodes) {
      Set<Region> peers = broken.computeIfAbsent(node.region(), any -> new TreeSet<>());
      node.replicas().stream()
          .flatMap(replica -> replica.outbox().links().stream())
          .filter(AwayRegions::isBroken)
          .forEach(link -> peers.add(link.peer()));
    }
    return broken;
  }

  /**
   * Whether a link lags too much. A new leader knows no lag until the peer answers, so then the
   * link's state decides.
   */
  private static boolean isBroken(ReplicaStatus.Link link) {
    return link.behind()
        .lag()
        .map(lag -> lag.compareTo(LAG_MAX) > 0)
        .orElse(link.state() != ReplicaStatus.LinkState.STREAMING);
  }
}
