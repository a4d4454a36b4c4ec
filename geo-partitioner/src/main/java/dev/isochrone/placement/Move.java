package dev.isochrone.placement;

import dev.isochrone.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A change of the nodes that store a Raft log, within one region; not a move of homes. Until it
 * ends, the layout still names the old replicas of the log's partitions. A move can also be a step
 * of a merge or split of partitions.
 *
 * @param version the version of the region directory that began the change or last changed its
 *     target
 * @param to the nodes that shall store the log, ascending
 * @param hosts every node that may be a member of the Raft group until the change ends, ascending
 * @param isForMerge whether the log's partition merges into another partition when the change ends;
 *     only known to the controllers
 * @param copy present if the move stands for a split or merge that copies rows from one partition
 *     to another; the layout changes when this move ends
 */
public record Move(
    long version,
    List<NodeId> to,
    List<NodeId> hosts,
    boolean isForMerge,
    Optional<Transfer> copy) {
  /**
   * Two partitions, of which one gives slots to the other.
   *
   * @param isFork whether the taker is a {@linkplain PartitionEntry#isForked forked} child: it
   *     begins in the giver's log, with the giver's files instead of a copy of the rows
   */
  public record Transfer(int giver, int taker, boolean isFork) {
    public Transfer(int giver, int taker) {
      this(giver, taker, /* isFork= */ false);
    }

    /**
     * Whether this is a merge, and not a split. A child has a greater id than its ancestors, and a
     * merge returns its slots to one of them.
     */
    public boolean isMerge() {
      return taker < giver;
    }
  }

  /** Creates a move that copies no rows. */
  public Move(long version, List<NodeId> to, List<NodeId> hosts, boolean isForMerge) {
    this(version, to, hosts, isForMerge, Optional.empty());
  }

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
