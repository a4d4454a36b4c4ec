package dev.isochrone.region.nodes;

import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.region.directory.RegionDraft;
import dev.isochrone.server.directory.SlotChanges;
import java.util.List;
import java.util.Optional;

/**
 * The stages that splits and merges have in common. In both, a <b>giver</b> passes slots to a
 * <b>taker</b>: in a split the parent gives to the child, and in a merge the child gives back.
 * First the rows are copied, while the giver still serves them. Then the <b>layout</b>, the
 * region's list of partitions with their slots and nodes, changes, and the rows pause for a short
 * hand-over. Pure functions, with the same result on each controller.
 *
 * <p>A {@code Move} normally changes the nodes that store a Raft log, and a log has at most one.
 * During a transfer, the logs of both partitions have moves that change no nodes. These keep other
 * moves away, and the end of such a move reports the end of a stage.
 *
 * <pre>
 *   stage       layout      ended by
 *   copy        unchanged   the taker's leader, with the move of the parent's log
 *   hand-over   changed     the leaders of both logs, each with its move
 * </pre>
 */
final class SlotTransfers {
  private SlotTransfers() {}

  /**
   * Begins a transfer.
   *
   * @param isCopiedFirst false begins with the hand-over, in which the rows are then copied
   */
  static void begin(RegionDraft next, long version, Move.Transfer transfer, boolean isCopiedFirst) {
    PartitionEntry parent = parent(next, transfer);
    next.moves.put(
        parent.log(),
        new Move(
            version,
            parent.replicas(),
            parent.replicas(),
            /* isForMerge= */ false,
            Optional.of(transfer)));
    if (transfer.isMerge()) {
      next.moves.put(transfer.giver(), new Move(version, parent.replicas(), parent.replicas()));
    }
    if (!isCopiedFirst) {
      handOver(next, version, transfer);
    }
  }

  /**
   * Begins the hand-over: changes the layout, and gives both logs new moves. A log that has got
   * another target meanwhile keeps it.
   */
  static void handOver(RegionDraft next, long version, Move.Transfer transfer) {
    PartitionEntry parent = parent(next, transfer);
    Move inPlace = new Move(version, parent.replicas(), parent.replicas());
    // A forked child begins in its parent's log. Any other child has a log with its own number.
    int childLog = transfer.isFork() ? parent.log() : Math.max(transfer.giver(), transfer.taker());
    for (int log : List.of(parent.log(), childLog)) {
      Move move = next.moves.getOrDefault(log, inPlace);
      next.moves.put(log, new Move(version, move.to(), move.hosts()));
    }
    next.layout = next.layout.map(layout -> SlotChanges.after(layout, transfer));
  }

  /** The parent is the partition with the lower id, and the child the one with the higher. */
  private static PartitionEntry parent(RegionDraft next, Move.Transfer transfer) {
    return next.layout.orElseThrow().partition(Math.min(transfer.giver(), transfer.taker()));
  }
}
