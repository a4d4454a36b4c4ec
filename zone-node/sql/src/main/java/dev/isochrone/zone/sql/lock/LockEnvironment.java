package dev.isochrone.zone.sql.lock;

import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.Map;
import java.util.Set;

/** The cluster as a node's table locks and advisory locks see it. Thread-safe; never blocks. */
public interface LockEnvironment {
  NodeId self();

  Ticker ticker();

  HlcTimestamp now();

  /** All nodes, also those of regions that were failed over. */
  Set<NodeId> nodes();

  /** The nodes of each region that is not failed over. */
  Map<Region, Set<NodeId>> regions();

  /** The nodes of this one's region; none if that is failed over. */
  default Set<NodeId> neighbors() {
    return regions().values().stream()
        .filter(region -> region.contains(self()))
        .findAny()
        .orElse(Set.of());
  }

  default boolean isFailedOver(NodeId node) {
    return regions().values().stream().noneMatch(region -> region.contains(node));
  }

  /**
   * Whether these nodes include a majority of the region's nodes; false if the region is failed
   * over.
   */
  default boolean isMajority(Set<NodeId> some, Region region) {
    Set<NodeId> all = regions().getOrDefault(region, Set.of());
    return Sets.intersection(all, some).size() > all.size() / 2;
  }

  /** The regions whose nodes grant advisory locks, and which of them must agree to a lock. */
  AdvisoryHomes advisoryHomes();

  /**
   * Whether this node's region is one of the {@code advisoryHomes}, and its region lease lets it
   * serve.
   */
  boolean servesAdvisoryHome();

  LockPeer peer(NodeId other);
}
