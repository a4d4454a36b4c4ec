package dev.isochrone.placement;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A region with its nodes and partitions. Several partitions can share one Raft log, which is named
 * by the id of one of them, and moves to other nodes as a whole.
 *
 * @param origin the number of the region's current incarnation
 * @param nodes by id
 * @param coordinates the region's location, used when home rules by location are defined
 * @param moves by log, the changes of its nodes that are under way; only known to the region's own
 *     nodes
 */
public record RegionEntry(
    Region region,
    Origin origin,
    Layout layout,
    SortedMap<NodeId, NodeEntry> nodes,
    Optional<Coordinates> coordinates,
    SortedMap<Integer, Move> moves) {
  public RegionEntry {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    moves = Collections.unmodifiableSortedMap(new TreeMap<>(moves));
    nodes.forEach((id, node) -> {
      if (!node.id().equals(id)) {
        throw new IllegalArgumentException("node " + node.id() + " is listed under the id " + id);
      }
    });
    for (PartitionEntry partition : layout.partitions()) {
      if (!nodes.keySet().containsAll(partition.replicas())) {
        throw new IllegalArgumentException(
            "partition " + partition.id() + " of " + region + " has replicas on unknown nodes");
      }
    }
    for (Move move : moves.values()) {
      if (!nodes.keySet().containsAll(move.hosts())) {
        throw new IllegalArgumentException("a log of " + region + " moves to unknown nodes");
      }
    }
  }

  /** A region whose logs do not move. */
  public RegionEntry(
      Region region,
      Origin origin,
      Layout layout,
      SortedMap<NodeId, NodeEntry> nodes,
      Optional<Coordinates> coordinates) {
    this(region, origin, layout, nodes, coordinates, new TreeMap<>());
  }

  /** A region without coordinates. */
  public RegionEntry(
      Region region, Origin origin, Layout layout, SortedMap<NodeId, NodeEntry> nodes) {
    this(region, origin, layout, nodes, Optional.empty());
  }

  /** A copy with these coordinates. */
  public RegionEntry at(Coordinates coordinates) {
    return new RegionEntry(region, origin, layout, nodes, Optional.of(coordinates), moves);
  }

  /** A copy with these moves. */
  public RegionEntry moving(SortedMap<Integer, Move> logs) {
    return new RegionEntry(region, origin, layout, nodes, coordinates, logs);
  }

  /** The nodes that store the log or may be about to, or may still be members of its group. */
  public List<NodeId> hosts(int log) {
    Move move = moves.get(log);
    return move == null ? layout.partition(log).replicas() : move.hosts();
  }

  /**
   * The Raft members with which a node opens a log, until the log itself names other members. Empty
   * if the log is only moving to the node, because the group has yet to accept that node.
   */
  public List<NodeId> founders(int log, NodeId node) {
    List<NodeId> replicas = layout.partition(log).replicas();
    return replicas.contains(node) ? replicas : List.of();
  }

  /** The nodes that shall store the log: its replicas, unless it moves. */
  public List<NodeId> target(int log) {
    Move move = moves.get(log);
    return move == null ? layout.partition(log).replicas() : move.to();
  }
}
