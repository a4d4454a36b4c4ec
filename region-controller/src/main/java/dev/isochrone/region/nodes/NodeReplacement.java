package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.wire.cluster.ReplicaMove;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Chooses the nodes that take over the Raft logs of another node. Several partitions can share a
 * log, and then move together. A log has the id of its first partition, so {@code partition.log()
 * == partition.id()} visits each log once. Pure.
 */
public final class NodeReplacement {
  private final RegionEntry region;
  private final NodeId leaving;
  private final Set<NodeId> unavailable;

  /** By node, the number of partitions that it stores or is about to store. */
  private final Map<NodeId, Integer> loads = new HashMap<>();

  private NodeReplacement(RegionEntry region, NodeId leaving, Set<NodeId> unavailable) {
    this.region = region;
    this.leaving = leaving;
    this.unavailable = unavailable;
    for (PartitionEntry partition : region.layout().partitions()) {
      region.target(partition.log()).forEach(node -> loads.merge(node, 1, Integer::sum));
    }
  }

  /**
   * The moves after which a node stores nothing. None if it stores nothing already.
   *
   * @param by the node that takes over; if empty, each log gets the node with the least partitions
   *     for its weight, of the same zone if possible
   * @param unavailable nodes that take over nothing, unless {@code by} names them
   */
  public static Outcome<List<StartMove>> plan(
      RegionDirectoryState state, NodeId leaving, Optional<NodeId> by, Set<NodeId> unavailable) {
    Optional<RegionEntry> region = state.entry();
    if (region.isEmpty()) {
      return refused("the region's partitions are not placed yet");
    }
    for (NodeId node : by.map(other -> List.of(leaving, other)).orElse(List.of(leaving))) {
      if (!region.get().nodes().containsKey(node)) {
        return refused(
            "the region has no node " + node + "; it has " + region.get().nodes().keySet());
      }
    }
    return new NodeReplacement(region.get(), leaving, unavailable).plan(by);
  }

  /** The logs that a node stores or may be about to store, and where they move. */
  public static List<ReplicaMove> remaining(RegionDirectoryState state, NodeId leaving) {
    RegionEntry region = state.entry().orElseThrow();
    List<ReplicaMove> moves = new ArrayList<>();
    for (PartitionEntry partition : region.layout().partitions()) {
      // The hosts include a node that is only about to store the log, because it can already be a
      // member of the group.
      if (partition.log() == partition.id() && region.hosts(partition.log()).contains(leaving)) {
        moves.add(
            new ReplicaMove(
                region.layout().sharing(partition.log()).stream()
                    .map(PartitionEntry::id)
                    .collect(Collectors.toCollection(TreeSet::new)),
                new TreeSet<>(partition.replicas()),
                new TreeSet<>(region.target(partition.log()))));
      }
    }
    return moves;
  }

  /**
   * Plans a move for each log whose <b>target</b> has the leaving node. The target is the nodes
   * that shall store the log: its replicas, or the destination of a move that is under way.
   *
   * <p>The new node must be the one that {@code by} names, or without {@code by} an available one.
   * It must also be outside the zones of the nodes that stay, which rules out these nodes
   * themselves. Among such nodes, those of the leaving node's zone come first, then those with the
   * least load, and then the least id. Each choice adds to the node's load, so that the logs spread
   * out.
   */
  private Outcome<List<StartMove>> plan(Optional<NodeId> by) {
    List<StartMove> moves = new ArrayList<>();
    for (PartitionEntry partition : region.layout().partitions()) {
      List<NodeId> target = region.target(partition.log());
      if (partition.log() == partition.id() && target.contains(leaving)) {
        List<NodeId> staying = target.stream().filter(node -> !node.equals(leaving)).toList();
        Set<Zone> taken = staying.stream().map(this::zone).collect(Collectors.toSet());
        Optional<NodeId> next =
            region.nodes().values().stream()
                .filter(node ->
                    by.map(node.id()::equals).orElseGet(() -> !unavailable.contains(node.id())))
                .filter(node -> !node.id().equals(leaving) && !taken.contains(node.zone()))
                .min(
                    Comparator.<NodeEntry, Boolean>comparing(
                            node -> !node.zone().equals(zone(leaving)))
                        .thenComparing(this::load)
                        .thenComparing(NodeEntry::id))
                .map(NodeEntry::id);
        if (next.isEmpty()) {
          return refused(missing(partition, by, taken));
        }
        int partitions = region.layout().sharing(partition.log()).size();
        loads.merge(next.get(), partitions, Integer::sum);
        List<NodeId> to = new ArrayList<>(staying);
        to.add(next.get());
        moves.add(new StartMove(partition.log(), to));
      }
    }
    return Outcome.done(moves);
  }

  private String missing(PartitionEntry partition, Optional<NodeId> by, Set<Zone> taken) {
    return by.map(node -> node + " can't take over partition ")
            .orElse("there is no other node for partition ")
        + partition.id()
        + ": it needs a node outside the zones "
        + taken.stream().map(Zone::name).sorted().toList()
        + ", which have its other replicas. Start one there first";
  }

  private Zone zone(NodeId node) {
    return Optional.ofNullable(region.nodes().get(node)).orElseThrow().zone();
  }

  private Double load(NodeEntry node) {
    return (double) loads.getOrDefault(node.id(), 0) / node.weight();
  }

  private static Outcome<List<StartMove>> refused(String why) {
    return Outcome.refused(Refusal.of(RefusalCode.INVALID_REQUEST, why));
  }
}
