package dev.isochrone.zone.partition.loss;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.partition.rows.RowApplier;
import dev.isochrone.zone.store.record.Lineage;

/**
 * Applies the commands of {@link LossCommand}, and owns the partition's {@link Lineage}, its record
 * of lost changes. Only the apply thread may use it.
 *
 * <p>A partition has a <b>loss</b> if it has started from older disks, and lacks changes that a
 * peer has. Peers know each change of the outbox by a number, its <b>position</b>. A loss is named
 * by the position of the peer that has revealed it. It ends when the rows are restored from other
 * regions, or an operator accepts it. The outbox is then <b>renumbered</b>: its changes get
 * positions above any that a peer can know, so that no peer mistakes new changes for those that it
 * has.
 *
 * <p>Only a peer can reveal a loss. So the times that the log skips at a start, a <b>gap</b>, stay
 * <b>unverified</b> until all peers were compared with them. A peer whose frontier lies in a gap
 * proves that the log has lost an entry.
 */
public final class LossHandler {

  private final StateView state;
  private final RowApplier rows;
  private final OutboxHandler outbox;
  private Lineage lineage;

  public LossHandler(StateView state, RowApplier rows, OutboxHandler outbox, Lineage lineage) {
    this.state = state;
    this.rows = rows;
    this.outbox = outbox;
    this.lineage = lineage;
  }

  public Lineage lineage() {
    return lineage;
  }

  /**
   * Records a loss if the outbox has another change at the peer's position ({@code replaced}), or
   * ends before it. The leader has reported that the outbox ends too early, but it may not have
   * applied its whole log then, so this method checks that again.
   */
  ApplyResult changesLost(LossCommand.ChangesLost lost) {
    // A position from before the last renumbering belongs to a loss that has already ended.
    boolean isCurrent = !lineage.isBeforeRenumbering(lost.position());
    if (isCurrent && (lost.replaced() || lineage.sequence(lost.position()) > outbox.last())) {
      lineage = lineage.withLoss(new Lineage.Loss(lost.peer(), lost.position()));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Goes on after a loss, for an operator. It ends the loss at the command's position, and
   * renumbers the outbox. If the loss is marked as too old, it only clears that mark, and the loss
   * stays until the rows are restored.
   *
   * <p>With {@code OF_PEER}, it is a peer that has lost changes which this outbox no longer has.
   * The outbox is then renumbered so that a peer at any position gets what is left.
   */
  ApplyResult acceptLoss(LossCommand.AcceptLoss accepted) {
    lineage =
        accepted.position() == LossCommand.AcceptLoss.OF_PEER
            ? lineage.withLossOfPeer(outbox.last(), outbox.trimmed())
            : lineage.accepted(accepted.position(), outbox.last(), outbox.trimmed());
    return ApplyResult.Acknowledged.NOTED;
  }

  /** Records a loss that a peer's frontier has revealed: this log never closed that time. */
  ApplyResult rolledBack(LossCommand.RolledBack command) {
    if (!lineage.isBeforeRenumbering(command.loss().position())) {
      lineage = lineage.withLoss(command.loss());
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Notes an unverified gap if this entry skips the time at which the leader's replica was opened,
   * that is, if that time lies between the log's previous closed timestamp and this entry's. For
   * example, the log last closed 10:00, the replica was opened at 12:00, and this entry closes
   * 12:01. The log may have been stopped all that time, or the disks may be older ones that lack
   * its entries. Only the peers can tell.
   */
  ApplyResult started(LossCommand.Started command) {
    Lineage.Gap gap = TimeGaps.between(state.before(), state.closed());
    if (gap.skipped().contains(command.at())) {
      lineage = lineage.withUnverified(TimeGaps.add(gap, lineage.unverified()));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult unverified(LossCommand.Unverified command) {
    lineage = lineage.withUnverified(command.gaps());
    return ApplyResult.Acknowledged.NOTED;
  }

  /** Merges rows from another region that the present loss may have taken. */
  ApplyResult restore(LossCommand.Restore command) {
    return lineage.lossPosition() == command.position()
        ? rows.restore(
            command.changes(),
            lineage.loss().orElseThrow().skipped(),
            ApplyContext.of(state),
            state.commandAt())
        : ApplyResult.refused(RefusalCode.NOT_READY, "the loss has ended");
  }

  /**
   * Ends the loss, and renumbers the outbox. Every peer gets a copy of all rows, because it may
   * lack some that came back from another peer.
   *
   * <p>The command has no effect in three cases:
   *
   * <ul>
   *   <li>The loss at its position is not the present one.
   *   <li>The layout version is no longer that of the restored slots. A merge may have added slots
   *       that were not restored.
   *   <li>The partition is still taking over the slots of another one ({@code isTaking}). The copy
   *       for the peers would miss the rows that are yet to come.
   * </ul>
   */
  ApplyResult endRestore(LossCommand.EndRestore end) {
    if (lineage.lossPosition() == end.position()
        && state.identity().orElseThrow().layoutVersion() == end.layoutVersion()
        && !state.split().isTaking()) { // During a merge, copyToAll would miss the new rows.
      lineage = lineage.accepted(end.position(), outbox.last(), outbox.trimmed());
      outbox.copyToAll();
    }
    return ApplyResult.Acknowledged.NOTED;
  }
}
