package dev.isochrone.region.nodes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand.MergePartition;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.PartitionMerge;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Merges a child, a partition that a split has made, into its <b>target</b>: its parent, or the
 * partition into which its parent has merged. The child first gets a Raft log of its own, and that
 * log moves to the target's nodes. Then the target copies the rows and gets the slots ({@link
 * SlotTransfers}).
 *
 * <p>The layout keeps the child's entry, so no id is used twice. Pure functions, with the same
 * result on each member.
 */
public final class PartitionMerges {
  private PartitionMerges() {}

  /**
   * Begins the merge, or the move of the child's log that it needs first. Does nothing if the merge
   * has already begun.
   *
   * @param isCopiedFirst whether the target copies the rows while the child still serves them.
   *     Otherwise it copies them during the hand-over, while the rows pause
   */
  static CommandResult<RegionDirectoryState> merge(
      RegionDirectoryState state, MergePartition command, boolean isCopiedFirst) {
    if (find(state, command).isPresent()) {
      return CommandResult.done(state);
    }
    Optional<Refusal> refusal =
        findProblem(state, command.partition())
            .map(problem -> Refusal.of(RefusalCode.INVALID_REQUEST, problem))
            .or(() -> Operation.MERGE.check(state));
    if (refusal.isPresent()) {
      return new CommandResult<>(state, refusal);
    }
    Layout layout = state.layout().orElseThrow();
    PartitionEntry child = layout.partition(command.partition());
    List<NodeId> nodes = layout.mergeTarget(child).replicas();
    if (layout.sharing(child.log()).size() > 1) {
      return CommandResult.done(separate(state, child, nodes));
    }
    return child.replicas().equals(nodes)
        ? CommandResult.done(begin(state, child.id(), state.version() + 1, isCopiedFirst))
        : LogMoves.start(state, new StartMove(child.log(), nodes), /* isForMerge= */ true);
  }

  /**
   * Divides a log so that the child is alone in its log, because that log ends with the merge. A
   * log has the id of its first partition, so if the child is the first, all others leave instead.
   *
   * <p>It also starts the move of the child's log to the target's nodes, even if that changes no
   * members. The move ends only after the nodes have carried out the division.
   */
  private static RegionDirectoryState separate(
      RegionDirectoryState state, PartitionEntry child, List<NodeId> nodes) {
    Layout layout = state.layout().orElseThrow();
    SortedSet<Integer> leaving = new TreeSet<>(Set.of(child.id()));
    if (child.log() == child.id()) {
      layout.sharing(child.log()).forEach(other -> leaving.add(other.id()));
      leaving.remove(child.id());
    }
    List<NodeId> hosts = Stream.concat(child.replicas().stream(), nodes.stream()).toList();
    return state.change(next -> {
      next.layout = Optional.of(layout.divided(leaving));
      next.moves.put(
          child.id(), new Move(state.version() + 1, nodes, hosts, /* isForMerge= */ true));
    });
  }

  /**
   * Begins the merge for which a log has just moved, in the same version. Gives it up if other logs
   * have moved meanwhile, for example from a lost node.
   */
  static RegionDirectoryState continueAfterMove(
      RegionDirectoryState state, int child, boolean isCopiedFirst) {
    Layout layout = state.layout().orElseThrow();
    PartitionEntry moved = layout.partition(child);
    return state.moves().isEmpty() && moved.replicas().equals(layout.mergeTarget(moved).replicas())
        ? begin(state, child, state.version(), isCopiedFirst)
        : state;
  }

  /** The merge that is under way or has ended; empty if there is none. */
  public static Optional<PartitionMerge> find(RegionDirectoryState state, MergePartition command) {
    if (state.layout().filter(layout -> command.partition() < layout.entries().size()).isEmpty()) {
      return Optional.empty();
    }
    Layout layout = state.layout().orElseThrow();
    PartitionEntry child = layout.partition(command.partition());
    PartitionEntry target = layout.mergeTarget(child);
    return stage(state, child).map(stage -> new PartitionMerge(child.id(), target.id(), stage));
  }

  /**
   * The stage of a child's merge; empty if it is not merging. It is {@code COPYING} both while the
   * target copies rows that the child still serves, which the directory notes as a copy, and after
   * the child has given up its slots ({@code isMerging}). Before that, a move of the child's log
   * that is marked as being for the merge means {@code MOVING}.
   */
  private static Optional<PartitionMerge.Stage> stage(
      RegionDirectoryState state, PartitionEntry child) {
    if (child.isMerged()) {
      return Optional.of(PartitionMerge.Stage.ENDED);
    } else if (child.isMerging()
        || SlotChanges.findCopy(state.moves())
            .filter(copy -> copy.isMerge() && copy.giver() == child.id())
            .isPresent()) {
      return Optional.of(PartitionMerge.Stage.COPYING);
    }
    return Optional.ofNullable(state.moves().get(child.id()))
        .filter(Move::isForMerge)
        .map(move -> PartitionMerge.Stage.MOVING);
  }

  private static Optional<String> findProblem(RegionDirectoryState state, int id) {
    if (state.layout().filter(layout -> layout.contains(id)).isEmpty()) {
      return Optional.of(PartitionSplits.missing(id));
    } else if (!state.layout().orElseThrow().partition(id).isChild()) {
      return Optional.of(
          "the region began with partition "
              + id
              + "; only a partition that was split from another one can merge");
    }
    return Optional.empty();
  }

  private static RegionDirectoryState begin(
      RegionDirectoryState state, int id, long version, boolean isCopiedFirst) {
    Layout layout = state.layout().orElseThrow();
    Move.Transfer transfer = new Move.Transfer(id, layout.mergeTarget(layout.partition(id)).id());
    return state.copy(next -> {
      next.version = version;
      SlotTransfers.begin(next, version, transfer, isCopiedFirst);
    });
  }
}
