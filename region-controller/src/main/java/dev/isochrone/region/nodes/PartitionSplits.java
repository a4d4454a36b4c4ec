package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the command that splits a partition to a region's directory: a new partition on the same
 * nodes, the <b>child</b>, gets half of the parent's slots. The child is <b>forked</b>: it shares
 * the parent's Raft log, because each further log slows writes. Below format level 4 it has its
 * own.
 *
 * <p>A split has two stages. In the <b>copy</b>, the child gets the rows, and the layout is
 * unchanged. In the <b>hand-over</b>, the layout has the child, and the rows pause briefly. The
 * directory marks a running stage with a <b>move</b> of the log that changes no nodes. Pure
 * functions, with the same result on each controller.
 */
public final class PartitionSplits {
  private PartitionSplits() {}

  /**
   * Begins to give the upper half of the partition's slots to a new partition. A repeated command
   * does nothing.
   *
   * @param isCopiedFirst false begins with the hand-over, in which the rows are then copied
   */
  static CommandResult<RegionDirectoryState> split(
      RegionDirectoryState state, SplitPartition command, boolean isCopiedFirst, boolean isFork) {
    if (find(state, command).isPresent()) {
      return CommandResult.done(state);
    }
    Optional<Refusal> refusal =
        findProblem(state, command)
            .map(problem -> Refusal.of(RefusalCode.INVALID_REQUEST, problem))
            .or(() -> Operation.SPLIT.check(state));
    if (refusal.isPresent()) {
      return new CommandResult<>(state, refusal);
    }
    Move.Transfer transfer =
        new Move.Transfer(
            command.partition(), state.layout().orElseThrow().entries().size(), isFork);
    return CommandResult.done(
        state.change(
            next -> SlotTransfers.begin(next, state.version() + 1, transfer, isCopiedFirst)));
  }

  /**
   * Refuses a split whose log does not fit into the heap of a node. The leader checks this before
   * it proposes, because only it knows the heaps.
   *
   * @param logsMax by node, how many logs it has room for; 0 or absent if that is not known
   */
  public static Optional<Refusal> checkRoom(
      RegionDirectoryState state, SplitPartition command, Map<NodeId, Long> logsMax) {
    if (find(state, command).isPresent() || findProblem(state, command).isPresent()) {
      return Optional.empty(); // It was made before, or is refused anyway.
    }
    RegionEntry region = state.entry().orElseThrow();
    for (NodeId node : region.layout().partition(command.partition()).replicas()) {
      long room = logsMax.getOrDefault(node, 0L);
      long logs =
          region.layout().partitions().stream()
              .filter(
                  entry -> entry.log() == entry.id() && region.hosts(entry.log()).contains(node))
              .count();
      if (room > 0 && logs >= room) {
        return Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "a split adds a log, but the heap of %s has room for %s, and it has %s. Enlarge its heap, add nodes or merge partitions"
                    .formatted(node, room, logs)));
      }
    }
    return Optional.empty();
  }

  /**
   * The split that the command has made; empty if it has made none. Split number n has made the
   * region's n-th child.
   */
  public static Optional<PartitionSplit> find(RegionDirectoryState state, SplitPartition command) {
    Optional<PartitionEntry> made =
        state.layout().stream()
            .flatMap(
                layout -> SlotChanges.withPlannedChild(layout, state.moves()).entries().stream())
            .filter(PartitionEntry::isChild)
            .skip(command.number() - 1)
            .findFirst()
            .filter(child -> child.parent() == command.partition());
    return made.map(child ->
        new PartitionSplit(
            command.number(),
            child.parent(),
            child.id(),
            child.slots(),
            !isUnderWay(state, child)));
  }

  /**
   * Whether the split that made this child is still running.
   *
   * <p>While any rows are copied, the only split that can be running is the one of that copy. Its
   * child is only planned, and has the next free id. During its hand-over, the child is the last
   * entry, and its log or its parent's has a move. A last entry without slots is merging or has
   * merged, so its split has ended.
   */
  private static boolean isUnderWay(RegionDirectoryState state, PartitionEntry child) {
    Layout layout = state.layout().orElseThrow();
    if (SlotChanges.findCopy(state.moves()).isPresent()) {
      return child.id() == layout.entries().size();
    }
    return child.id() == layout.entries().size() - 1
        && !child.slots().isEmpty()
        && (state.moves().containsKey(child.log())
            || state.moves().containsKey(layout.partition(child.parent()).log()));
  }

  private static Optional<String> findProblem(RegionDirectoryState state, SplitPartition command) {
    int id = command.partition();
    if (state.layout().filter(layout -> layout.contains(id)).isEmpty()) {
      return Optional.of(missing(id));
    }
    Layout layout = state.layout().orElseThrow();
    if (layout.nextSplit() != command.number()) {
      return Optional.of("another partition was split meanwhile; repeat the request");
    } else if (layout.entries().size() >= RegionTopology.PARTITIONS_MAX) {
      return Optional.of(
          "a region has at most "
              + RegionTopology.PARTITIONS_MAX
              + " partitions, merged ones included");
    }
    return SlotChanges.count(layout.partition(id).slots()) < 2
        ? Optional.of("partition " + id + " has a single slot, which can't be split")
        : Optional.empty();
  }

  static String missing(int partition) {
    return "there is no partition " + partition + "; see 'isochrone partition list'";
  }
}
