package dev.isochrone.placement;

import dev.isochrone.model.NodeId;
import java.util.List;

/**
 * A change of the nodes that store a log. Until it ends, the partitions keep their replicas.
 *
 * @param version the version of the region directory that began the change or last changed its
 *     target
 * @param to the nodes that shall store the log, ascending
 * @param hosts every node that may be a member of the Raft group until the change ends, ascending
 * @param isForMerge whether the log's partition merges when the change ends; only known to the
 *     controllers
 */
public record Move(long version, List<NodeId> to, List<NodeId> hosts, boolean isForMerge) {
  /** Creates a move after which nothing merges. */
  public Move(long version, List<NodeId> to, List<NodeId> hosts) {
    this(version, to, hosts, /* isForMerge= */ false);
  }

  public Move {
    to = to.stream().sorted().distinct().toList();
    hosts = hosts.stream().sorted().distinct().toList();
    if (version < 1 || to.isEmpty() || !hosts.containsAll(to)) {
      throw new IllegalArgumentException("invalid move to " + to + " with the hosts " + hosts);
    }
  }
}
