package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Splits partitions. One change of the directory gives slots to a child with its own log. The child
 * then copies their rows from the parent on the same node (docs/adr/0038). Pure functions, with the
 * same result on each member.
 */
public final class PartitionSplits {
  private PartitionSplits() {}

  /**
   * Gives the upper half of the partition's slots to a new partition on the same nodes. Both logs
   * get a move to the nodes that they are on, which their leaders end when the split is complete.
   */
  static CommandResult<RegionDirectoryState> split(
      RegionDirectoryState state, SplitPartition command) {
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
    Layout layout = halve(state.layout().orElseThrow(), command.partition());
    PartitionEntry parent = layout.partition(command.partition());
    return CommandResult.done(
        state.change(
            next -> {
              next.layout = Optional.of(layout);
              next.moves.putAll(inPlace(state.version() + 1, parent, layout.entries().size() - 1));
            }));
  }

  /**
   * Refuses a split whose log does not fit into the heap of a node. The leader checks this before
   * it proposes, because only it knows the heaps.
   *
   * @param logsMax by node, how many logs it has room for; 0 or absent if that is not known
   */
  public static Optional<Refusal> checkRoom(
      RegionDirectoryState state, SplitPartition command, Map<NodeId, Long> logsMax) {
    if (findProblem(state, command).isPresent()) {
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

  /** Moves that keep the logs of a partition and its child on the nodes that they are on. */
  static SortedMap<Integer, Move> inPlace(long version, PartitionEntry parent, int child) {
    Move move = new Move(version, parent.replicas(), parent.replicas());
    return new TreeMap<>(Map.of(parent.log(), move, child, move));
  }

  /** The split that the command has made; empty if it has made none. */
  public static Optional<PartitionSplit> find(RegionDirectoryState state, SplitPartition command) {
    Optional<PartitionEntry> made =
        state.layout().stream()
            .flatMap(layout -> layout.entries().stream())
            .filter(PartitionEntry::isChild)
            .skip(command.number() - 1)
            .findFirst()
            .filter(child -> child.parent() == command.partition());
    return made.map(
        child ->
            new PartitionSplit(
                command.number(),
                child.parent(),
                child.id(),
                child.slots(),
                !isUnderWay(state, child)));
  }

  private static boolean isUnderWay(RegionDirectoryState state, PartitionEntry child) {
    Layout layout = state.layout().orElseThrow();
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
    return count(layout.partition(id).slots()) < 2
        ? Optional.of("partition " + id + " has a single slot, which can't be split")
        : Optional.empty();
  }

  static String missing(int partition) {
    return "there is no partition " + partition + "; see 'isochrone partition list'";
  }

  static int count(List<SlotRange> slots) {
    return slots.stream().mapToInt(SlotRange::size).sum();
  }

  private static Layout halve(Layout layout, int id) {
    PartitionEntry parent = layout.partition(id);
    List<SlotRange> kept = new ArrayList<>();
    List<SlotRange> given = new ArrayList<>();
    int toKeep = (count(parent.slots()) + 1) / 2;
    for (SlotRange range : parent.slots()) {
      int keeping = Math.min(toKeep, range.size());
      toKeep -= keeping;
      if (keeping > 0) {
        kept.add(new SlotRange(range.first(), range.first() + keeping - 1));
      }
      if (keeping < range.size()) {
        given.add(new SlotRange(range.first() + keeping, range.last()));
      }
    }
    List<PartitionEntry> partitions = new ArrayList<>(layout.entries());
    int child = partitions.size();
    partitions.set(id, parent.withSlots(kept));
    partitions.add(new PartitionEntry(child, given, parent.replicas(), child, id));
    return new Layout(layout.version() + 1, partitions);
  }
}
