package dev.isochrone.region.directory;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.directory.RegionDirectoryCommand.SplitPartition;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Splits partitions: docs/adr/0038. Pure functions, with the same result on each member. */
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
    Optional<String> problem = findProblem(state, command);
    if (problem.isPresent()) {
      return CommandResult.refused(state, RefusalCode.INVALID_REQUEST, problem.get());
    }
    Layout layout = halve(state.layout().orElseThrow(), command.partition());
    PartitionEntry parent = layout.partitions().get(command.partition());
    Move inPlace = new Move(state.version() + 1, parent.replicas(), parent.replicas());
    SortedMap<Integer, Move> moves = new TreeMap<>();
    moves.put(parent.log(), inPlace);
    moves.put(layout.partitions().size() - 1, inPlace);
    return CommandResult.done(LogMoves.changed(state, Optional.of(layout), state.logs(), moves));
  }

  /** The split that the command has made; empty if it has made none. */
  public static Optional<PartitionSplit> find(RegionDirectoryState state, SplitPartition command) {
    List<PartitionEntry> partitions = state.layout().map(Layout::partitions).orElse(List.of());
    // Each version since then has added one partition.
    long added = state.layout().map(Layout::version).orElse(0L) - command.layoutVersion();
    if (added < 1 || added >= partitions.size()) {
      return Optional.empty();
    }
    PartitionEntry child = partitions.get(partitions.size() - (int) added);
    if (!child.isChild() || child.parent() != command.partition()) {
      return Optional.empty();
    }
    boolean isUnderWay =
        added == 1
            && (state.moves().containsKey(child.log())
                || state.moves().containsKey(partitions.get(child.parent()).log()));
    return Optional.of(
        new PartitionSplit(
            command.layoutVersion(), child.parent(), child.id(), child.slots(), !isUnderWay));
  }

  private static Optional<String> findProblem(RegionDirectoryState state, SplitPartition command) {
    List<PartitionEntry> partitions = state.layout().map(Layout::partitions).orElse(List.of());
    int id = command.partition();
    if (id >= partitions.size()) {
      return Optional.of("there is no partition " + id + "; see 'isochrone partition list'");
    } else if (state.layout().orElseThrow().version() != command.layoutVersion()) {
      return Optional.of("another partition was split meanwhile; repeat the request");
    } else if (!state.moves().isEmpty()) {
      return Optional.of(
          "a partition of the region is being moved or split; repeat the request when"
              + " 'isochrone node list' shows its end");
    } else if (partitions.size() >= RegionTopology.PARTITIONS_MAX) {
      return Optional.of("a region has at most " + RegionTopology.PARTITIONS_MAX + " partitions");
    }
    return count(partitions.get(id).slots()) < 2
        ? Optional.of("partition " + id + " has a single slot, which can't be split")
        : Optional.empty();
  }

  private static int count(List<SlotRange> slots) {
    return slots.stream().mapToInt(SlotRange::size).sum();
  }

  private static Layout halve(Layout layout, int id) {
    PartitionEntry parent = layout.partitions().get(id);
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
    List<PartitionEntry> partitions = new ArrayList<>(layout.partitions());
    int child = partitions.size();
    partitions.set(
        id, new PartitionEntry(id, kept, parent.replicas(), parent.log(), parent.parent()));
    partitions.add(new PartitionEntry(child, given, parent.replicas(), child, id));
    return new Layout(layout.version() + 1, partitions);
  }
}
