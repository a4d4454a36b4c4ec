package dev.isochrone.region.nodes;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionDraft;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the commands that move Raft logs to other nodes, and that divide them, to a region's
 * directory. Partitions on the same nodes share a log, which has the id of its first partition. A
 * <b>division</b> gives some of them a log of their own.
 *
 * <p>When a move starts, the directory only notes its target, and its <b>hosts</b>: all nodes that
 * may be members until the move ends. For a move from {a, b, c} to {a, b, d}, these are {a, b, c,
 * d}. The leader of the log changes the members of its group, and then reports the end. Only then
 * do the replicas in the layout change. Pure functions, with the same result on each controller.
 */
final class LogMoves {
  private LogMoves() {}

  /**
   * The fewest partitions that each log must have after a division. It is two while the region may
   * have nodes of 0.3.0, which expect another format in a log with a single partition. A forked
   * partition, which a split has created within its parent's log, proves that the region has no
   * such nodes.
   */
  static int sharingMin(Layout layout) {
    return layout.entries().stream().anyMatch(PartitionEntry::isForked) ? 1 : 2;
  }

  /**
   * Starts a move, or gives a running one another target.
   *
   * @param isForMerge whether the log moves to the nodes of the partition that its own partition
   *     will merge into. That merge begins when the move ends
   */
  static CommandResult<RegionDirectoryState> start(
      RegionDirectoryState state, LayoutCommand.StartMove command, boolean isForMerge) {
    Optional<PartitionEntry> first =
        state.layout().flatMap(layout -> layout.sharing(command.log()).stream().findFirst());
    if (first.isEmpty()) {
      return state.refused(RefusalCode.INVALID_REQUEST, "there is no log " + command.log());
    }
    List<NodeId> replicas = first.get().replicas();
    Move current = state.moves().get(command.log());
    if (command.to().equals(current == null ? replicas : current.to())) {
      return CommandResult.done(state);
    }
    PartitionEntry target =
        new PartitionEntry(first.get().id(), first.get().slots(), command.to(), command.log());
    Optional<String> problem =
        state
            .checkPlacement(target, replicas.size())
            .or(() -> findOldRelease(state, replicas, command.to()));
    if (problem.isPresent()) {
      return state.refused(RefusalCode.INVALID_REQUEST, problem.get());
    }
    // The hosts of an earlier target stay, because those nodes may have become members already.
    List<NodeId> hosts =
        Stream.of(replicas, current == null ? List.<NodeId>of() : current.hosts(), command.to())
            .flatMap(List::stream)
            .toList();
    Move move =
        new Move(
            state.version() + 1,
            command.to(),
            hosts,
            isForMerge,
            Optional.ofNullable(current).flatMap(Move::copy));
    return CommandResult.done(state.change(next -> next.moves.put(command.log(), move)));
  }

  /**
   * Says which node that stays in the log may run the first release. Such a node confirms strong
   * reads with the members that it knew at its start, so the members must not change. It is
   * recognised because it does not report its logs.
   */
  private static Optional<String> findOldRelease(
      RegionDirectoryState state, List<NodeId> replicas, List<NodeId> to) {
    return replicas.stream()
        .filter(node -> to.contains(node) && !state.logs().containsKey(node))
        .findFirst()
        .map(node ->
            "node "
                + node
                + " has not reported its logs yet. Upgrade it, and wait a minute after its start");
  }

