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
 * The directory's command for a DDL statement: creates, changes and drops tables at once. A
 * repetition changes nothing.
 *
 * <p>The node plans the statement from its own copy of the directory, which can be outdated. So the
 * command carries a hash of the ids and versions of the tables that the node has seen.
 *
 * @param basis that hash. The command is refused unless it is the {@linkplain SqlTables#digest
 *     digest} of the present tables, or their digest {@linkplain SqlTables#digestAt at} the present
 *     home version
 * @param created the new tables. The directory ignores their ids and versions. Before format level
 *     4 it also ignores their first ids, by which a table is still known after a load or rewrite
 *     has given it a new id
 * @param changed the new definitions of existing tables, which are found by id. Only their names,
 *     columns and attributes count. A dropped table among them is undropped
 * @param dropped the ids of the tables to drop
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

  /**
   * A command that drops tables and creates none is allowed even if the directory has reached its
   * size limit.
   */
  @Override
  public boolean isSizeLimited() {
    return dropped.isEmpty() || !created.isEmpty();
  }
}
