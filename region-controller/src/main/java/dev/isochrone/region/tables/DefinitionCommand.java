package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.List;
import java.util.Optional;

/**
 * A DDL statement: creates, changes and drops tables at once. A repetition changes nothing.
 *
 * @param basis refused unless this is the {@linkplain SqlTables#digest digest} of the tables, or
 *     their digest {@linkplain SqlTables#digestAt at} the present home version
 * @param created their ids and versions are ignored, and before format level 4 their first ids
 * @param changed by their ids; only their names, columns and attributes count. A dropped table
 *     among them is undropped
 * @param at the time of the statement
 */
public record DefinitionCommand(
    String requestId,
    long basis,
    List<TableSpec> created,
    List<TableSpec> changed,
    List<Integer> dropped,
    HlcTimestamp at)
    implements GlobalDirectoryCommand.Feature {
  public DefinitionCommand {
    created = List.copyOf(created);
    changed = List.copyOf(changed);
    dropped = List.copyOf(dropped);
    if (requestId.isEmpty() || requestId.length() > CommitCommand.ID_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "a request id must have 1 to " + CommitCommand.ID_CHARACTERS_MAX + " characters");
    }
  }

  boolean isEmpty() {
    return created.isEmpty() && changed.isEmpty() && dropped.isEmpty();
  }

  @Override
  public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new DefinitionChanges(state, this).apply();
  }

  @Override
  public Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return TableCheck.checkDefinitionsOn(state)
        .or(() ->
            created.stream()
                .flatMap(table -> TableCheck.checkNew(state, table).stream())
                .findFirst());
  }

  @Override
  public Optional<HlcTimestamp> changesTablesAt(HlcTimestamp now) {
    return Optional.of(at);
  }

  @Override
  public boolean isSizeLimited() {
    return dropped.isEmpty() || !created.isEmpty();
  }
}
