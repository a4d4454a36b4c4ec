package dev.isochrone.zone.disk;

import dev.isochrone.model.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which nodes of this region have a full disk. This node's state comes from its own monitor.
 * Another node's state comes from its last answer, which is a few seconds old while that node runs.
 * Thread-safe.
 */
public final class RegionDisks {
  private final DiskUsageMonitor own;
  private final Map<NodeId, Boolean> isFullByNode = new ConcurrentHashMap<>();

  public RegionDisks(DiskUsageMonitor own) {
    this.own = own;
  }

  /** This node's disk. */
  public DiskUsageMonitor own() {
    return own;
  }

  /** Notes what another node says about its disk. */
  public void onAnswer(NodeId node, boolean isFull) {
    isFullByNode.put(node, isFull);
  }

  /** Whether another node has said that its disk is full. */
  public boolean isFull(NodeId node) {
    return isFullByNode.getOrDefault(node, false);
  }

  /** Whether another node has said that its disk has room. */
  public boolean hasRoom(NodeId node) {
    return !isFullByNode.getOrDefault(node, true);
  }

  /**
   * Whether this node, as the leader of these replicas, must refuse writes: its own disk is full,
   * or at least half of the replicas have full disks. A follower with a full disk still stores
   * every write until it stops, so a majority must be able to go on without such followers.
   */
  public boolean refusesWrites(Collection<NodeId> replicas) {
    int full = 0;
    for (NodeId replica : replicas) {
      full += isFull(replica) ? 1 : 0;
    }
    return own.isFull() || (full > 0 && 2 * full >= replicas.size());
  }
}
