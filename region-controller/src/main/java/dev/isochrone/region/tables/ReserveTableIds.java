package dev.isochrone.region.tables;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.IdCounters;
import java.util.Optional;

/**
 * Sets table ids aside that no table will get as its id. SQL gives them to new tables as their
 * <b>first id</b>, the id that identifies a table through all its replacements.
 */
public record ReserveTableIds(String requestId) implements GlobalDirectoryCommand.Feature {
  public static final int COUNT = 64;

  /** The least of the ids, unless the directory has forgotten the request. */
  public Optional<Integer> findFirst(GlobalDirectoryState state) {
    return state.numbers().tableCreatedBy(requestId);
  }

  @Override
  public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    IdCounters numbers = state.numbers().remembering(requestId, state.numbers().table());
    return CommandResult.done(
        findFirst(state).isPresent()
            ? state
            : state.change(next -> next.numbers = numbers.skippingTables(COUNT)));
  }

  @Override
  public Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return TableCheck.checkStagedCommitsOn(state);
  }
}
