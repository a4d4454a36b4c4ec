package dev.isochrone.zone.partition.loss;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.partition.rows.RoutingRules;
import dev.isochrone.zone.partition.rows.RowApplier;
import dev.isochrone.zone.store.record.Lineage;

/**
 * Applies the commands of {@link LossCommand}, and owns the partition's {@link Lineage}: whether
 * its disks have lost changes, the starts of its log that peers have yet to verify, and the numbers
 * by which peers know the changes of its outbox. Only the apply thread may use it.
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

  ApplyResult changesLost(LossCommand.ChangesLost lost) {
    // A position from before the last renumbering belongs to a loss that has already ended.
    boolean isCurrent = !lineage.isBeforeRenumbering(lost.position());
    if (isCurrent && (lost.replaced() || lineage.sequence(lost.position()) > outbox.last())) {
      lineage = lineage.withLoss(new Lineage.Loss(lost.peer(), lost.position()));
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult acceptLoss(LossCommand.AcceptLoss accepted) {
    lineage =
        accepted.position() == LossCommand.AcceptLoss.OF_PEER
            ? lineage.withLossOfPeer(outbox.last(), outbox.trimmed())
            : lineage.accepted(accepted.position(), outbox.last(), outbox.trimmed());
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult rolledBack(LossCommand.RolledBack command) {
    if (!lineage.isBeforeRenumbering(command.loss().position())) {
      lineage = lineage.withLoss(command.loss());
    }
    return ApplyResult.Acknowledged.NOTED;
  }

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

  ApplyResult restore(LossCommand.Restore command) {
    return lineage.lossPosition() == command.position()
        ? rows.restore(
            command.changes(),
            lineage.loss().orElseThrow().skipped(),
            RoutingRules.of(state),
            state.commandAt())
        : ApplyResult.refused(RefusalCode.NOT_READY, "the loss has ended");
  }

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
