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

  /** Records a loss if the outbox has another change at the peer's position, or ends before it. */
  ApplyResult changesLost(LossCommand.ChangesLost lost) {
    // A position from before the last renumbering belongs to a loss that has already ended.
    boolean isCurrent = !lineage.isBeforeRenumbering(lost.position());
    if (isCurrent && (lost.replaced() || lineage.sequence(lost.position()) > outbox.last())) {
      lineage = lineage.withLoss(new Lineage.Loss(lost.peer(), lost.position()));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Goes on after a loss, for an operator. With {@code OF_PEER}, it is a peer that has lost changes
   * which this outbox no longer has.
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
   * because the log has then been stopped.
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
   * Ends the loss, unless a merge has added slots that were not restored. Every peer gets a copy of
   * all rows, because it may lack some that came back from another peer.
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
