package dev.isochrone.region.nodes;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionBinding;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.directory.RegisteredNode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the commands that concern the nodes of a region and their partitions. Pure.
 *
 * <p>The directory ties each node's id to its <b>instance</b>, the random id of its data directory,
 * and remembers that in {@code former} after the node's removal. So a node that has lost its disk
 * can't return under its old id.
 */
record NodeChanges(RegionDirectoryState state) {
  CommandResult<RegionDirectoryState> apply(LayoutCommand command) {
    return command instanceof LayoutCommand.CopyFirst wrapped
        ? apply(wrapped.command(), /* isCopiedFirst= */ true)
        : apply(command, /* isCopiedFirst= */ false);
  }

  /**
   * Applies a command.
   *
   * @param isCopiedFirst whether a split or merge that it begins copies the rows before their slots
   *     change hands
   */
  private CommandResult<RegionDirectoryState> apply(LayoutCommand command, boolean isCopiedFirst) {
    return switch (command) {
      case LayoutCommand.Register register ->
          register(state.binding().orElseThrow(), register.node());
      case LayoutCommand.RecordLogs record -> CommandResult.done(record(record.logs()));
      case LayoutCommand.RemoveNode remove -> remove(remove.node());
      case LayoutCommand.SetLeaving set ->
          CommandResult.done(setLeaving(set.node(), set.isLeaving()));
      case LayoutCommand.StartMove start -> LogMoves.start(state, start, /* isForMerge= */ false);
      case LayoutCommand.EndMove end -> CommandResult.done(LogMoves.end(state, end, isCopiedFirst));
      case LayoutCommand.DivideLog divide -> LogMoves.divide(state, divide);
      case LayoutCommand.SplitPartition split ->
          PartitionSplits.split(state, split, isCopiedFirst, /* isFork= */ false);
      case LayoutCommand.Fork fork ->
          PartitionSplits.split(state, fork.split(), /* isCopiedFirst= */ true, /* isFork= */ true);
      default ->
          PartitionMerges.merge(state, (LayoutCommand.MergePartition) command, isCopiedFirst);
    };
  }

  private CommandResult<RegionDirectoryState> register(RegionBinding bound, RegisteredNode node) {
    NodeId id = node.entry().id();
    RegisteredNode registeredNode = state.nodes().get(id);
    Optional<InstanceId> known = state.instance(id);
    if (bound.role() != RegionRole.DATA) {
      return state.refused(
          RefusalCode.INVALID_REQUEST, bound.region() + " is a witness region and has no nodes");
    } else if (registeredNode == null && state.nodes().size() == RegionTopology.NODES_MAX) {
      return state.refused(
          RefusalCode.TOO_LARGE, "a region has at most " + RegionTopology.NODES_MAX + " nodes");
    } else if (known.isPresent() && !known.get().equals(node.instance())) {
      return state.refused(
          RefusalCode.WRONG_CLUSTER,
          "node "
              + id
              + " has the instance id "
              + known.get()
              + ", but the registering one has "
              + node.instance()
              + ", so it lacks the votes and rows of "
              + id);
    } else if (registeredNode != null
        && !registeredNode.entry().zone().equals(node.entry().zone())
        && state.holdsReplicas(id)) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "node "
              + id
              + " holds replicas in zone "
              + registeredNode.entry().zone()
              + " and can't change its zone");
    } else if (node.equals(registeredNode)) {
      return CommandResult.done(state);
    }
    return CommandResult.done(
        state.change(next -> {
          next.nodes.put(id, node);
          next.former.remove(id);
        }));
  }

  private CommandResult<RegionDirectoryState> remove(NodeId node) {
    RegisteredNode removed = state.nodes().get(node);
    if (removed == null) {
      return CommandResult.done(state);
    } else if (state.holdsReplicas(node)) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "node "
              + node
              + " stores partitions. Move them first: 'isochrone node drain "
              + node
              + "', or 'isochrone node replace "
              + node
              + "' if it is lost");
    }
    return CommandResult.done(
        state.change(next -> {
          next.nodes.remove(node);
          next.logs.remove(node);
          next.leaving.remove(node);
          next.former.put(node, removed.instance());
        }));
  }

  private RegionDirectoryState setLeaving(NodeId node, boolean isLeaving) {
    if (isLeaving == state.leaving().contains(node) || !state.nodes().containsKey(node)) {
      return state;
    }
    return state.change(
        isLeaving ? next -> next.leaving.add(node) : next -> next.leaving.remove(node));
  }

  /**
   * Records how far the Raft logs on the nodes' disks reach, by node and partition. A recorded
   * position only rises, so that a node that later starts with shorter logs is recognised as having
   * older disks. Ignores logs of partitions that the node does not hold. It does not raise the
   * directory's version.
   */
  private RegionDirectoryState record(SortedMap<NodeId, SortedMap<Integer, LogPosition>> reported) {
    SortedMap<NodeId, SortedMap<Integer, LogPosition>> next = new TreeMap<>(state.logs());
    for (PartitionEntry partition : state.layout().map(Layout::partitions).orElse(List.of())) {
      for (NodeId node : state.hosts(partition)) {
        LogPosition now = position(reported, node, partition.id());
        if (now.isAfter(position(next, node, partition.id()))) {
          SortedMap<Integer, LogPosition> raised =
              new TreeMap<>(next.getOrDefault(node, new TreeMap<>()));
          raised.put(partition.id(), now);
          next.put(node, raised);
        }
      }
    }
    return next.equals(state.logs()) ? state : state.copy(draft -> draft.logs.putAll(next));
  }

  private static LogPosition position(
      SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs, NodeId node, int partition) {
    return logs.getOrDefault(node, Collections.emptySortedMap())
        .getOrDefault(partition, LogPosition.START);
  }
}