  /**
   * Ends a move; ignores the report of an earlier one.
   *
   * <p>Splits and merges of partitions use moves too ({@link SlotTransfers}). They have two stages:
   * the <b>copy</b> of the rows, and then the <b>hand-over</b>, which changes the layout. A move
   * that changes no members marks each stage. In a merge, a <b>child</b> gives its slots back to an
   * ancestor, its <b>target</b>. So the end of a move has four meanings:
   *
   * <ul>
   *   <li>The copy of a split or merge has ended, and its hand-over begins.
   *   <li>The log of a merging child reports, which is ignored. Its move ends when that of its
   *       target's log does.
   *   <li>A child's log has reached the nodes of its target, and the merge begins.
   *   <li>A plain move or a hand-over has ended, and the layout names the move's nodes.
   * </ul>
   *
   * @param isCopiedFirst for a merge that begins now: false begins it with the hand-over, in which
   *     the rows are then copied
   */
  static RegionDirectoryState end(
      RegionDirectoryState state, LayoutCommand.EndMove command, boolean isCopiedFirst) {
    Move move = state.moves().get(command.log());
    if (move == null || move.version() != command.version()) {
      return state;
    } else if (move.copy().isPresent()) {
      return state.change(
          next -> SlotTransfers.handOver(next, state.version() + 1, move.copy().get()));
    }
    Layout layout = state.layout().orElseThrow();
    Optional<PartitionEntry> merging = layout.merging();
    // The merging child's log is needed until its target has taken the rows. Only the leader of the
    // target can tell when that is, so the child's own report is ignored.
    if (merging.isPresent() && merging.get().log() == command.log()) {
      return state; // Only the leader of its parent can tell that it is no longer needed.
    }
    RegionDirectoryState ended =
        state.change(next -> {
          settle(next, command.log(), layout.sharing(command.log()), move.to());
          // If this is the log of a merge's target, the merge is complete. The child's log ends
          // too, and a list without nodes marks its partition as merged.
          merging
              .filter(child -> next.layout.orElseThrow().mergeTarget(child).log() == command.log())
              .ifPresent(child -> settle(next, child.log(), List.of(child), List.of()));
        });
    return move.isForMerge()
        ? PartitionMerges.continueAfterMove(ended, command.log(), isCopiedFirst)
        : ended;
  }

  /**
   * Gives some partitions of a log a new log, which has the least of their ids. A repeated command
   * finds that log with exactly these partitions, and changes nothing.
   *
   * <p>The division is refused while the log moves. The partitions must all belong to the log, and
   * must not include the one whose id the log has. Both logs must keep {@code sharingMin}
   * partitions.
   */
  static CommandResult<RegionDirectoryState> divide(
      RegionDirectoryState state, LayoutCommand.DivideLog command) {
    List<PartitionEntry> sharing =
        state.layout().map(layout -> layout.sharing(command.log())).orElse(List.of());
    Set<Integer> ids = sharing.stream().map(PartitionEntry::id).collect(Collectors.toSet());
    int newLog = command.partitions().isEmpty() ? command.log() : command.partitions().first();
    boolean isDone =
        state.layout().stream()
            .flatMap(layout -> layout.sharing(newLog).stream())
            .map(PartitionEntry::id)
            .collect(Collectors.toSet())
            .equals(command.partitions());
    int sharingMin = state.layout().map(LogMoves::sharingMin).orElse(1);
    if (isDone) {
      return CommandResult.done(state);
    } else if (state.moves().containsKey(command.log())
        || !ids.containsAll(command.partitions())
        || command.partitions().contains(command.log())
        || command.partitions().size() < sharingMin
        || ids.size() - command.partitions().size() < sharingMin) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "partitions "
              + command.partitions()
              + " can't leave the log "
              + command.log()
              + " of partitions "
              + ids);
    }
    Layout layout = state.layout().orElseThrow().divided(command.partitions());
    return CommandResult.done(state.change(next -> next.layout = Optional.of(layout)));
  }

  /**
   * Ends the move of a log, which is now on these nodes. All other nodes delete the log. So their
   * recorded positions are removed, or their next start would look like one from an older disk.
   */
  private static void settle(
      RegionDraft next, int log, List<PartitionEntry> partitions, List<NodeId> nodes) {
    next.moves.remove(log);
    next.layout = next.layout.map(layout -> layout.moved(log, nodes));
    next.logs.replaceAll((node, positions) -> {
      SortedMap<Integer, LogPosition> kept = new TreeMap<>(positions);
      if (!nodes.contains(node)) {
        partitions.forEach(partition -> kept.remove(partition.id()));
      }
      return kept;
    });
  }
}
