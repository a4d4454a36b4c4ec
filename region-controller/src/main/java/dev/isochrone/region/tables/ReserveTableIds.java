package dev.isochrone.region.tables;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.IdCounters;
import java.util.Optional;

/**
 * Reserves {@code COUNT} consecutive numbers from the directory's counter of table ids, for SQL to
 * give to new tables.
 *
 * <p>A table has two ids. Its present id changes whenever a load or rewrite replaces the table. Its
 * <b>first id</b> stays, and so identifies the table through all replacements. The reserved numbers
 * serve only as first ids: no table gets one as its present id.
 *
 * @param requestId the directory remembers it for a while, so that a repetition reserves nothing
 *     more
 */
public record ReserveTableIds(String requestId) implements GlobalDirectoryCommand.Feature {
  public static final int COUNT = 64;

  /**
   * The least of the ids that this request has reserved. Empty before the command is applied, and
   * once the directory has forgotten the request.
   */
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
