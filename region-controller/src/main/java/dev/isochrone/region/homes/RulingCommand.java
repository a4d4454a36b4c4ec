package dev.isochrone.region.homes;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Rulings;

/**
 * Decides a transaction in doubt. A partition that can't learn the outcome proposes one, and the
 * first proposal that the global directory records becomes the <b>ruling</b> for all. The package
 * {@code dev.isochrone.zone.transaction.recovery} has the whole protocol. Only transactions of
 * format level 5 cause these commands.
 */
public sealed interface RulingCommand extends GlobalDirectoryCommand.Feature {
  TransactionId id();

  /**
   * Records a ruling, unless the transaction has one, or may have had one that the directory has
   * forgotten. That is possible in two cases:
   *
   * <ul>
   *   <li>Any ruling was dropped since the proposer last asked. The directory counts its drops, and
   *       the proposal has the count that the proposer knew.
   *   <li>The directory was restored, which shows as a jump of the home version by {@code
   *       SKIPPED_VERSIONS}.
   * </ul>
   */
  record Propose(Ruling.Proposal proposal) implements RulingCommand {
    @Override
    public TransactionId id() {
      return proposal.id();
    }

    @Override
    public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
      Rulings all = state.rulings();
      int skipped = state.homes().versions().current() - proposal.homeVersion();
      if (all.byId().containsKey(id()) || proposal.drops() != all.drops()) {
        return CommandResult.done(state);
      } else if (skipped >= GlobalDirectoryState.SKIPPED_VERSIONS) {
        return state.refused(
            RefusalCode.REGION_BUSY, "the directory was restored after the transaction began");
      } else if (all.byId().size() >= Rulings.COUNT_MAX) {
        return state.refused(
            RefusalCode.TOO_LARGE,
            "the directory keeps the outcomes of at most %s transactions for regions that are away"
                .formatted(Rulings.COUNT_MAX));
      }
      return CommandResult.done(
          state.change(next -> next.rulings = all.with(id(), proposal.ruling())));
    }
  }

  /**
   * Removes the ruling of a transaction that its primary, the participant that commits first, has
   * ended.
   */
  record Drop(TransactionId id) implements RulingCommand {
    @Override
    public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
      return CommandResult.done(
          state.rulings().byId().containsKey(id)
              ? state.change(next -> next.rulings = next.rulings.without(id))
              : state);
    }
  }
}
